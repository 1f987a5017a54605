// SPDX-License-Identifier: Apache-2.0
// The folders in which a shard's replicas lie, and how they go when the cluster keeps nothing there
// any more. Nobody ever finds a part of one under its name: neither the replica, if it comes back,
// nor the next life of this process; what is left after a failure is removed when that begins. One
// strand.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <utility>

#include "common/base/callback.h"
#include "common/base/ids.h"
#include "common/host/host.h"
#include "storage/broker/replicas/kept_replicas.h"

namespace weir::broker {

class ReplicaFolders {
 public:
  // `kept` outlives this. `came_free` hears of replicas that had to wait, and may ask again.
  ReplicaFolders(host::Host host, const KeptReplicas& kept,
                 std::function<void(std::set<PartitionId>)> came_free)
      : host_(host), kept_(kept), came_free_(std::move(came_free)) {}

  static std::string PathOf(const PartitionId& id);
  // The folder for the replicas that the recovered quorum of `image` does not know.
  static std::string SetAsideAfterRecovery(const metadata::Image& image);

  // Of a replica that is closed: first what the journal has of it, so that no start puts it back,
  // then its folder. `gone` hears when nothing lies under its name any more, or the directory has
  // failed.
  void Remove(const PartitionId& id, Directory& directory, Callback<void()> gone);

  // What the image wants no more where this process began. Called once, before any replica is here.
  // Each shard removes the strays of its own partitions.
  // A replica that may be the last copy of its partition is moved to set-aside/ instead.
  void RemoveStrays(Directory& directory);
  // Whether the replica must wait until a stray is gone that lies where it is to lie.
  bool MustWait(const PartitionId& id, const Directory& directory);
  bool has_waiting() const { return !waiting_.empty(); }
  // RemoveStrays is not done, and would take a new folder for a stray.
  bool IsRemovingStrays(const Directory& directory) const;

  // Any folder next to those of the replicas. `gone` hears when nothing has its name any more.
  void RemoveFolder(Directory& directory, const std::string& folder, Callback<void()> gone);

 private:
  void RemoveStrayFolders(Directory& directory, const std::set<std::string>& forgotten);
  std::set<std::string> ExpectedIn(const Directory& directory) const;
  std::set<std::string> PossiblyLastCopies() const;
  void SetAside(Directory& directory, const std::string& name);
  void StrayGone(const Directory& directory, const std::string& path);

  host::Host host_;
  const KeptReplicas& kept_;
  const std::function<void(std::set<PartitionId>)> came_free_;
  // Folders of no replica, which are being removed; and replicas that wait for that.
  std::set<std::pair<const Directory*, std::string>> strays_;
  std::set<PartitionId> waiting_;
  // Directories whose strays are not known yet.
  std::set<const Directory*> unlisted_;
  Lifetime lifetime_;
};

}  // namespace weir::broker
