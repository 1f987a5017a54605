// SPDX-License-Identifier: Apache-2.0
// The entry that one change of a mirror writes. It is made of steps, such as all that happens to
// one topic, and takes each step whole or not at all. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include <set>
#include "common/metadata/mirror.h"
#include "controller/decide/draft.h"
#include "controller/features/mirroring/core/commands.h"

namespace weir::decide {

class MirrorDraft {
 public:
  MirrorDraft(const metadata::Image& tip, std::string mirror, WallTime now)
      : image_(tip), name_(std::move(mirror)), now_(now) {}

  const metadata::Image& image() const { return image_; }
  // The reference is valid until the next step.
  const metadata::Mirror& mirror() const { return *image_.mirrors.Find(name_); }
  WallTime now() const { return now_; }
  bool empty() const { return entry_.records_size() == 0; }
  // A finished mirror still takes topics and ACLs while its last promotion waits.
  bool has_ended() const;
  // Null unless the topic belongs to this mirror.
  const metadata::MirroredTopic* OwnTopic(const TopicId& id) const;
  // The names of a mirror's topics that no longer follow the source.
  std::set<std::string> PromotedTopicsOf(const std::string& mirror) const;

  // Runs `Answer<void> step(Draft&)`, unless the entry is full. A step that is refused leaves
  // nothing behind. One that does not fit any more makes the entry full.
  template <class Step>
  Answer<void> AddStep(Step step) {
    if (is_full_) return {};
    Draft draft(image_);
    RETURN_IF_ERROR(step(draft));
    return Merge(std::move(draft));
  }
  // The first step of an entry. It writes nothing if the mirror is like this already.
  void SetMirror(const metadata::Mirror& mirror);

  // The rest is left to the next entry.
  void MarkFull() { is_full_ = true; }
  bool is_full() const { return is_full_; }

  void Omit(const std::string& topic, const std::string& message);

  // For a change that the controller repeats until it is complete.
  Decision Finish() &&;
  // For a change that reports its omissions, and that the node repeats.
  Decision FinishSync() &&;

 private:
  Answer<void> Merge(Draft step);
  Decision FinishWith(Outcome outcome);

  metadata::Image image_;
  const std::string name_;
  const WallTime now_;
  metadata::v1::Entry entry_;
  size_t bytes_ = 0;
  int32_t partitions_ = 0;
  bool is_full_ = false;
  std::vector<MirrorSynced::Omission> omissions_;
};

// The defaults if nothing has happened to it.
metadata::MirroredPartition MirroredPartitionOf(const metadata::Image& image,
                                                const PartitionId& id);
// Both write nothing if it is like this already.
void SetMirrored(Draft& draft, const TopicId& id, const metadata::MirroredTopic& topic);
void SetMirrored(Draft& draft, const PartitionId& id, const metadata::MirroredPartition& partition);

}  // namespace weir::decide
