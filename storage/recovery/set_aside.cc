// SPDX-License-Identifier: Apache-2.0
#include "storage/recovery/set_aside.h"

#include <glog/logging.h>

#include <set>
#include <string>
#include <utility>

#include "storage/broker/replicas/replica_folders.h"

namespace weir::storage {
namespace {

using broker::kPartitionsFolder;
using host::Await;
using Names = std::vector<std::string>;

constexpr char kAside[] = "set-aside";

host::Task<Result<Names>> UnknownIn(identity::OpenFolder folder, NodeId self,
                                    metadata::Image image) {
  auto names = co_await Await<Result<Names>>(
      [&](auto done) { folder.disk->List(kPartitionsFolder, std::move(done)); });
  if (!names) co_return names.error().kind == Error::Kind::kNotFound ? Names() : names;
  std::set<std::string> kept;
  for (const auto& [id, partition] : image.partitions) {
    const metadata::Replica* mine = partition.ReplicaOn(self);
    if (mine && mine->directory == folder.identity.directory)
      kept.insert(broker::ReplicaFolders::PathOf(id));
  }
  std::erase_if(*names, [&](const std::string& name) {
    return kept.contains(kPartitionsFolder + ("/" + name));
  });
  co_return names;
}

host::Task<Result<void>> Move(identity::OpenFolder folder, Names names, std::string to) {
  host::Disk& disk = *folder.disk;
  auto made =
      co_await Await<Result<void>>([&](auto done) { disk.MakeFolder(to, std::move(done)); });
  if (!made) co_return made;
  for (const std::string& name : names) {
    auto moved = co_await Await<Result<void>>([&](auto done) {
      disk.Rename(kPartitionsFolder + ("/" + name), to + "/" + name, std::move(done));
    });
    if (!moved) co_return moved;
    LOG(ERROR) << "SET ASIDE: the recovered quorum does not know the replica " << name
               << " here; its records are not served, and its files are kept in " << folder.path
               << '/' << to;
  }
  const Names changed = {"", kAside, to, kPartitionsFolder};
  for (const std::string& path : changed) {
    auto synced =
        co_await Await<Result<void>>([&](auto done) { disk.SyncFolder(path, std::move(done)); });
    if (!synced) co_return synced;
  }
  co_return Result<void>();
}

}  // namespace

host::Task<Result<void>> SetAside(std::vector<identity::OpenFolder> folders, NodeId self,
                                  metadata::Image image) {
  const std::string to = broker::ReplicaFolders::SetAsideAfterRecovery(image);
  for (const identity::OpenFolder& folder : folders) {
    auto unknown = co_await UnknownIn(folder, self, image);
    if (!unknown) co_return std::unexpected(unknown.error());
    if (unknown->empty()) continue;
    auto moved = co_await Move(folder, *std::move(unknown), to);
    if (!moved) co_return moved;
  }
  co_return Result<void>();
}

}  // namespace weir::storage
