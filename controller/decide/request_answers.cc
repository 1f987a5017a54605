// SPDX-License-Identifier: Apache-2.0
#include "controller/decide/request_answers.h"

#include <glog/logging.h>

#include "common/base/excerpt.h"
#include "common/metadata/records.h"
#include "common/metadata/security_records.h"
#include "proto/metadata/answers.pb.h"

namespace weir::decide {
namespace {

using metadata::v1::RequestAnswer;

// Of a refusal: every controller and every node keeps them, ten thousand of them.
constexpr size_t kRememberedWordsMax = 1 << 10;

void Encode(const LeadersElected& outcome, RequestAnswer::LeadersElected* elected) {
  for (const auto& election : outcome.elections) {
    elected->add_codes(static_cast<int32_t>(election.code));
    elected->add_leaders(election.leader.value());
    elected->add_is_unclean(election.is_unclean);
  }
}

void Encode(const AclsDeleted& outcome, RequestAnswer::AclsDeleted* deleted) {
  deleted->set_count(outcome.count);
  for (const security::Acl& acl : outcome.acls) {
    *deleted->add_acls() = metadata::ToRecord(acl).security().acl();
    if (deleted->ByteSizeLong() > kRememberedWordsMax) return deleted->mutable_acls()->RemoveLast();
  }
}

AclsDeleted Decode(const RequestAnswer::AclsDeleted& deleted) {
  AclsDeleted outcome{.count = deleted.count()};
  for (const auto& acl : deleted.acls()) outcome.acls.push_back(metadata::FromRecord(acl));
  return outcome;
}

std::unexpected<Refusal> RefuseReusedId() {
  return Refuse(ErrorCode::kInvalidRequest,
                "another request was sent with this request_id already: draw a new one");
}

// The words are not kept: a repeated answer says what was decided, and that it was earlier.
Answer<Outcome> Decode(const RequestAnswer::LeadersElected& elected, const Command& command) {
  const auto* asked = std::get_if<ElectLeaders>(&command);
  if (!asked || asked->partitions.size() != static_cast<size_t>(elected.codes_size())) {
    return RefuseReusedId();
  }
  LeadersElected outcome;
  for (int i = 0; i < elected.codes_size(); ++i) {
    auto code = static_cast<ErrorCode>(elected.codes(i));
    outcome.elections.push_back({asked->partitions[static_cast<size_t>(i)], code,
                                 NodeId(elected.leaders(i)), elected.is_unclean(i),
                                 "as was answered before"});
  }
  return outcome;
}

}  // namespace

std::string EncodeAnswer(const Answer<Outcome>& told, const RequestKey& key) {
  RequestAnswer answer;
  if (key.fingerprint) answer.set_request_fingerprint(*key.fingerprint);
  if (!told) {
    answer.mutable_refused()->set_code(static_cast<int32_t>(told.error().code));
    answer.mutable_refused()->set_message(Excerpt(told.error().message, kRememberedWordsMax));
    return answer.SerializeAsString();
  }
  const Outcome& outcome = *told;
  answer.set_operation_id(OperationOf(outcome).value());
  if (const auto* created = std::get_if<TopicCreated>(&outcome)) {
    *answer.mutable_topic_created()->mutable_topic() = metadata::ToRecord(created->topic).topic();
    answer.mutable_topic_created()->set_partition_count(created->partition_count);
    answer.mutable_topic_created()->set_replication_factor(created->replication_factor);
  } else if (const auto* deleted = std::get_if<TopicDeleted>(&outcome)) {
    answer.mutable_topic_deleted()->set_topic_id(deleted->topic.ToBytes());
  } else if (const auto* added = std::get_if<PartitionsAdded>(&outcome)) {
    answer.mutable_partitions_added()->set_partition_count(added->partition_count);
  } else if (const auto* elected = std::get_if<LeadersElected>(&outcome)) {
    Encode(*elected, answer.mutable_leaders_elected());
  } else if (const auto* acls = std::get_if<AclsDeleted>(&outcome)) {
    Encode(*acls, answer.mutable_acls_deleted());
  } else if (const auto* token = std::get_if<TokenChanged>(&outcome)) {
    answer.mutable_token_changed()->set_issued_at_ms(token->issued_at.ms);
    answer.mutable_token_changed()->set_expires_at_ms(token->expires_at.ms);
    answer.mutable_token_changed()->set_renewable_until_ms(token->renewable_until.ms);
  }
  return answer.SerializeAsString();
}

Answer<Outcome> DecodeAnswer(const std::string& bytes, const Command& command,
                             const RequestKey& key) {
  RequestAnswer answer;
  CHECK(answer.ParseFromString(bytes)) << "the answer of a recorded request cannot be read";
  if (answer.has_request_fingerprint() && key.fingerprint != answer.request_fingerprint()) {
    return RefuseReusedId();
  }
  switch (answer.answer_case()) {
    case RequestAnswer::kTopicCreated:
      return TopicCreated{metadata::FromRecord(answer.topic_created().topic()),
                          answer.topic_created().partition_count(),
                          answer.topic_created().replication_factor()};
    case RequestAnswer::kTopicDeleted:
      return TopicDeleted{TopicId(metadata::UuidOf(answer.topic_deleted().topic_id()))};
    case RequestAnswer::kPartitionsAdded:
      return PartitionsAdded{answer.partitions_added().partition_count()};
    case RequestAnswer::kLeadersElected:
      return Decode(answer.leaders_elected(), command);
    case RequestAnswer::kAclsDeleted:
      return Decode(answer.acls_deleted());
    case RequestAnswer::kTokenChanged:
      return TokenChanged{{answer.token_changed().issued_at_ms()},
                          {answer.token_changed().expires_at_ms()},
                          {answer.token_changed().renewable_until_ms()}};
    case RequestAnswer::kRefused:
      return Refuse(static_cast<ErrorCode>(answer.refused().code()), answer.refused().message());
    case RequestAnswer::ANSWER_NOT_SET:
      break;
  }
  return Decided{metadata::OperationId(answer.operation_id())};
}

}  // namespace weir::decide
