// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/share/simple_assignor.h"

#include <glog/logging.h>

#include <algorithm>
#include <tuple>
#include <utility>

namespace weir::coordinator::share {
namespace {

// Positions in the list of subscribers.
using MemberIndexes = std::vector<size_t>;

// Assigns the partitions of the topics that one set of members subscribes to.
class Cohort {
 public:
  Cohort(const std::vector<PartitionId>& partitions, const MemberIndexes& members,
         std::vector<Subscriber>& subscribers)
      : members_(members), subscribers_(subscribers) {
    const size_t sharing = (members.size() + partitions.size() - 1) / partitions.size();
    for (const PartitionId& partition : partitions) vacancies_[partition] = sharing;
    quota_ = sharing * partitions.size() / members.size();
    extras_ = sharing * partitions.size() % members.size();
  }

  void Assign(const std::vector<Partitions>& previous) {
    for (const size_t member : members_) {
      const size_t kept = Keep(member, previous[member]);
      by_load_.emplace(kept, subscribers_[member].target.size(), member);
    }
    for (const auto& [partition, vacant] : vacancies_) {
      for (size_t i = 0; i < vacant; ++i) GiveToLeastLoaded(partition);
    }
  }

 private:
  // A member's partitions in this cohort, its partitions in all cohorts, and the member.
  using Load = std::tuple<size_t, size_t, size_t>;

  size_t Keep(size_t member, const Partitions& previous) {
    const size_t most = quota_ + (extras_ > 0 ? 1 : 0);
    size_t kept = 0;
    for (const PartitionId& partition : previous) {
      if (kept == most) break;
      const auto vacant = vacancies_.find(partition);
      if (vacant == vacancies_.end() || vacant->second == 0) continue;
      --vacant->second;
      subscribers_[member].target.insert(partition);
      ++kept;
    }
    if (kept > quota_) --extras_;
    return kept;
  }

  void GiveToLeastLoaded(const PartitionId& partition) {
    const auto least = std::ranges::find_if(by_load_, [&](const Load& load) {
      return !subscribers_[std::get<2>(load)].target.contains(partition);
    });
    CHECK(least != by_load_.end()) << "a partition has more vacancies than there are members";
    const auto [here, total, member] = *least;
    by_load_.erase(least);
    by_load_.emplace(here + 1, total + 1, member);
    subscribers_[member].target.insert(partition);
  }

  const MemberIndexes& members_;
  std::vector<Subscriber>& subscribers_;
  // How many more members each partition needs.
  std::map<PartitionId, size_t> vacancies_;
  // Each member gets `quota_` partitions, and `extras_` members get one more.
  size_t quota_ = 0;
  size_t extras_ = 0;
  std::set<Load> by_load_;
};

}  // namespace

void AssignSimply(const PartitionCounts& counts, std::vector<Subscriber>& subscribers) {
  std::vector<Partitions> previous;
  std::map<TopicId, MemberIndexes> members_by_topic;
  for (Subscriber& each : subscribers) {
    for (const TopicId& topic : each.topics) members_by_topic[topic].push_back(previous.size());
    previous.push_back(std::exchange(each.target, {}));
  }
  std::map<MemberIndexes, std::vector<PartitionId>> cohorts;
  for (const auto& [topic, members] : members_by_topic) {
    std::vector<PartitionId>& partitions = cohorts[members];
    for (int32_t i = 0; i < counts.at(topic); ++i) partitions.push_back({topic, PartitionIndex(i)});
  }
  for (const auto& [members, partitions] : cohorts) {
    if (!partitions.empty()) Cohort(partitions, members, subscribers).Assign(previous);
  }
}

}  // namespace weir::coordinator::share
