// SPDX-License-Identifier: Apache-2.0
#include "storage/marking.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace weir::storage {
namespace {

// A copy of a data folder that is taken between two marks cannot be told from what a crash leaves.
constexpr Duration kMarkedEvery = std::chrono::minutes(1);

}  // namespace

Marking::Marking(host::Host host, identity::FolderMarks& marks, const NodeDisks& disks,
                 session::Session& session, Hooks hooks)
    : clock_(host.clock),
      marks_(marks),
      disks_(disks),
      session_(session),
      hooks_(std::move(hooks)),
      timer_(host.strand, [this] { Mark(); }) {}

void Marking::Mark() {
  const metadata::Node* self = session_.image().nodes.Find(session_.config().node);
  if (has_ended_ || is_marking_ || !self) return;
  is_marking_ = true;
  Folders folders;
  for (const identity::OpenFolder& folder : disks_.folders().open) {
    if (disks_.Works(folder)) folders.push_back({folder.identity.directory, folder.disk});
  }
  // Higher than that of what an older copy has taken the place of, which may come back as well.
  const LogIndex above = std::max(session_.image().index, self->mark);
  host::Spawn<std::vector<Result<void>>>(
      marks_.Write(folders, above),
      lifetime_.Bind([this, folders, epoch = session_.epoch()](std::vector<Result<void>> written) {
        Marked(epoch, folders, written);
      }));
}

void Marking::Marked(NodeEpoch epoch, const Folders& folders,
                     const std::vector<Result<void>>& written) {
  is_marking_ = false;
  for (size_t i = 0; i < written.size(); ++i) {
    if (written[i]) continue;
    const Error error = written[i].error().While("marking the data folder");
    if (error.kind == Error::Kind::kIo || error.kind == Error::Kind::kReadOnly) {
      hooks_.give_up(folders[i].id, error);
    } else {
      // A full disk is read all the same, and shows the mark that it had.
      LOG(WARNING) << error << "; until that goes well, a copy of it may be taken for the original";
    }
  }
  epoch_ = epoch;
  timer_.Set(clock_.Now() + kMarkedEvery);
  session_.SetMark(marks_.lowest());
  hooks_.marked();
}

}  // namespace weir::storage
