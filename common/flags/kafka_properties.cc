// SPDX-License-Identifier: Apache-2.0
#include "common/flags/kafka_properties.h"

#include <algorithm>
#include <array>

namespace weir::flags {
namespace {

struct Counterpart {
  std::string_view property;
  std::string_view flag;
};

// A property has two rows where storage nodes and controllers differ.
constexpr auto kCounterparts = std::to_array<Counterpart>({
    {"node_id", "id"},
    {"broker_id", "id"},
    {"broker_rack", "rack"},
    {"log_dir", "data"},
    {"log_dirs", "data"},
    {"metadata_log_dir", "data"},
    {"listeners", "kafka_listen"},
    {"listeners", "listen"},
    {"advertised_listeners", "advertise_kafka"},
    {"advertised_listeners", "advertise"},
    {"controller_quorum_voters", "controllers"},
    {"controller_quorum_bootstrap_servers", "controllers"},
    {"num_io_threads", "threads"},
    {"num_network_threads", "threads"},
    {"log_cleaner_dedupe_buffer_size", "compact_memory_mib"},
    {"log_cleaner_io_max_bytes_per_second", "compact_mib_per_s"},
    {"remote_log_storage_system_enable", "bucket"},
    {"remote_log_storage_manager_class_name", "bucket"},
});

constexpr auto kSettingPrefixes = std::to_array<std::string_view>(
    {"auto_create_topics_", "compression_type", "default_replication_", "group_", "log_clean",
     "log_message_", "log_retention_", "log_roll_", "log_segment_", "message_max_", "min_insync_",
     "num_partitions", "offsets_", "transaction_", "unclean_leader_"});

}  // namespace

std::optional<std::string> FlagForKafkaProperty(std::string_view property,
                                                const std::vector<std::string>& known) {
  for (const Counterpart& each : kCounterparts) {
    if (each.property == property && std::ranges::count(known, each.flag) > 0) {
      return std::string(each.flag);
    }
  }
  return std::nullopt;
}

bool IsClusterSetting(std::string_view property) {
  return std::ranges::any_of(kSettingPrefixes,
                             [property](auto prefix) { return property.starts_with(prefix); });
}

}  // namespace weir::flags
