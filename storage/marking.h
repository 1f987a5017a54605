// SPDX-License-Identifier: Apache-2.0
// Gives a node's data folders another mark, again and again, by which older copies of them are
// known from then on. On the node's strand.
#pragma once

#include <functional>
#include <vector>

#include "common/host/deadline_timer.h"
#include "common/host/host.h"
#include "common/identity/folder_marks.h"
#include "storage/node_disks.h"
#include "storage/session/session.h"

namespace weir::storage {

class Marking {
 public:
  struct Hooks {
    // The folder's disk has failed.
    std::function<void(const DirectoryId&, const Error&)> give_up;
    std::function<void()> marked;
  };

  // All that is named outlives it; `marks` has read the folders.
  Marking(host::Host host, identity::FolderMarks& marks, const NodeDisks& disks,
          session::Session& session, Hooks hooks);

  // At once, unless one is being written or the image does not know this node; then each minute.
  void Mark();
  void End() { has_ended_ = true; }

  // As what the node was registered when they were written last.
  NodeEpoch epoch() const { return epoch_; }

 private:
  using Folders = std::vector<identity::FolderMarks::Folder>;

  void Marked(NodeEpoch epoch, const Folders& folders, const std::vector<Result<void>>& written);

  const host::Clock& clock_;
  identity::FolderMarks& marks_;
  const NodeDisks& disks_;
  session::Session& session_;
  const Hooks hooks_;
  NodeEpoch epoch_ = kNoNodeEpoch;
  bool is_marking_ = false;
  bool has_ended_ = false;
  host::DeadlineTimer timer_;
  Lifetime lifetime_;
};

}  // namespace weir::storage
