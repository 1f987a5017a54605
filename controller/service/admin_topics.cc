// SPDX-License-Identifier: Apache-2.0
// Topics, and their partitions.
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "common/access/security_services.h"
#include "common/api/caveats.h"
#include "common/base/strings.h"
#include "common/metadata/config_definition.h"
#include "common/metadata/leader_racks.h"
#include "common/metadata/mirror.h"
#include "common/metadata/origin_mirror.h"
#include "common/metadata/route.h"
#include "common/metadata/share_config.h"
#include "common/metadata/topic_config.h"
#include "controller/decide/leaderless.h"
#include "controller/service/admin_methods.h"
#include "controller/service/admin_words.h"
#include "controller/service/names.h"
#include "controller/service/placement_effects.h"
#include "controller/service/topic_effects.h"

namespace weir::service {
namespace {

using metadata::Image;

// A listing of the topics that its caller may describe: `list(image, request, filter)`. Hidden
// topics are skipped before a page is cut, so that no page token names one.
template <class Request, class Response, class List>
host::UnaryMethod FilteredListing(const AdminCalls* calls, rpc::Method<Request, Response> method,
                                  List list) {
  return calls->ReadForCaller<Request, Response>([calls, method, list](const Image& image,
                                                                       const Request& request,
                                                                       const host::Caller& caller) {
    access::ListingFilter filter(calls->security().access, caller, method,
                                 security::Operation::kDescribe, security::ResourceType::kTopic);
    return list(image, request, filter);
  });
}

// By name, with only the fields that say who uses each.
using UsedTopics = std::map<std::string, admin::v1::Topic>;

UsedTopics UsedTopicsOf(const Image& image) {
  UsedTopics used;
  for (const auto& [name, route] : image.routes) {
    std::set<std::string> topics = {route.source, route.invalid_target};
    for (const metadata::RouteRule& rule : route.rules) topics.insert(rule.target);
    for (const std::string& topic : topics)
      used[topic].set_route_count(used[topic].route_count() + 1);
  }
  for (const auto scope : {metadata::ConfigScope::kCluster, metadata::ConfigScope::kGroup}) {
    auto at = image.configs.LowerBound({scope, "", ""});
    for (; at != image.configs.end() && at->first.scope == scope; ++at) {
      if (at->first.key.ends_with(metadata::kDeadLetterTopicKey))
        used[std::string(Trimmed(at->second))].set_gets_dead_letters(true);
    }
  }
  return used;
}

// The pages of a listing share it, as long as the metadata does not change.
struct KnownUses {
  const UsedTopics& In(const Image& image) {
    if (std::exchange(index, image.index) != image.index) used = UsedTopicsOf(image);
    return used;
  }

  LogIndex index;
  UsedTopics used;
};

admin::v1::Topic Describe(const Image& image, const metadata::Topic& topic,
                          const UsedTopics& used = {}) {
  admin::v1::Topic out = used.contains(topic.name) ? used.at(topic.name) : admin::v1::Topic();
  const auto accepts =
      metadata::EffectiveTopicConfig(image, topic.id, "errors.deadletterqueue.group.enable");
  if (metadata::ParseBool(accepts.value) == true) out.set_gets_dead_letters(true);
  out.set_origin_mirror(metadata::OriginMirrorOf(image, topic.id));
  image.ForEachPartition(topic.id, [&](const PartitionId& id, const metadata::Partition& each) {
    const metadata::Move* move = image.moves.Find(id);
    const auto count = static_cast<int32_t>(
        move != nullptr ? move->target.size() : each.replicas.size() - each.removing.size());
    out.set_least_replica_count(id.index.value() == 0 ? count
                                                      : std::min(count, out.least_replica_count()));
    out.set_most_replica_count(std::max(count, out.most_replica_count()));
  });
  out.set_name("topics/" + topic.name);
  out.set_topic_id(topic.id.ToBytes());
  out.set_partition_count(image.PartitionCount(topic.id));
  const auto* first = image.partitions.Find({topic.id, PartitionIndex(0)});
  if (first) out.set_replication_factor(static_cast<int32_t>(first->replicas.size()));
  out.set_created_at_ms(topic.created_at.ms);
  return out;
}

admin::v1::Partition Describe(const Image& image, const std::string& topic, const PartitionId& id,
                              const metadata::Partition& partition) {
  const PartitionIndex index = id.index;
  admin::v1::Partition out;
  out.set_name("topics/" + topic + "/partitions/" + std::to_string(index.value()));
  out.set_partition(index.value());
  out.set_leader(partition.leader.value());
  out.set_leader_epoch(partition.leader_epoch.value());
  out.set_partition_epoch(partition.partition_epoch.value());
  for (const auto& replica : partition.replicas) out.add_replicas(replica.node.value());
  for (NodeId node : partition.isr) out.add_isr(node.value());
  for (NodeId node : partition.eligible_leaders) out.add_eligible_leaders(node.value());
  for (NodeId node : partition.adding) out.add_adding(node.value());
  for (NodeId node : partition.removing) out.add_removing(node.value());
  for (NodeId node : partition.outdated) out.add_outdated(node.value());
  for (NodeId node : metadata::LeaderRacks(image, id.topic).NodesAmong(image, partition.replicas))
    out.add_in_leader_racks(node.value());
  out.set_why_leaderless(decide::WhyLeaderless(image, id, partition));
  return out;
}

Answer<admin::v1::GetTopicResponse> GetTopic(const Image& image,
                                             const admin::v1::GetTopicRequest& request) {
  auto name = TopicIn(request.name());
  if (!name) return std::unexpected(name.error());
  const metadata::Topic* topic = image.TopicNamed(*name);
  if (!topic) return std::unexpected(NoTopic(*name));
  admin::v1::GetTopicResponse response;
  *response.mutable_topic() = Describe(image, *topic);
  image.ForEachPartition(topic->id, [&](const PartitionId& id, const auto& partition) {
    *response.add_partitions() = Describe(image, topic->name, id, partition);
  });
  response.set_metadata_index(image.index.value());
  return response;
}

Answer<admin::v1::ListTopicsResponse> ListTopics(const std::shared_ptr<KnownUses>& uses,
                                                 const Image& image,
                                                 const admin::v1::ListTopicsRequest& request,
                                                 access::ListingFilter& filter) {
  auto page = PageOf(request.page_size(), request.page_token());
  if (!page) return std::unexpected(page.error());
  admin::v1::ListTopicsResponse response;
  if (const auto why = filter.WhyPartial()) api::AddCaveat(response, "topics", api::kPartial, *why);
  const UsedTopics& used = uses->In(image);
  auto at = image.topic_ids.LowerBound(page->after);
  if (at != image.topic_ids.end() && at->first == page->after) ++at;
  std::string last;
  for (; at != image.topic_ids.end(); ++at) {
    if (!filter.Shows(at->first)) continue;
    if (response.topics_size() == static_cast<int>(page->size)) {
      response.set_next_page_token(TokenAfter(last));
      break;
    }
    last = at->first;
    *response.add_topics() = Describe(image, *image.topics.Find(at->second), used);
  }
  response.set_metadata_index(image.index.value());
  return response;
}

std::vector<std::vector<NodeId>> NodesIn(
    const google::protobuf::RepeatedPtrField<admin::v1::Assignment>& assignments) {
  std::vector<std::vector<NodeId>> nodes;
  for (const auto& assignment : assignments) {
    std::vector<NodeId>& of_one = nodes.emplace_back();
    for (int32_t node : assignment.replicas()) of_one.push_back(NodeId(node));
  }
  return nodes;
}

// 0 is what a field holds that was left out; -1 is Kafka's way to say the same.
bool MeansDefault(int32_t count) { return count == 0 || count == -1; }

Answer<decide::Command> CreateTopic(const admin::v1::CreateTopicRequest& request,
                                    host::Random& random) {
  auto request_id = RequestIdIn(request.request_id());
  if (!request_id) return std::unexpected(request_id.error());
  decide::CreateTopic command;
  command.name = request.topic();
  const int32_t default_count = request.assignments().empty() ? -1 : 0;
  command.partition_count =
      MeansDefault(request.partition_count()) ? default_count : request.partition_count();
  command.replication_factor =
      MeansDefault(request.replication_factor()) ? 0 : request.replication_factor();
  command.configs = PairsOf(request.configs());
  command.validate_only = request.validate_only();
  command.request_id = *request_id;
  command.new_id = TopicId(random.NextUuid());
  command.seed = random.Next();
  command.assignments = NodesIn(request.assignments());
  return command;
}

admin::v1::CreateTopicResponse TopicCreated(const decide::Outcome& outcome) {
  admin::v1::CreateTopicResponse response;
  if (const auto* created = std::get_if<decide::TopicCreated>(&outcome)) {
    auto* topic = response.mutable_topic();
    topic->set_name("topics/" + created->topic.name);
    topic->set_topic_id(created->topic.id.ToBytes());
    topic->set_partition_count(created->partition_count);
    topic->set_replication_factor(created->replication_factor);
    topic->set_created_at_ms(created->topic.created_at.ms);
    for (NodeId node : created->offline_nodes) response.add_offline_nodes(node.value());
  }
  return response;
}

Answer<decide::Command> DeleteTopic(const admin::v1::DeleteTopicRequest& request) {
  auto request_id = RequestIdIn(request.request_id());
  if (!request_id) return std::unexpected(request_id.error());
  if (!request.topic_id().empty()) {
    auto id = TopicId::FromBytes(request.topic_id());
    if (id && request.name().empty()) return decide::DeleteTopic{"", *request_id, *id};
    return Refuse(ErrorCode::kInvalidRequest,
                  "name the topic, or give the 16 bytes of its id instead");
  }
  auto name = TopicIn(request.name());
  if (!name) return std::unexpected(name.error());
  return decide::DeleteTopic{*name, *request_id};
}

admin::v1::DeleteTopicResponse TopicDeleted(const decide::Outcome& outcome) {
  admin::v1::DeleteTopicResponse response;
  if (const auto* deleted = std::get_if<decide::TopicDeleted>(&outcome)) {
    response.set_topic_id(deleted->topic.ToBytes());
  }
  return response;
}

Answer<decide::Command> AddPartitions(const admin::v1::AddPartitionsRequest& request,
                                      host::Random& random) {
  auto request_id = RequestIdIn(request.request_id());
  if (!request_id) return std::unexpected(request_id.error());
  auto topic = TopicIn(request.name());
  if (!topic) return std::unexpected(topic.error());
  decide::AddPartitions command;
  command.topic = *topic;
  command.partition_count = request.partition_count();
  command.validate_only = request.validate_only();
  command.request_id = *request_id;
  command.seed = random.Next();
  command.assignments = NodesIn(request.assignments());
  return command;
}

admin::v1::AddPartitionsResponse PartitionsAdded(const decide::Outcome& outcome) {
  admin::v1::AddPartitionsResponse response;
  if (const auto* added = std::get_if<decide::PartitionsAdded>(&outcome)) {
    response.set_partition_count(added->partition_count);
  }
  return response;
}

Answer<admin::v1::ListPartitionsResponse> ListPartitions(
    const Image& image, const admin::v1::ListPartitionsRequest& request,
    access::ListingFilter& filter) {
  auto page = PageOf(request.page_size(), request.page_token());
  if (!page) return std::unexpected(page.error());
  auto name = TopicIn(request.parent());
  if (!name) return std::unexpected(name.error());
  const metadata::Topic* only = *name == "-" ? nullptr : image.TopicNamed(*name);
  if (*name != "-" && !only) return std::unexpected(NoTopic(*name));
  // A page's key is the partition's identity: names may come and go between two pages.
  PartitionId from{only ? only->id : TopicId(), PartitionIndex(0)};
  if (!page->after.empty()) {
    size_t slash = page->after.find('/');
    auto topic = TopicId::Parse(page->after.substr(0, slash));
    auto index = NodeIn("nodes/" + page->after.substr(slash + 1));
    if (slash == std::string::npos || !topic || !index) {
      return Refuse(ErrorCode::kInvalidRequest, "page_token is not one that this list gave out");
    }
    from = {*topic, PartitionIndex(index->value())};
  }
  admin::v1::ListPartitionsResponse response;
  if (const auto why = filter.WhyPartial(); why && !only) {
    api::AddCaveat(response, "partitions", api::kPartial, *why);
  }
  std::string last;
  auto at = image.partitions.LowerBound(from);
  if (!page->after.empty() && at != image.partitions.end() && at->first == from) ++at;
  for (; at != image.partitions.end(); ++at) {
    if (only && at->first.topic != only->id) break;
    const metadata::Topic* topic = image.topics.Find(at->first.topic);
    if (!only && !filter.Shows(topic->name)) continue;
    if (response.partitions_size() == static_cast<int>(page->size)) {
      response.set_next_page_token(TokenAfter(last));
      break;
    }
    last = at->first.topic.ToString() + "/" + std::to_string(at->first.index.value());
    *response.add_partitions() = Describe(image, topic->name, at->first, at->second);
  }
  response.set_metadata_index(image.index.value());
  return response;
}

std::string NameOf(const decide::PartitionName& partition) {
  return "topics/" + partition.topic + "/partitions/" + std::to_string(partition.index.value());
}

template <class Names>
Answer<std::vector<decide::PartitionName>> PartitionsIn(const Names& names) {
  std::vector<decide::PartitionName> partitions;
  for (const std::string& name : names) {
    auto partition = PartitionIn(name);
    if (!partition) return std::unexpected(partition.error());
    partitions.push_back({partition->topic, partition->index});
  }
  return partitions;
}

Answer<decide::Command> ElectLeaders(const admin::v1::ElectLeadersRequest& request) {
  auto request_id = RequestIdIn(request.request_id());
  if (!request_id) return std::unexpected(request_id.error());
  auto partitions = PartitionsIn(request.names());
  if (!partitions) return std::unexpected(partitions.error());
  bool is_unclean = request.election() == admin::v1::ElectLeadersRequest::ELECTION_UNCLEAN;
  if (!is_unclean && request.election() != admin::v1::ElectLeadersRequest::ELECTION_PREFERRED) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "election must be ELECTION_PREFERRED or ELECTION_UNCLEAN: nothing is assumed "
                  "where records may be lost");
  }
  return decide::ElectLeaders{*std::move(partitions), is_unclean, *request_id};
}

admin::v1::ElectLeadersResponse LeadersElected(const decide::Outcome& outcome) {
  admin::v1::ElectLeadersResponse response;
  const auto* elected = std::get_if<decide::LeadersElected>(&outcome);
  if (!elected) return response;
  for (const auto& election : elected->elections) {
    auto* result = response.add_results();
    result->set_name(NameOf(election.partition));
    if (election.code != ErrorCode::kNone) {
      result->set_reason(std::string(weir::NameOf(election.code)));
    }
    result->set_message(election.message);
    result->set_leader(election.leader.value());
    result->set_unclean(election.is_unclean);
  }
  return response;
}

Answer<decide::Command> ReassignPartitions(const admin::v1::ReassignPartitionsRequest& request) {
  auto request_id = RequestIdIn(request.request_id());
  if (!request_id) return std::unexpected(request_id.error());
  decide::Reassign command;
  for (const auto& move : request.moves()) {
    auto partition = PartitionIn(move.name());
    if (!partition) return std::unexpected(partition.error());
    decide::Reassign::Move& added =
        command.moves.emplace_back(decide::PartitionName{partition->topic, partition->index});
    for (int32_t node : move.replicas()) added.replicas.push_back(NodeId(node));
  }
  command.validate_only = request.validate_only();
  command.request_id = *request_id;
  command.keeps_replication = request.keep_replication_factor();
  return command;
}

Answer<decide::Command> CancelReassignments(const admin::v1::CancelReassignmentsRequest& request) {
  auto request_id = RequestIdIn(request.request_id());
  if (!request_id) return std::unexpected(request_id.error());
  auto partitions = PartitionsIn(request.names());
  if (!partitions) return std::unexpected(partitions.error());
  return decide::CancelReassign{*std::move(partitions), *request_id};
}

}  // namespace

host::Methods TopicMethods(const AdminCalls* calls, host::Random* random) {
  host::Methods methods;
  methods[admin::v1::Topics::kGetTopic] = calls->Read(GetTopic);
  methods[admin::v1::Topics::kListTopics] =
      FilteredListing(calls, admin::v1::Topics::kListTopics,
                      std::bind_front(ListTopics, std::make_shared<KnownUses>()));
  methods[admin::v1::Topics::kCreateTopic] = calls->Change(
      [random](const admin::v1::CreateTopicRequest& request) {
        return CreateTopic(request, *random);
      },
      TopicCreated);
  methods[admin::v1::Topics::kDeleteTopic] =
      calls->ChangeWithConsent<admin::v1::DeleteTopicRequest, admin::v1::DeleteTopicResponse>(
          consent::Destroys::kByName, DeleteTopic, PlanDeleteTopic, TopicDeleted);
  methods[admin::v1::Topics::kAddPartitions] =
      calls->ChangeWithConsent<admin::v1::AddPartitionsRequest, admin::v1::AddPartitionsResponse>(
          consent::Destroys::kAsSideEffect,
          [random](const admin::v1::AddPartitionsRequest& request) {
            return AddPartitions(request, *random);
          },
          PlanAddPartitions, PartitionsAdded);
  return methods;
}

host::Methods PartitionMethods(const AdminCalls* calls) {
  host::Methods methods;
  methods[admin::v1::Partitions::kListPartitions] =
      FilteredListing(calls, admin::v1::Partitions::kListPartitions, ListPartitions);
  methods[admin::v1::Partitions::kElectLeaders] =
      calls->ChangeWithConsent<admin::v1::ElectLeadersRequest, admin::v1::ElectLeadersResponse>(
          consent::Destroys::kByName, ElectLeaders, PlanElectLeaders, LeadersElected);
  methods[admin::v1::Partitions::kReassignPartitions] =
      calls->ChangeWithConsent<admin::v1::ReassignPartitionsRequest,
                               admin::v1::ReassignPartitionsResponse>(
          consent::Destroys::kAsSideEffect, ReassignPartitions, PlanReassign);
  methods[admin::v1::Partitions::kCancelReassignments] =
      calls->Change<admin::v1::CancelReassignmentsResponse>(CancelReassignments);
  return methods;
}

}  // namespace weir::service
