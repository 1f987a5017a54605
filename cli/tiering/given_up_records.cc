// SPDX-License-Identifier: Apache-2.0
#include "cli/tiering/given_up_records.h"

#include <algorithm>
#include <cstdint>
#include <iostream>
#include <optional>
#include <string_view>
#include <vector>

#include "cli/command/commands.h"
#include "cli/command/pages.h"
#include "cli/output/terminal.h"
#include "common/metadata/config_definition.h"
#include "proto/admin/restore.pb.h"
#include "proto/admin/tiering.pb.h"

namespace weir::cli {
namespace {

using admin::v1::UpdateConfigsRequest;

constexpr std::string_view kEnableKey = "remote.storage.enable";
constexpr std::string_view kDeleteOnDisableKey = "remote.log.delete.on.disable";
constexpr std::string_view kLossWindowKey = "weir.remote.loss.window.ms";
constexpr std::string_view kBackupRetentionKey = "weir.remote.backup.retention.ms";

bool ChangesKey(const UpdateConfigsRequest& change, std::string_view key) {
  return std::ranges::count(change.set(), key, &admin::v1::Config::key) > 0 ||
         std::ranges::count(change.reset(), key) > 0;
}

// The topic's value of a boolean setting once `change` is made. The cluster refuses other values
// than true and false, in whatever case.
bool IsTrueAfter(const admin::v1::GetConfigsResponse& configs, std::string_view key,
                 const UpdateConfigsRequest& change, bool changes_cluster) {
  const auto config = std::ranges::find(configs.configs(), key, &admin::v1::Config::key);
  if (config == configs.configs().end()) return false;
  std::string value = config->value();
  if (!changes_cluster || config->source() != "topic") {
    if (std::ranges::count(change.reset(), key) > 0) {
      value = changes_cluster ? "false" : config->default_value();
    }
    const auto set = std::ranges::find(change.set(), key, &admin::v1::Config::key);
    if (set != change.set().end()) value = set->value();
  }
  return value.contains('t') || value.contains('T');
}

bool DeletesAfter(const admin::v1::GetConfigsResponse& configs, const UpdateConfigsRequest& change,
                  bool changes_cluster) {
  return !IsTrueAfter(configs, kEnableKey, change, changes_cluster) &&
         IsTrueAfter(configs, kDeleteOnDisableKey, change, changes_cluster);
}

// All of the remote log counts where no leader has said what it has on disk.
int64_t OnlyInBucket(const admin::v1::TopicTiering& tiering) {
  int64_t count = 0;
  for (const auto& partition : tiering.partitions()) {
    if (partition.remote_start_offset() < 0) continue;
    // After a quorum recovery, the disk can begin beyond the remote log's end.
    const int64_t end = partition.local_start_offset() >= 0 ? partition.local_start_offset()
                                                            : partition.remote_end_offset();
    count += std::max<int64_t>(0, end - partition.remote_start_offset());
  }
  return count;
}

// Nothing if the change does not turn the topic's tiering off with deletion.
host::Task<client::Outcome<std::optional<int64_t>>> GivenUpOf(Cluster& cluster, std::string topic,
                                                              const UpdateConfigsRequest& change,
                                                              bool changes_cluster) {
  admin::v1::GetConfigsRequest ask;
  ask.set_name("configs/topics/" + topic);
  const auto configs =
      co_await Ask<admin::v1::GetConfigsResponse>(cluster, "Configs/GetConfigs", ask);
  if (!configs) co_return std::unexpected(configs.error());
  if (DeletesAfter(*configs, {}, false) || !DeletesAfter(*configs, change, changes_cluster)) {
    co_return std::nullopt;
  }
  admin::v1::GetTopicTieringRequest request;
  request.set_name("topics/" + topic);
  const auto tiering =
      co_await Ask<admin::v1::TopicTiering>(cluster, "Tiering/GetTopicTiering", request);
  if (!tiering) co_return std::unexpected(tiering.error());
  if (tiering->state() == admin::v1::TopicTiering::STATE_OFF) co_return std::nullopt;
  co_return OnlyInBucket(*tiering);
}

host::Task<client::Outcome<std::vector<std::string>>> AffectedTopics(Cluster& cluster,
                                                                     std::string topic) {
  if (!topic.empty()) co_return std::vector{topic};
  const auto listed = co_await AskAllPages<admin::v1::ListTopicsResponse>(
      cluster, "Topics/ListTopics", admin::v1::ListTopicsRequest());
  if (!listed) co_return std::unexpected(listed.error());
  std::vector<std::string> topics;
  for (const auto& each : listed->topics()) {
    topics.push_back(each.name().substr(each.name().find('/') + 1));
  }
  co_return topics;
}

int ConfirmOrWarn(const Common& common, const std::string& question) {
  if (!common.yes && !common.dry_run && !IsAttended()) {
    std::cerr
        << "weir: warning: there is no terminal to confirm on, so it goes ahead; in a script, "
           "check with --dry-run first, and then give --yes\n";
  }
  return ConfirmedIfAttended(common, question);
}

// Nothing for a value that the cluster will refuse.
std::optional<int64_t> NumberAfter(const admin::v1::GetConfigsResponse& configs,
                                   std::string_view key, const UpdateConfigsRequest& change) {
  const auto config = std::ranges::find(configs.configs(), key, &admin::v1::Config::key);
  if (config == configs.configs().end()) return std::nullopt;
  std::string value =
      std::ranges::count(change.reset(), key) > 0 ? config->default_value() : config->value();
  const auto set = std::ranges::find(change.set(), key, &admin::v1::Config::key);
  if (set != change.set().end()) value = set->value();
  return metadata::ParseNumber(value);
}

int64_t BackupRetentionAfter(const admin::v1::GetConfigsResponse& configs,
                             const UpdateConfigsRequest& change) {
  constexpr int64_t kLossWindowsByDefault = 24;
  const int64_t ms = NumberAfter(configs, kBackupRetentionKey, change).value_or(INT64_MAX);
  const int64_t window = NumberAfter(configs, kLossWindowKey, change).value_or(INT64_MAX);
  return ms >= 0 ? ms
                 : std::clamp<int64_t>(window, 0, INT64_MAX / kLossWindowsByDefault) *
                       kLossWindowsByDefault;
}

host::Task<int> ConfirmExpiredBackups(Cluster& cluster, Common common,
                                      UpdateConfigsRequest change) {
  admin::v1::GetConfigsRequest ask;
  ask.set_name(change.name());
  const auto configs =
      co_await Ask<admin::v1::GetConfigsResponse>(cluster, "Configs/GetConfigs", ask);
  if (!configs) co_return Complain(configs.error());
  const int64_t retention_ms = BackupRetentionAfter(*configs, change);
  if (retention_ms >= BackupRetentionAfter(*configs, {})) co_return kOk;
  const auto listed = co_await Ask<admin::v1::GetBackupsResponse>(cluster, "Restores/GetBackups",
                                                                  admin::v1::GetBackupsRequest());
  const int64_t kept_from = cluster.host.clock.WallNow().ms - retention_ms;
  const auto expires = [&](const auto& backup) { return backup.backed_up_at_ms() < kept_from; };
  std::cerr << "weir: this expires any backups older than " << retention_ms / 1000
            << " s, with the deleted topics and records that only they have; "
            << kBackupRetentionKey << " sets that age\n";
  // The cluster may have no bucket yet.
  if (!listed || std::ranges::none_of(listed->backups(), expires)) co_return kOk;
  co_return ConfirmOrWarn(common, "Expire them?");
}

}  // namespace

host::Task<int> ConfirmGivenUpRecords(Cluster& cluster, Common common, std::string topic,
                                      UpdateConfigsRequest change) {
  if (topic.empty() &&
      (ChangesKey(change, kLossWindowKey) || ChangesKey(change, kBackupRetentionKey))) {
    const int code = co_await ConfirmExpiredBackups(cluster, common, change);
    if (code != kOk) co_return code;
  }
  if (!ChangesKey(change, kEnableKey) && !ChangesKey(change, kDeleteOnDisableKey)) co_return kOk;
  const auto topics = co_await AffectedTopics(cluster, topic);
  if (!topics) co_return Complain(topics.error());
  int64_t total = 0;
  for (const std::string& each : *topics) {
    const auto count = co_await GivenUpOf(cluster, each, change, topic.empty());
    if (!count) co_return co_await ComplainOfTopic(cluster, each, count.error());
    if (!*count) continue;
    total += **count;
    std::cerr << "weir: this destroys " << **count << " records of " << each
              << " that are only in the bucket; with remote.log.delete.on.disable=false they are "
                 "downloaded instead\n";
  }
  if (total == 0) co_return kOk;
  co_return ConfirmOrWarn(common, "Destroy " + std::to_string(total) + " records?");
}

}  // namespace weir::cli
