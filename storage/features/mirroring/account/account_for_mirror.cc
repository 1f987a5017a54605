// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/account/account_for_mirror.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/host/sleep.h"
#include "common/metadata/internal_topics.h"
#include "common/mirroring/old_spec.h"
#include "common/mirroring/settings.h"
#include "storage/features/mirroring/account/core/accountant.h"
#include "storage/features/mirroring/account/missing_schemas.h"
#include "storage/features/mirroring/compare/local_log.h"
#include "storage/features/mirroring/compare/methods.h"
#include "storage/features/mirroring/compare/source_log.h"
#include "storage/features/mirroring/core/problem.h"
#include "storage/features/mirroring/groups/local_groups.h"
#include "storage/features/mirroring/schemas/schema_sync.h"
#include "storage/features/mirroring/source/acls.h"
#include "storage/features/mirroring/source/groups.h"
#include "storage/features/mirroring/source/quotas.h"
#include "storage/features/mirroring/source/topics.h"

namespace weir::mirror {
namespace {

using admin::v1::MirrorAccount;

constexpr Duration kAccountTimeMax = std::chrono::minutes(8);
constexpr Duration kCatchUpTime = std::chrono::seconds(5);
constexpr Duration kCatchUpPoll = std::chrono::milliseconds(100);
// Beyond the interval, for a round over many groups.
constexpr int64_t kRoundMsMax = 30'000;

class AccountReader {
 public:
  AccountReader(const MirrorDirectory& mirrors, metadata::Mirror mirror, Filters filters, Link link)
      : mirrors_(mirrors),
        image_(mirrors.image()),
        mirror_(std::move(mirror)),
        filters_(std::move(filters)),
        link_(std::move(link)) {
    link_.name = mirror_.name;
  }

  AdminCall<MirrorAccount> Run() {
    const auto source = co_await mirrors_.LogIn(link_.client);
    if (!source) co_return std::unexpected(source.error());
    source_ = *source;
    Answer<void> read = co_await ReadTopics();
    if (read) read = co_await ReadPartitions();
    if (read) read = co_await ReadGroups();
    if (!read) co_return std::unexpected(read.error());
    if (!link_.spec.exclude_acls()) {
      const Answer<SourceAcls> acls = co_await ReadSourceAcls(link_);
      RefreshSecurity();
      accountant_.AddAcls(acls);
    }
    if (CopiesQuotas(link_.spec)) {
      const Answer<SourceQuotas> quotas = co_await ReadSourceQuotas(link_);
      RefreshSecurity();
      accountant_.AddQuotas(quotas);
    }
    if (!link_.spec.source().schema_registry_url().empty()) {
      const Answer<int32_t> compared = co_await CompareSchemas(link_, kAccountTimeMax);
      if (!compared) account_.Missing("schema", "", compared.error().message);
      account_.LeftOut(
          "schema", "",
          "compatibility settings are never copied, nor the deletion of a copied version");
    } else {
      AddUncomparedSchemas(image_, account_);
    }
    if (LeavesOutOwnRegistry(link_.spec, *source_))
      account_.LeftOut("topic", metadata::kSchemasTopic, kUncopiedRegistryReason);
    co_return account_.ToMessage();
  }

 private:
  // A round may have copied more while the source was read.
  void RefreshSecurity() {
    image_.security = mirrors_.image().security;
    const metadata::Mirror* current = mirrors_.image().mirrors.Find(mirror_.name);
    if (current == nullptr) return;
    mirror_.copied_members = current->copied_members;
    mirror_.copied_quotas = current->copied_quotas;
  }

  // Returns those that are or should be copied.
  std::vector<std::string> ListTopics() {
    const TopicsByName own = MirroredTopicsOf(image_, mirror_.name);
    std::vector<std::string> names;
    for (const auto& [name, topic] : source_->topics) {
      if (!filters_.empty() && !MatchesAny(filters_, name)) continue;
      if (own.contains(name)) {
        const TopicId& id = own.at(name);
        const auto found =
            FindSourceTopic(*source_, name, image_.mirrored_topics.Find(id)->source_id);
        if (!found) {
          account_.Missing("topic", name, found.error().message);
          continue;
        }
        copies_.emplace(name, id);
        names.push_back(name);
      } else if (LeavesOutAsInternal(link_.spec, name)) {
        account_.LeftOut("topic", name, kInternalTopicReason);
      } else if (name == link_.core->node->security().audit_topic) {
        account_.LeftOut("topic", name, "this cluster's audit log has that name");
      } else if (CopiesTopic(link_.spec, name) && topic.is_internal) {
        account_.LeftOut("topic", name, "the source marks it as internal");
      } else if (CopiesTopic(link_.spec, name)) {
        names.push_back(name);
      }
    }
    for (const std::string& name : UnseenTopics(link_, *source_)) {
      if (!filters_.empty() && !MatchesAny(filters_, name)) continue;
      const bool blocks = own.contains(name) && image_.IsMirrored(own.at(name));
      account_.Add(blocks, "topic", name, kUnseenTopicReason);
    }
    return names;
  }

  bool IsCopyOfOurs(const Answer<SourceSettings>& settings) const {
    const std::string key(kSourceClusterKey);
    return settings && settings->contains(key) &&
           settings->at(key).value == image_.cluster_id.ToString();
  }

  AdminCall<void> ReadTopics() {
    const std::vector<std::string> names = ListTopics();
    for (auto first = names.begin(); first != names.end();) {
      const auto last = first + std::min<ptrdiff_t>(names.end() - first, kSettingsPageTopics);
      const auto page = co_await ReadSettings(link_.client, std::vector<std::string>(first, last));
      if (!page) co_return std::unexpected(AsSourceError(page.error()));
      for (const auto& [name, settings] : *page) {
        if (copies_.contains(name) && !image_.IsMirrored(copies_.at(name)) &&
            IsCopyOfOurs(settings)) {
          account_.LeftOut("topic", name, "the source now copies it from this cluster");
          copies_.erase(name);
        } else if (copies_.contains(name)) {
          accountant_.AddSettings(copies_.at(name), settings);
        } else {
          accountant_.AddUncopiedTopic(name, settings);
        }
      }
      first = last;
    }
    co_return Answer<void>();
  }

  host::Task<std::map<PartitionId, LogBounds>> ReadSourcePartitions() {
    std::vector<kafka::client::TopicPartition> names;
    for (const auto& [name, id] : copies_) {
      for (int32_t i = 0; i < std::ssize(source_->topics.at(name).partitions); ++i)
        names.push_back({name, i});
    }
    const SourceCluster source{link_.core->host, link_.client, source_};
    const auto all = co_await ReadSourceBounds(source, std::move(names));
    std::map<PartitionId, LogBounds> known;
    for (const auto& [name, bounds] : all) {
      const PartitionId id{copies_.at(name.topic), PartitionIndex(name.partition)};
      if (bounds && image_.partitions.Contains(id)) {
        known.emplace(id, *bounds);
        source_ends_.emplace(id, bounds->high_watermark);
      } else {
        account_.Missing("partition", name.topic + "/" + std::to_string(name.partition),
                         bounds ? "it does not exist here" : bounds.error().message);
      }
    }
    co_return known;
  }

  // Under steady writes a copy is always a little behind, so it has some time to get as far.
  AdminCall<void> ReadPartitions() {
    const auto there = co_await ReadSourcePartitions();
    const host::Host& host = link_.core->host;
    const Instant deadline = host.clock.Now() + kCatchUpTime;
    std::vector<PartitionId> behind;
    for (const auto& [id, bounds] : there) behind.push_back(id);
    while (!behind.empty()) {
      const auto here = co_await ReadLocalBounds(link_.core, std::exchange(behind, {}));
      if (!here) co_return std::unexpected(here.error());
      for (const auto& [id, bounds] : *here) {
        const bool may_catch_up =
            image_.IsMirrored(id.topic) && !mirror_.is_paused && host.clock.Now() < deadline;
        if (may_catch_up && bounds.high_watermark < there.at(id).high_watermark) {
          behind.push_back(id);
        } else {
          accountant_.AddPartition(id, bounds, there.at(id));
        }
      }
      if (!behind.empty()) co_await host::Sleep(host, kCatchUpPoll);
    }
    co_return Answer<void>();
  }

  std::map<PartitionId, SourceOffset> InCopies(const SourceOffsets& offsets) const {
    std::map<PartitionId, SourceOffset> found;
    for (const SourceOffset& each : offsets) {
      if (!copies_.contains(each.topic)) continue;
      const PartitionId id{copies_.at(each.topic), PartitionIndex(each.partition)};
      if (source_ends_.contains(id)) found.emplace(id, each);
    }
    return found;
  }

  void CompareType(const SourceGroup& group, const LocalGroups& here) {
    if (!here.contains(group.id) || here.at(group.id).is_share_group == group.is_share_group)
      return;
    account_.Missing("group", group.id,
                     "it is a queue on one side and a consumer group on the other; delete it here");
  }

  host::Task<void> ReadQueueSettings(const std::vector<SourceGroup>& groups) {
    std::vector<std::string> queues;
    for (const SourceGroup& group : groups) {
      if (group.is_share_group) queues.push_back(group.id);
    }
    const auto all = co_await ReadSettings(link_.client, queues, ConfigResource::kGroup);
    for (const std::string& queue : queues)
      accountant_.AddQueueSettings(queue, all ? all->at(queue) : std::unexpected(all.error()));
  }

  AdminCall<void> ReadGroups() {
    if (copies_.empty()) co_return Answer<void>();
    const GroupListing listing = co_await ListSourceGroups(link_.client, source_, link_.spec);
    if (listing.error) account_.Missing("group", "", listing.error->message);
    std::set<TopicId> topics;
    for (const auto& [name, id] : copies_) topics.insert(id);
    auto here = co_await ReadLocalGroups(link_.core, std::move(topics));
    if (!here) co_return std::unexpected(here.error());
    const MirrorObservation observed = co_await mirrors_.Observe(mirror_);
    const node::v1::ReadSyncResponse status = observed.sync.value_or(node::v1::ReadSyncResponse());
    const admin::v1::MirrorSync& sync = status.sync();
    const MirrorAccount& last_round = status.last_account();
    const bool is_syncing = observed.sync && !mirror_.is_paused && sync.groups_age_ms() >= 0 &&
                            sync.groups_age_ms() < link_.spec.sync_interval_ms() + kRoundMsMax;
    for (const SourceGroup& group : listing.groups) CompareType(group, *here);
    const std::vector<SourceGroup>& groups = listing.groups;
    for (auto first = groups.begin(); first != groups.end();) {
      const auto last = first + std::min<ptrdiff_t>(groups.end() - first, kOffsetsPageGroups);
      const auto page = co_await ReadSourceOffsets(
          link_.client, std::vector<SourceGroup>(first, last), /*require_stable=*/false);
      for (const auto& [group, offsets] : page) {
        if (!offsets) account_.Missing("group", group, offsets.error().message);
        if (!offsets) continue;
        // Both lists are capped, and other items can fill the longer one.
        const bool is_left_alone =
            std::ranges::count(sync.active_groups(), group) > 0 ||
            std::ranges::any_of(last_round.items(), [&](const auto& each) {
              return each.reason() == kActiveGroupReason && each.name() == PrintableExcerpt(group);
            });
        accountant_.AddGroup(group, (*here)[group], InCopies(*offsets), source_ends_,
                             is_syncing && !is_left_alone);
      }
      first = last;
    }
    co_await ReadQueueSettings(groups);
    for (const SourceGroup& group : groups) here->erase(group.id);
    for (const auto& [group, local] : *here) {
      if (!listing.error && CopiesGroup(link_.spec, group))
        accountant_.AddGroup(group, local, {}, source_ends_, false);
    }
    co_return Answer<void>();
  }

  const MirrorDirectory& mirrors_;
  metadata::Image image_;
  metadata::Mirror mirror_;
  const Filters filters_;
  Link link_;
  kafka::client::MetadataPtr source_;
  // The selected topics that belong to the mirror.
  TopicsByName copies_;
  std::map<PartitionId, Offset> source_ends_;
  Account account_;
  const Accountant accountant_{image_, mirror_, link_.spec, account_};
};

AdminCall<MirrorAccount> ReadAccount(const MirrorDirectory* mirrors, metadata::Mirror mirror,
                                     Filters filters, Link link) {
  AccountReader reader(*mirrors, std::move(mirror), std::move(filters), std::move(link));
  co_return co_await reader.Run();
}

template <class Response, class Request>
AdminCall<Response> WithAccount(MirrorDirectory mirrors, Request request, Response response) {
  const auto mirror = co_await mirrors.FindLatest(request.name());
  if (!mirror) co_return std::unexpected(mirror.error());
  const auto definition = StoredDefinition(*mirror);
  if (!definition) co_return std::unexpected(definition.error());
  const auto selected = SelectTopics(MirroredTopicsOf(mirrors.image(), mirror->name),
                                     request.topics(), "the topics of mirror " + mirror->name);
  if (!selected) co_return std::unexpected(selected.error());
  auto account = co_await mirrors.WithSource<MirrorAccount>(
      *definition, mirror->source_cluster_id, kAccountTimeMax,
      std::bind_front(ReadAccount, &mirrors, *mirror, request.topics()));
  if (!account) co_return std::unexpected(account.error());
  *response.mutable_account() = *std::move(account);
  co_return response;
}

}  // namespace

AdminCall<admin::v1::AccountForMirrorResponse> AccountForMirror(
    MirrorDirectory mirrors, admin::v1::AccountForMirrorRequest request) {
  return WithAccount(std::move(mirrors), std::move(request), admin::v1::AccountForMirrorResponse());
}

// The account comes first, so that the records which it has waited for are compared too.
AdminCall<admin::v1::VerifyMirrorResponse> VerifyAndAccount(
    MirrorDirectory mirrors, admin::v1::VerifyMirrorRequest request) {
  Answer<admin::v1::VerifyMirrorResponse> accounted;
  if (request.page_token().empty()) accounted = co_await WithAccount(mirrors, request, *accounted);
  if (!accounted) co_return accounted;
  auto page = co_await VerifyMirror(mirrors, request);
  if (page) page->MergeFrom(*accounted);
  co_return page;
}

}  // namespace weir::mirror
