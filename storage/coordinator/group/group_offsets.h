// SPDX-License-Identifier: Apache-2.0
// The offsets of one group during one turn, for whoever was found to have a right to them. Pure.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "storage/coordinator/group/commands.h"

namespace weir::coordinator::group {

class GroupOffsets {
 public:
  // Both outlive it.
  GroupOffsets(Turn& turn, const std::string& group) : turn_(turn), group_(group) {}

  Verdicts Write(const Commit& commit);
  Verdicts Copy(const MirroredOffsets& copy);
  // Stores a subscription to those of `topics` in which the group has no offset. If one of them is
  // new, the group has moved on, and its other subscriptions are deleted.
  void Subscribe(const std::set<std::string>& topics);
  std::vector<FetchedOffset> Read(const FetchOffsets& fetch);
  Verdicts Erase(const DeleteOffsets& erase, const std::set<std::string>& subscribed);
  void EraseAll();
  // Those of topics that are gone, and those that nobody has used for their retention time.
  // Those that a mirror wrote are renewed instead, for as long as their topic is read-only.
  void Expire(const std::set<std::string>& subscribed, WallTime group_changed_at);

  bool empty() { return committed().empty() && Pending().empty(); }

 private:
  // Returns whether any was new.
  bool RememberSubscriptions(const std::set<std::string>& topics);
  const Offsets& committed() { return At(turn_.state().offsets, group_); }
  std::set<TopicPartition> Pending();
  std::set<TopicPartition> All();
  bool IsOfLivingTopic(const TopicPartition& partition, const Committed& offset) const;
  bool HasOffsetIn(const std::string& topic);
  bool IsDueForRenewal(const Committed& offset) const;

  Turn& turn_;
  const std::string& group_;
};

}  // namespace weir::coordinator::group
