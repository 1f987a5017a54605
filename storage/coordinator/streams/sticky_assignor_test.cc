// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/streams/sticky_assignor.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <random>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace weir::coordinator::streams {
namespace {

struct Candidate {
  std::string process;
  Tasks tasks;
  TaskOffsets stored;
};

void Reassign(const TaskCounts& counts, std::vector<Candidate>& members, int32_t standbys = 0) {
  std::vector<Assignee> assignees;
  for (const Candidate& each : members)
    assignees.push_back({each.process, each.tasks, each.stored});
  const std::vector<Tasks> targets = AssignTasks(counts, assignees, standbys);
  for (size_t i = 0; i < members.size(); ++i) members[i].tasks = targets[i];
}

std::set<TaskId> InRole(const Candidate& member, Role wanted) {
  std::set<TaskId> tasks;
  for (const auto& [task, role] : member.tasks) {
    if (role == wanted) tasks.insert(task);
  }
  return tasks;
}

TEST(StickyAssignor, SpreadsFewTasksOverProcessesBeforeThreads) {
  std::vector<Candidate> members = {{"a"}, {"a"}, {"b"}, {"b"}};
  Reassign({{"0", {2}}}, members);
  EXPECT_EQ(members[0].tasks.size() + members[1].tasks.size(), 1U);
  EXPECT_EQ(members[2].tasks.size() + members[3].tasks.size(), 1U);
}

TEST(StickyAssignor, ANewMemberTakesItsShareOfEachSubtopology) {
  const TaskCounts counts = {{"0", {2, true}}, {"1", {2, true}}};
  std::vector<Candidate> members = {{"a"}};
  Reassign(counts, members);
  members.push_back({"b"});
  Reassign(counts, members);
  EXPECT_EQ(InRole(members[1], Role::kActive), (std::set<TaskId>{{"0", 1}, {"1", 1}}));
}

TEST(StickyAssignor, ATaskFailsOverToItsStandby) {
  std::vector<Candidate> members = {{"a"}, {"b"}, {"c", {{{"0", 0}, Role::kStandby}}}};
  Reassign({{"0", {1, true}}}, members, 1);
  EXPECT_EQ(InRole(members[2], Role::kActive).size(), 1U);
}

TEST(StickyAssignor, ARestartedProcessGetsTheTasksWhoseStateItHas) {
  std::vector<Candidate> members = {
      {"a", {}, {{{"0", 0}, 5}}}, {"a"}, {"b", {}, {{{"0", 0}, 90}, {{"0", 1}, 90}}}, {"b"}};
  Reassign({{"0", {4, true}}}, members);
  EXPECT_EQ(InRole(members[2], Role::kActive), (std::set<TaskId>{{"0", 0}}));
  EXPECT_EQ(InRole(members[3], Role::kActive), (std::set<TaskId>{{"0", 1}}));
}

void ExpectCompleteAndEven(const TaskCounts& counts, const std::vector<Candidate>& members,
                           size_t standbys) {
  std::set<std::string> processes;
  std::set<std::pair<TaskId, std::string>> copies;
  std::multiset<TaskId> active;
  std::multiset<TaskId> standby;
  std::set<size_t> loads;
  for (const Candidate& member : members) {
    processes.insert(member.process);
    loads.insert(InRole(member, Role::kActive).size());
    for (const auto& [task, role] : member.tasks) {
      EXPECT_TRUE(copies.emplace(task, member.process).second);
      (role == Role::kActive ? active : standby).insert(task);
    }
  }
  EXPECT_LE(*loads.rbegin() - *loads.begin(), 1U);
  for (const auto& [id, tasks] : counts) {
    for (int32_t i = 0; i < tasks.count; ++i) {
      EXPECT_EQ(active.count({id, i}), 1U);
      EXPECT_EQ(standby.count({id, i}),
                tasks.is_stateful ? std::min(standbys, processes.size() - 1) : 0);
    }
  }
}

TEST(StickyAssignor, IsCompleteEvenAndStableForAnyMembers) {
  for (uint32_t seed = 1; seed <= 40; ++seed) {
    SCOPED_TRACE("seed " + std::to_string(seed));
    std::mt19937 random(seed);
    TaskCounts counts;
    for (const char* id : {"0", "1", "2"}) {
      counts[id] = {static_cast<int32_t>(random() % 9), random() % 2 == 0};
    }
    std::vector<Candidate> members;
    for (int step = 0; step < 12; ++step) {
      if (members.size() > 1 && random() % 3 == 0) {
        members.erase(members.begin() + static_cast<ptrdiff_t>(random() % members.size()));
      } else {
        members.push_back({std::to_string(random() % 4)});
      }
      Reassign(counts, members, static_cast<int32_t>(seed % 3));
      ExpectCompleteAndEven(counts, members, seed % 3);
      std::vector<Candidate> again = members;
      Reassign(counts, again, static_cast<int32_t>(seed % 3));
      for (size_t i = 0; i < members.size(); ++i) {
        EXPECT_EQ(InRole(again[i], Role::kActive), InRole(members[i], Role::kActive));
      }
    }
  }
}

}  // namespace
}  // namespace weir::coordinator::streams
