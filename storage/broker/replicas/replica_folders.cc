// SPDX-License-Identifier: Apache-2.0
#include "storage/broker/replicas/replica_folders.h"

#include <glog/logging.h>

#include <algorithm>
#include <charconv>
#include <memory>
#include <optional>
#include <string_view>
#include <vector>

#include "common/base/concat.h"
#include "common/base/planted_bug.h"
#include "common/era/era.h"
#include "common/host/task.h"
#include "storage/log/saved_journal.h"

namespace weir::broker {
namespace {

// Of folders that are being removed.
constexpr char kRemovedSuffix[] = ".removed";
constexpr char kSetAsideFolder[] = "set-aside";

// The partition whose folder has or had this name.
std::optional<PartitionId> PartitionNamedBy(std::string_view name) {
  name = name.substr(0, name.find('.'));
  const size_t dash = name.rfind('-');
  if (dash == std::string_view::npos) return std::nullopt;
  const auto topic = TopicId::Parse(name.substr(0, dash));
  const std::string_view digits = name.substr(dash + 1);
  int32_t index = 0;
  const auto parsed = std::from_chars(digits.data(), digits.data() + digits.size(), index);
  if (!topic || parsed.ec != std::errc()) return std::nullopt;
  return PartitionId{*topic, PartitionIndex(index)};
}

// Exactly one shard is responsible for each name in the directory.
bool IsResponsibleFor(const Directory& directory, std::string_view name) {
  if (PLANTED_BUG("shards: one removes the replicas of another")) return true;
  const auto partition = PartitionNamedBy(name);
  return partition ? directory.shard().Owns(*partition) : directory.is_owner();
}

void RemoveAside(Directory& directory, const std::string& path) {
  directory.host().disk.Remove(path, [path](Result<void> removed) {
    if (!removed) LOG(ERROR) << "cannot remove " << path << ": " << removed.error();
  });
}

host::Task<Result<void>> MoveReplica(host::Disk* disk, std::string name, std::string to) {
  auto made =
      co_await host::Await<Result<void>>([&](auto done) { disk->MakeFolder(to, std::move(done)); });
  if (!made) co_return made;
  auto moved = co_await host::Await<Result<void>>([&](auto done) {
    disk->Rename(kPartitionsFolder + ("/" + name), to + "/" + name, std::move(done));
  });
  if (!moved) co_return moved;
  const std::vector<std::string> changed = {"", kSetAsideFolder, to, kPartitionsFolder};
  for (const std::string& folder : changed) {
    auto synced = co_await host::Await<Result<void>>(
        [&](auto done) { disk->SyncFolder(folder, std::move(done)); });
    if (!synced) co_return synced;
  }
  co_return Result<void>();
}

// The folder `kept_in` exists only if the replica's files are set aside.
host::Task<Result<void>> ForgetStray(host::Host host, journal::Journal* journal, PartitionId id,
                                     std::string kept_in) {
  const log::JournalCopies copies{.journal = journal, .partition = id, .tail = journal->TailOf(id)};
  const auto saved = co_await log::SaveAsSegment(host, kept_in, copies);
  LOG_IF(ERROR, !saved && saved.error().kind != Error::Kind::kNotFound)
      << "cannot save the latest records of " << kept_in << ": " << saved.error();
  co_return co_await host::Await<Result<void>>(
      [&](auto done) { journal->Forget(id, std::move(done)); });
}

}  // namespace

std::string ReplicaFolders::PathOf(const PartitionId& id) {
  return std::string(kPartitionsFolder) + "/" + id.topic.ToString() + "-" +
         std::to_string(id.index.value());
}

std::string ReplicaFolders::SetAsideAfterRecovery(const metadata::Image& image) {
  return Concat(kSetAsideFolder, "/", era::Of(image.index).value());
}

void ReplicaFolders::Remove(const PartitionId& id, Directory& directory, Callback<void()> gone) {
  auto then = [this, id, &directory,
               gone = std::move(gone)](const Result<void>& forgotten) mutable {
    // Its directory fails with its journal; what is left is removed at the next start.
    if (!forgotten) return gone();
    RemoveFolder(directory, PathOf(id), std::move(gone));
  };
  directory.journal()->Forget(id, lifetime_.Bind(std::move(then)));
}

void ReplicaFolders::RemoveFolder(Directory& directory, const std::string& folder,
                                  Callback<void()> gone) {
  const std::string aside = folder + "." + std::to_string(host_.random.Next()) + kRemovedSuffix;
  auto synced = [&directory, aside, gone = std::move(gone)](Result<void> named) mutable {
    if (named) {
      RemoveAside(directory, aside);
    } else if (named.error().kind != Error::Kind::kNotFound) {
      LOG(ERROR) << "cannot remove " << directory.path() << "/" << aside << ": " << named.error();
    }
    gone();
  };
  directory.host().disk.Rename(
      folder, aside,
      lifetime_.Bind([this, &directory, synced = std::move(synced)](Result<void> renamed) mutable {
        // Without a folder there has never been a record.
        if (!renamed) return synced(std::move(renamed));
        directory.host().disk.SyncFolder(kPartitionsFolder, lifetime_.Bind(std::move(synced)));
      }));
}

void ReplicaFolders::RemoveStrays(Directory& directory) {
  if (!directory.works()) return;
  unlisted_.insert(&directory);
  auto left = std::make_shared<size_t>(1);
  auto forgotten = std::make_shared<std::set<std::string>>();
  auto dropped = [this, left, forgotten, &directory] {
    if (--*left == 0) RemoveStrayFolders(directory, *forgotten);
  };
  const std::set<std::string> last_copies = PossiblyLastCopies();
  for (const PartitionId& id : directory.journal()->Unclaimed()) {
    if (!directory.shard().Owns(id) || kept_.HomeOf(id) == &directory) continue;
    ++*left;
    forgotten->insert(PathOf(id));
    strays_.insert({&directory, PathOf(id)});
    auto then = [this, &directory, id, dropped](const Result<void>& how) {
      // Its directory fails with its journal: then nobody waits for it.
      how ? dropped() : StrayGone(directory, PathOf(id));
    };
    // A recovery of the quorum has already moved the replicas that it does not know.
    const std::string name = PathOf(id).substr(std::string_view(kPartitionsFolder).size());
    const std::string kept_in =
        last_copies.contains(PathOf(id)) ? PathOf(id) : SetAsideAfterRecovery(kept_.image()) + name;
    host::Spawn<Result<void>>(ForgetStray(directory.host(), directory.journal(), id, kept_in),
                              lifetime_.Bind(std::move(then)));
  }
  host_.strand.Post(lifetime_.Bind(dropped));
}

void ReplicaFolders::RemoveStrayFolders(Directory& directory,
                                        const std::set<std::string>& forgotten) {
  auto listed = [this, &directory, forgotten](Result<std::vector<std::string>> names) {
    unlisted_.erase(&directory);
    const std::set<std::string> expected = ExpectedIn(directory);
    const std::set<std::string> last_copies = PossiblyLastCopies();
    std::set<std::string> settled = forgotten;
    // Without a folder there has never been a record.
    for (const std::string& name : names.value_or(std::vector<std::string>())) {
      std::string path = std::string(kPartitionsFolder) + "/" + name;
      if (expected.contains(path) || !IsResponsibleFor(directory, name)) continue;
      if (last_copies.contains(path)) {
        settled.erase(path);
        SetAside(directory, name);
        continue;
      }
      LOG(INFO) << "the cluster keeps " << name << " in " << directory.path()
                << " no more: removing it";
      if (name.ends_with(kRemovedSuffix)) {
        RemoveAside(directory, path);
      } else {
        settled.erase(path);
        strays_.insert({&directory, path});
        RemoveFolder(directory, path, [this, &directory, path] { StrayGone(directory, path); });
      }
    }
    for (const std::string& path : settled) StrayGone(directory, path);
  };
  directory.host().disk.List(kPartitionsFolder, lifetime_.Bind(std::move(listed)));
}

std::set<std::string> ReplicaFolders::ExpectedIn(const Directory& directory) const {
  std::set<std::string> expected;
  for (const auto& [id, record] : kept_.image().partitions) {
    if (kept_.HomeOf(id) == &directory) expected.insert(PathOf(id));
  }
  for (const KeptReplicas::ById* replicas : {&kept_.here(), &kept_.leaving()}) {
    for (const auto& [id, held] : *replicas) {
      if (held.directory == &directory) expected.insert(PathOf(id));
    }
  }
  return expected;
}

// This node's replica is assigned to a directory that it was started without, and no active leader
// has the partition. That directory may never return: it may have been an unmounted mount point.
std::set<std::string> ReplicaFolders::PossiblyLastCopies() const {
  std::set<std::string> paths;
  const metadata::Image& image = kept_.image();
  const metadata::Node* self = image.nodes.Find(kept_.self());
  if (self == nullptr) return paths;
  for (const auto& [id, record] : image.partitions) {
    const metadata::Replica* mine = record.ReplicaOn(self->id);
    if (mine == nullptr || std::ranges::count(self->directories, mine->directory) > 0) continue;
    const metadata::Node* leader = image.nodes.Find(record.leader);
    if (leader == nullptr || !leader->is_active()) paths.insert(PathOf(id));
  }
  return paths;
}

void ReplicaFolders::SetAside(Directory& directory, const std::string& name) {
  const std::string path = kPartitionsFolder + ("/" + name);
  const std::string to = kSetAsideFolder + ("/at-" + std::to_string(kept_.image().index.value()));
  LOG(ERROR) << "SET ASIDE: the replica " << name << " is assigned to a data directory that this "
             << "node was started without, and has no leader; the older files of it in "
             << directory.path() << " are not served, and are moved to " << to;
  strays_.insert({&directory, path});
  auto moved = [this, &directory, path](const Result<void>& how) {
    if (!how) LOG(ERROR) << "cannot set aside " << path << ": " << how.error();
    StrayGone(directory, path);
  };
  host::Spawn<Result<void>>(MoveReplica(&directory.host().disk, name, to), lifetime_.Bind(moved));
}

void ReplicaFolders::StrayGone(const Directory& directory, const std::string& path) {
  strays_.erase({&directory, path});
  if (!waiting_.empty()) came_free_(std::exchange(waiting_, {}));
}

bool ReplicaFolders::IsRemovingStrays(const Directory& directory) const {
  const auto stray = strays_.lower_bound({&directory, ""});
  return unlisted_.contains(&directory) || (stray != strays_.end() && stray->first == &directory);
}

bool ReplicaFolders::MustWait(const PartitionId& id, const Directory& directory) {
  if (!strays_.contains({&directory, PathOf(id)})) return false;
  waiting_.insert(id);
  return true;
}

}  // namespace weir::broker
