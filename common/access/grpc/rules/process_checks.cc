// SPDX-License-Identifier: Apache-2.0
#include "common/access/grpc/rules/process_checks.h"

#include <algorithm>

#include "common/codec/message.h"
#include "common/metadata/internal_topics.h"
#include "common/metadata/share_config.h"
#include "proto/admin/admin.pb.h"
#include "proto/node/health.pb.h"
#include "proto/node/replica_moves.pb.h"
#include "proto/node/replication.pb.h"
#include "proto/node/session.pb.h"
#include "proto/raft/raft.pb.h"
#include "proto/raft/stops.pb.h"

namespace weir::access {
namespace {

template <class Message, class Predicate>
bool ParsesAnd(const Bytes& bytes, Predicate holds) {
  Message message;
  return codec::ParseMessage(bytes.view(), &message) && holds(message);
}

}  // namespace

bool IsOwnRaftMessage(const Bytes& message, std::optional<int32_t> id, const metadata::Image&) {
  auto is_own = [&](const raft::v1::Message& sent) { return sent.from() == *id; };
  return !id || ParsesAnd<raft::v1::Message>(message, is_own);
}

// A controller names itself by its directory. One that is no voter's holds up no other stop.
bool IsOwnStop(const Bytes& message, std::optional<int32_t> id, const metadata::Image& image) {
  auto is_own = [&](const raft::v1::AskToStopRequest& request) {
    return std::ranges::none_of(image.voters, [&](const metadata::Voter& voter) {
      return voter.directory.ToBytes() == request.directory_id() && voter.id.value() != *id;
    });
  };
  return !id || ParsesAnd<raft::v1::AskToStopRequest>(message, is_own);
}

bool IsOwnRegistration(const Bytes& message, std::optional<int32_t> id, const metadata::Image&) {
  auto is_own = [&](const node::v1::FromNode& first) {
    return first.has_register_() && first.register_().node_id() == *id;
  };
  return !id || ParsesAnd<node::v1::FromNode>(message, is_own);
}

bool IsOwnReport(const Bytes& message, std::optional<int32_t> id, const metadata::Image&) {
  auto is_own = [&](const node::v1::HealthReport& report) { return report.node_id() == *id; };
  return !id || ParsesAnd<node::v1::HealthReport>(message, is_own);
}

bool IsOwnSwitch(const Bytes& message, std::optional<int32_t> id, const metadata::Image&) {
  using Request = node::v1::SwitchDirectoryRequest;
  auto is_own = [&](const Request& request) { return request.node_id() == *id; };
  return !id || ParsesAnd<Request>(message, is_own);
}

bool IsOwnFollower(const Bytes& message, std::optional<int32_t> id, const metadata::Image&) {
  auto is_own = [&](const node::v1::FromFollower& first) { return first.node_id() == *id; };
  return !id || ParsesAnd<node::v1::FromFollower>(message, is_own);
}

bool CreatesOwnTopic(const Bytes& message, std::optional<int32_t>, const metadata::Image& image) {
  return ParsesAnd<admin::v1::CreateTopicRequest>(message, [&image](const auto& request) {
    return metadata::IsInternalTopic(request.topic()) ||
           (metadata::CreatesDeadLetterTopics(image) &&
            metadata::ValidateDeadLetterTopicName(image, request.topic()));
  });
}

}  // namespace weir::access
