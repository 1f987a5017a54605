// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/streams/churn_fixture.h"

#include <chrono>
#include <map>
#include <optional>
#include <random>
#include <set>
#include <utility>
#include <vector>

#include "storage/coordinator/group/groups.h"

namespace weir::coordinator::streams {
namespace {

using std::chrono::seconds;

const std::string kApplication = "app";
constexpr int32_t kStatefulTasks = 5;

// It starts a task as soon as it is told to, and stops one when it gets round to it.
struct Thread {
  group::Claim claim{.epoch = 0};
  std::string process;
  Tasks running;
  Tasks told;
  // Nothing: the coordinator may not have heard it.
  std::optional<Tasks> reported;
};

class Churn {
 public:
  explicit Churn(uint64_t seed) : random_(seed), threads_(6) {
    Grow("clicks", 3);
    Grow("orders", kStatefulTasks);
    Grow("log", kStatefulTasks);
    for (size_t i = 0; i < threads_.size(); ++i) {
      if (i % 2 == 0) threads_[i].claim.instance = "static-" + std::to_string(i);
      Restart(threads_[i]);
    }
    groups_.emplace(state_, Around());
  }

  std::string Run() {
    for (int step = 0; step < 400; ++step) {
      Disturb(threads_[Below(threads_.size())]);
      if (std::string fault = Overlap(); !fault.empty()) return fault;
    }
    // Longer than a session, so that crashed members expire.
    for (int round = 0; round < 30; ++round) {
      Pass(seconds(3));
      for (Thread& thread : threads_) {
        Beat(thread, /*loses_response=*/false);
        thread.running = thread.told;
        if (std::string fault = Overlap(); !fault.empty()) return fault;
      }
    }
    return Shortfall();
  }

 private:
  size_t Below(size_t bound) { return random_() % bound; }
  Surroundings Around() const { return {image_, config_, now_, {1'700'000'000'000}}; }

  void Grow(const std::string& name, int32_t partitions) {
    const TopicId id(Uuid::FromRandom(1, static_cast<uint64_t>(name.front())));
    image_.topic_ids.Set(name, id);
    const int32_t count = image_.PartitionCount(id) + partitions;
    for (int32_t i = 0; i < count; ++i) image_.partitions.Set({id, PartitionIndex(i)}, {});
    if (name != "log") task_count_ += static_cast<size_t>(partitions);
    ++image_.index;
  }

  void Disturb(Thread& thread) {
    const size_t choice = Below(100);
    if (choice < 55) return Beat(thread, /*loses_response=*/choice < 8);
    if (choice < 75) return void(thread.running = thread.told);
    if (choice < 85) return Pass(seconds(Below(12)));
    if (choice < 90) return void(groups_.emplace(state_, Around()));
    if (choice < 92) return Restart(thread);
    if (choice < 97) {
      group::Claim leaving = thread.claim;
      leaving.epoch = leaving.instance ? group::kAwayEpoch : -1;
      Restart(thread);
      return void(Send({.claim = leaving}));
    }
    if (choice < 98) return Grow("clicks", 1);
    standby_replicas_ = Below(3);
    image_.configs.Set(
        {metadata::ConfigScope::kGroup, kApplication, "streams.num.standby.replicas"},
        std::to_string(standby_replicas_));
    ++image_.index;
  }

  void Restart(Thread& thread) {
    thread = {.claim = {"member-" + std::to_string(++restarts_), thread.claim.instance, 0},
              .process = "process-" + std::to_string(Below(3))};
  }

  void Pass(Duration time) {
    now_ = now_ + time;
    while (groups_->NextDeadline() <= now_) {
      group::Turn turn(Around(), state_);
      groups_->Tick(turn);
      state_ = turn.state();
    }
  }

  Answer<group::Outcome> Send(const Heartbeat& heartbeat) {
    group::Turn turn(Around(), state_);
    groups_->Decide(turn, kApplication, 1, heartbeat);
    state_ = turn.state();
    return std::move(turn.TakeReplies().at(0).second);
  }

  void Beat(Thread& thread, bool loses_response) {
    Heartbeat heartbeat{.claim = thread.claim};
    if (thread.reported != thread.running) heartbeat.owned = thread.running;
    if (thread.claim.epoch == 0) {
      heartbeat.rebalance_timeout = seconds(20);
      heartbeat.process = thread.process;
      heartbeat.topology = {
          .subtopologies = {{"0", {.sources = {"clicks"}}},
                            {"1", {.sources = {"orders"}, .changelogs = {{"log", {}}}}}}};
    }
    const auto answer = Send(heartbeat);
    thread.reported.reset();
    if (loses_response) return;
    if (!answer) {
      thread.claim.epoch = 0;
      thread.running = thread.told = {};
      return;
    }
    const auto& reconciled = std::get<Reconciled>(*answer);
    thread.reported = thread.running;
    thread.claim.epoch = reconciled.epoch;
    if (reconciled.tasks) thread.told = *reconciled.tasks;
    for (const auto& [task, role] : thread.told) thread.running[task] = role;
  }

  // A thread that the coordinator has removed does not count: its commits are refused.
  std::string Overlap() const {
    std::set<TaskId> active;
    std::set<std::pair<TaskId, std::string>> copies;
    for (const Thread& thread : threads_) {
      if (!At(state_.streams, kApplication).members.Contains(thread.claim.member)) continue;
      for (const auto& [task, role] : thread.running) {
        const std::string name = task.subtopology + "_" + std::to_string(task.partition);
        if (role == Role::kActive && !active.insert(task).second) return name + " is active twice";
        if (!copies.emplace(task, thread.process).second) return name + " is twice in a process";
      }
    }
    return "";
  }

  std::string Shortfall() const {
    std::map<Role, size_t> counts;
    std::set<std::string> processes;
    for (const Thread& thread : threads_) {
      processes.insert(thread.process);
      for (const auto& [task, role] : thread.running) ++counts[role];
    }
    if (counts[Role::kActive] != task_count_) return "some task does not run";
    const size_t standbys = kStatefulTasks * std::min(standby_replicas_, processes.size() - 1);
    return counts[Role::kStandby] == standbys ? "" : "the number of standby tasks is wrong";
  }

  std::mt19937_64 random_;
  metadata::Image image_;
  const metadata::CoordinatorConfig config_ = metadata::CoordinatorConfigOf(image_);
  Instant now_;
  group::State state_;
  std::optional<group::Groups> groups_;
  std::vector<Thread> threads_;
  size_t task_count_ = 0;
  size_t standby_replicas_ = 0;
  int restarts_ = 0;
};

}  // namespace

std::string FaultInChurn(uint64_t seed) { return Churn(seed).Run(); }

}  // namespace weir::coordinator::streams
