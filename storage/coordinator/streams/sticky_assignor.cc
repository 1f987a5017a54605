// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/streams/sticky_assignor.h"

#include <algorithm>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <tuple>
#include <utility>

namespace weir::coordinator::streams {
namespace {

// Members and processes go by their indexes.
struct Placement {
  TaskId task;
  // The member whose active task it was.
  std::optional<size_t> owner;
  // All members that have its state, the most recent state first.
  std::vector<size_t> warm;
  // Those that have been given a copy.
  std::vector<size_t> processes;
};

// In the order of the partitions, so that a member that keeps only some of its tasks keeps some of
// each subtopology.
std::vector<Placement> PlacementsOf(const TaskCounts& counts, bool is_stateful,
                                    std::span<const Assignee> members) {
  std::map<TaskId, Placement> all;
  for (const auto& [subtopology, tasks] : counts) {
    if (tasks.is_stateful != is_stateful) continue;
    for (int32_t i = 0; i < tasks.count; ++i) all[{subtopology, i}].task = {subtopology, i};
  }
  std::vector<std::tuple<int64_t, size_t, Placement*>> copies;
  for (size_t member = 0; member < members.size(); ++member) {
    for (const auto& [task, role] : members[member].previous) {
      const auto found = all.find(task);
      if (found == all.end()) continue;
      if (role == Role::kActive) found->second.owner = member;
      copies.emplace_back(role == Role::kActive ? INT64_MAX : INT64_MAX - 1, member,
                          &found->second);
    }
    for (const auto& [task, offset] : members[member].stored) {
      const auto found = all.find(task);
      if (found != all.end()) copies.emplace_back(offset, member, &found->second);
    }
  }
  const auto by_recency = [](const auto& copy) { return std::pair(get<0>(copy), get<1>(copy)); };
  std::ranges::sort(copies, std::greater(), by_recency);
  for (const auto& [recency, member, placement] : copies) placement->warm.push_back(member);
  std::vector<Placement> placements;
  for (auto& [task, placement] : all) placements.push_back(std::move(placement));
  std::ranges::sort(placements, {}, [](const Placement& each) {
    return std::tie(each.task.partition, each.task.subtopology);
  });
  return placements;
}

class StickyAssignor {
 public:
  explicit StickyAssignor(std::span<const Assignee> members) : targets_(members.size()) {
    std::map<std::string_view, size_t> indexes;
    for (size_t member = 0; member < members.size(); ++member) {
      const size_t process = indexes.emplace(members[member].process, indexes.size()).first->second;
      threads_.resize(indexes.size());
      seats_.push_back({process, threads_[process].size()});
      threads_[process].push_back(member);
      by_load_.insert(LoadOf(member));
    }
  }

  void PlaceActive(std::vector<Placement>& placements) {
    RaiseQuota(placements.size());
    for (Placement& each : placements) {
      if (each.owner && IsUnderQuota(*each.owner)) Give(each, *each.owner, Role::kActive);
    }
    for (Placement& each : placements) {
      if (each.processes.empty()) GiveToWarm(each, Role::kActive);
    }
    // Taking turns within each subtopology spreads it over the members.
    std::ranges::sort(placements, {}, &Placement::task);
    for (Placement& each : placements) {
      if (each.processes.empty()) GiveToLeastLoaded(each, Role::kActive);
    }
  }

  void PlaceStandby(std::vector<Placement>& placements, size_t replicas) {
    const size_t copies = std::min(replicas + 1, threads_.size());
    RaiseQuota(placements.size() * (copies - 1));
    for (Placement& each : placements) {
      while (each.processes.size() < copies && GiveToWarm(each, Role::kStandby)) continue;
    }
    for (Placement& each : placements) {
      while (each.processes.size() < copies) GiveToLeastLoaded(each, Role::kStandby);
    }
  }

  std::vector<Tasks> TakeTargets() { return std::move(targets_); }

 private:
  struct Seat {
    size_t process = 0;
    size_t thread = 0;
  };
  // Among equally loaded members, every process's first thread comes before any second one.
  using Load = std::tuple<size_t, size_t, size_t>;

  Load LoadOf(size_t member) const {
    return {targets_[member].size(), seats_[member].thread, member};
  }

  void RaiseQuota(size_t more_tasks) {
    task_count_ += more_tasks;
    quota_ = task_count_ / targets_.size();
    const auto is_above = [this](const Tasks& target) { return target.size() > quota_; };
    spare_ = static_cast<ptrdiff_t>(task_count_ % targets_.size()) -
             std::ranges::count_if(targets_, is_above);
  }

  bool IsUnderQuota(size_t member) const {
    return targets_[member].size() < quota_ + (spare_ > 0 ? 1 : 0);
  }

  bool HasCopy(const Placement& placement, size_t member) const {
    return std::ranges::count(placement.processes, seats_[member].process) > 0;
  }

  void Give(Placement& placement, size_t member, Role role) {
    by_load_.erase(LoadOf(member));
    if (targets_[member].size() == quota_) --spare_;
    targets_[member].emplace(placement.task, role);
    placement.processes.push_back(seats_[member].process);
    by_load_.insert(LoadOf(member));
  }

  // Any thread of a process can open the state that another one has left.
  bool GiveToWarm(Placement& placement, Role role) {
    for (const size_t warm : placement.warm) {
      if (HasCopy(placement, warm)) continue;
      const auto load = [this](size_t member) { return LoadOf(member); };
      const size_t member =
          IsUnderQuota(warm) ? warm : std::ranges::min(threads_[seats_[warm].process], {}, load);
      if (!IsUnderQuota(member)) continue;
      Give(placement, member, role);
      return true;
    }
    return false;
  }

  // Some process has no copy yet.
  void GiveToLeastLoaded(Placement& placement, Role role) {
    const auto is_eligible = [&](const Load& load) { return !HasCopy(placement, get<2>(load)); };
    Give(placement, get<2>(*std::ranges::find_if(by_load_, is_eligible)), role);
  }

  std::vector<Tasks> targets_;
  std::vector<Seat> seats_;
  // The members of each process.
  std::vector<std::vector<size_t>> threads_;
  std::set<Load> by_load_;
  size_t task_count_ = 0;
  // Each member is due so many tasks, and `spare_` more members may have one more.
  size_t quota_ = 0;
  ptrdiff_t spare_ = 0;
};

}  // namespace

std::vector<Tasks> AssignTasks(const TaskCounts& counts, std::span<const Assignee> members,
                               int32_t standby_replicas) {
  if (members.empty()) return {};
  std::vector<Placement> stateful = PlacementsOf(counts, /*is_stateful=*/true, members);
  std::vector<Placement> stateless = PlacementsOf(counts, /*is_stateful=*/false, members);
  StickyAssignor assignor(members);
  assignor.PlaceActive(stateful);
  assignor.PlaceActive(stateless);
  assignor.PlaceStandby(stateful, static_cast<size_t>(std::max(standby_replicas, 0)));
  return assignor.TakeTargets();
}

}  // namespace weir::coordinator::streams
