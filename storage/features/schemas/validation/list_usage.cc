// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/validation/list_usage.h"

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/features/schemas/admin/steps.h"
#include "storage/features/schemas/admin/subject_access.h"
#include "storage/features/schemas/validation/core/usage_listing.h"
#include "storage/internal_client/lookups.h"

namespace weir::registry {
namespace {

using admin::v1::ListSchemaUsageRequest;
using admin::v1::ListSchemaUsageResponse;
using security::Operation;

constexpr int kUsageRowsMax = 1'000;
constexpr std::string_view kListUsageAction = admin::v1::SchemaUsage::kListSchemaUsage;

host::Task<Answer<UsageFilter>> AuthorizedFilter(Registry* registry, const host::Caller& caller,
                                                 const ListSchemaUsageRequest& request) {
  const storage::ShardCore& core = registry->core();
  CO_RETURN_IF_ERROR(storage::CheckHasMetadata(core.image()));
  UsageFilter filter;
  if (!request.topic().empty()) {
    const auto allowed = core.access->Authorize(caller, kListUsageAction, Operation::kDescribe,
                                                security::Resource::Topic(request.topic()));
    if (!allowed) co_return std::unexpected(allowed.error());
    const auto topic = storage::FindTopic(core.image(), request.topic());
    if (!topic) co_return std::unexpected(topic.error());
    filter.topic = topic->id;
  }
  if (request.subject().empty()) co_return filter;
  const Outcome<std::string> subject = co_await ResolveSubject(registry, request.subject());
  if (!subject) co_return std::unexpected(RefusalOf(subject.error()));
  const auto allowed =
      SubjectAccess(*registry, caller, kListUsageAction).Authorize(Operation::kDescribe, *subject);
  if (!allowed) co_return std::unexpected(RefusalOf(allowed.error()));
  filter.subject = *subject;
  co_return filter;
}

host::Task<ListSchemaUsageResponse> GatherUsage(Registry* registry, UsageFilter filter) {
  const storage::ShardCore& core = registry->core();
  node::v1::GetSchemaUsageRequest request;
  request.set_subject(filter.subject);
  if (filter.topic) request.set_topic_id(filter.topic->ToBytes());
  std::set<NodeId> unavailable;
  std::map<NodeId, host::Task<Answer<Bytes>>> calls;
  for (const auto& [id, node] : core.image().nodes) {
    unavailable.insert(id);
    if (!core.peers->IsReachable(id)) continue;
    calls.emplace(
        id, core.peers->AskForBytes(id, node::v1::NodeSchemaUsage::kGetSchemaUsage,
                                    edge::Encode(request), coordinator::Peers::kPollPatience));
  }
  auto responses = co_await host::AllByKey(std::move(calls));
  auto merge = [responses = std::move(responses), unavailable, image = core.image(),
                state = registry->state(), filter]() mutable {
    std::vector<UsageReport> reports;
    for (const auto& [id, bytes] : responses) {
      UsageReport report;
      if (!bytes || !edge::Decode(*bytes, &report)) continue;
      unavailable.erase(id);
      reports.push_back(std::move(report));
    }
    ListSchemaUsageResponse all = MergeUsage(reports, image, state, filter);
    for (const NodeId id : unavailable) all.add_unavailable_nodes(id.value());
    return all;
  };
  co_return co_await host::Computed(core.host.work, std::move(merge));
}

// Copies the first rows that are shown, and returns whether there are more.
template <class Rows, class Shows>
bool CopyShown(const Rows& all, Shows shows, Rows& shown) {
  for (const auto& row : all) {
    if (!shows(row)) continue;
    if (shown.size() == kUsageRowsMax) return true;
    *shown.Add() = row;
  }
  return false;
}

ListSchemaUsageResponse ShownUsage(const ListSchemaUsageResponse& all, const Registry& registry,
                                   const host::Caller& caller) {
  access::AccessControl& control = *registry.core().access;
  const SubjectAccess subjects(registry, caller, kListUsageAction);
  access::ListingFilter topics(control, caller, kListUsageAction, Operation::kDescribe,
                               security::ResourceType::kTopic);
  const auto shows_topic = [&](const auto& row) { return topics.Shows(row.topic()); };
  const auto shows_schema = [&](const admin::v1::ProducedSchema& row) {
    return shows_topic(row) && subjects.Shows(Operation::kDescribe, row.subject());
  };
  ListSchemaUsageResponse shown;
  const bool has_more_schemas = CopyShown(all.schemas(), shows_schema, *shown.mutable_schemas());
  const bool has_more_topics = CopyShown(all.topics(), shows_topic, *shown.mutable_topics());
  shown.set_is_truncated(has_more_schemas || has_more_topics);
  for (admin::v1::TopicValidation& row : *shown.mutable_topics()) {
    if (!control.Allows(caller, Operation::kRead, security::Resource::Topic(row.topic()))) {
      row.clear_latest_problem();
    }
  }
  *shown.mutable_unavailable_nodes() = all.unavailable_nodes();
  return shown;
}

}  // namespace

host::Task<Answer<ListSchemaUsageResponse>> ListSchemaUsage(Registry* registry, host::Caller caller,
                                                            ListSchemaUsageRequest request) {
  const Answer<UsageFilter> filter = co_await AuthorizedFilter(registry, caller, request);
  if (!filter) co_return std::unexpected(filter.error());
  const ListSchemaUsageResponse all = co_await GatherUsage(registry, *filter);
  co_return ShownUsage(all, *registry, caller);
}

}  // namespace weir::registry
