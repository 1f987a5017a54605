// SPDX-License-Identifier: Apache-2.0
#include "storage/node_disks.h"

#include <algorithm>
#include <ranges>
#include <string>
#include <utility>

#include "common/base/strings.h"

namespace weir::storage {

void NodeDisks::Fail(const DirectoryId& id, const Error& error) {
  failed_.emplace(id, error);
  are_told_ = false;
}

bool NodeDisks::Works(const identity::OpenFolder& folder) const {
  return !failed_.contains(folder.identity.directory);
}

bool NodeDisks::FailuresAreKnownIn(const metadata::Node& self) const {
  auto is_known = [&self](const DirectoryId& id) { return !self.Offers(id); };
  return std::ranges::all_of(failed_ | std::views::keys, is_known) &&
         std::ranges::all_of(folders_.missing, is_known);
}

void NodeDisks::RoomChanged(const DirectoryId& id, const broker::RoomLeft& left) {
  room_[id] = left;
  are_told_ = false;
}

void NodeDisks::Measured(const DirectoryId& id, const failover::DiskReading& reading) {
  if (std::exchange(readings_[id], reading) != reading) are_told_ = false;
}

void NodeDisks::AddTo(node::v1::Heartbeat& heartbeat) {
  if (std::exchange(are_told_, true)) return;
  for (const identity::OpenFolder& folder : folders_.open) {
    const DirectoryId& id = folder.identity.directory;
    node::v1::Disk* disk = heartbeat.add_disks();
    disk->set_directory_id(id.ToBytes());
    disk->set_path(folder.path);
    if (auto failed = failed_.find(id); failed != failed_.end()) {
      disk->set_failure(failed->second.message);
    }
    readings_[id].AddTo(*disk);
    auto room = room_.find(id);
    if (room == room_.end()) continue;
    disk->set_total_bytes(static_cast<int64_t>(room->second.total));
    disk->set_free_bytes(static_cast<int64_t>(room->second.free));
    disk->set_reserved_bytes(static_cast<int64_t>(room->second.kept));
    disk->set_full(room->second.is_full);
    disk->set_file_system(room->second.file_system);
  }
  // Which of them lay where, only they could say.
  const std::string reasons =
      Joined(folders_.unusable, "; ", [](const auto& each) { return each.second.message; });
  for (const DirectoryId& missing : folders_.missing) {
    node::v1::Disk* disk = heartbeat.add_disks();
    disk->set_directory_id(missing.ToBytes());
    if (folders_.unusable.size() == 1) disk->set_path(folders_.unusable.front().first);
    disk->set_failure(reasons);
  }
}

}  // namespace weir::storage
