// SPDX-License-Identifier: Apache-2.0
// One shard's part of each data directory: it opens, joins and closes their journals, and gives up
// a directory that has failed. One strand.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "common/host/host.h"
#include "common/host/task.h"
#include "storage/broker/directories/directory.h"
#include "storage/shard/node_link.h"
#include "storage/shard/shard_config.h"

namespace weir::storage {

class ShardDirectories {
 public:
  struct Folder {
    std::string path;
    DirectoryId id;
    host::Disk* disk = nullptr;
    // As in broker::DirectoryShare.
    size_t owner = 0;
  };
  using Failed = std::function<void(broker::Directory&, const Error&)>;

  // `node` and `config` outlive it. `failed` hears of a directory before the node does.
  ShardDirectories(host::Host host, const NodeLink& node, const KeepingConfig& config,
                   Failed failed);

  // Opens the journals of the folders that this shard owns. In each, `files_max` files may be open.
  host::Task<void> Open(std::vector<Folder> folders, size_t files_max);
  void SetFilesMax(size_t files_max);
  // Reaches the journals of the others. `shards` are all of the node, and are open.
  host::Task<void> Join(std::vector<const ShardDirectories*> shards);
  // It does nothing for a directory that has been given up already.
  void Fail(const DirectoryId& id, const Error& error);
  // Closes the journals that other shards own, after this shard's logs.
  host::Task<void> Leave() { return CloseJournals(/*owned=*/false); }
  // Closes its own, after every shard has left them.
  host::Task<void> Close();
  // A disk may fail with the last sync of all, and the node must not record a clean stop then.
  void ReportFailures();

  const std::vector<std::unique_ptr<broker::Directory>>& all() const { return directories_; }
  std::vector<broker::Directory*> Working() const;

 private:
  host::Task<void> OpenJournals();
  host::Task<void> CloseJournals(bool owned);

  const host::Host host_;
  const NodeLink& node_;
  const KeepingConfig& config_;
  const Failed failed_;
  log::RecentRoom recent_;
  const std::shared_ptr<log::IndexBudget> index_budget_;
  std::vector<std::unique_ptr<broker::Directory>> directories_;
  std::set<DirectoryId> given_up_;
};

}  // namespace weir::storage
