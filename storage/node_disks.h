// SPDX-License-Identifier: Apache-2.0
// What a node knows of its data folders: which of them work, and how much room they have. Whatever
// is new of them goes with the next heartbeat. Lives on the node's strand.
#pragma once

#include <map>
#include <utility>

#include "common/base/error.h"
#include "common/base/ids.h"
#include "common/identity/data_folders.h"
#include "common/metadata/node.h"
#include "proto/node/session.pb.h"
#include "storage/broker/directories/directory.h"
#include "storage/failover/disk_monitor.h"

namespace weir::storage {

class NodeDisks {
 public:
  // As they were found when the node started. Called once, before all else.
  void Opened(identity::DataFolders folders) { folders_ = std::move(folders); }
  const identity::DataFolders& folders() const { return folders_; }
  void JoinCluster(ClusterId cluster) { folders_.cluster = cluster; }

  // It works no more.
  void Fail(const DirectoryId& id, const Error& error);
  // Of those that could be opened, the ones that have failed since.
  const std::map<DirectoryId, Error>& failed() const { return failed_; }
  bool Works(const identity::OpenFolder& folder) const;
  bool has_any() const { return failed_.size() < folders_.open.size(); }
  // The controller counts on none that does not work; `self`: this node, as the image has it.
  bool FailuresAreKnownIn(const metadata::Node& self) const;

  void RoomChanged(const DirectoryId& id, const broker::RoomLeft& left);
  void Measured(const DirectoryId& id, const failover::DiskReading& reading);

  // A new session has heard of none of them.
  void SessionRenewed() { are_told_ = false; }
  void AddTo(node::v1::Heartbeat& heartbeat);

 private:
  identity::DataFolders folders_;
  std::map<DirectoryId, Error> failed_;
  // Of those that work.
  std::map<DirectoryId, broker::RoomLeft> room_;
  std::map<DirectoryId, failover::DiskReading> readings_;
  // The open session has heard of all that is here.
  bool are_told_ = false;
};

}  // namespace weir::storage
