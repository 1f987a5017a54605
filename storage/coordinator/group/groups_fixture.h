// SPDX-License-Identifier: Apache-2.0
// Members of both protocols, as the tests of this folder play them.
#pragma once

#include <chrono>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/coordinator/core/core_fixture.h"
#include "storage/coordinator/group/consumer_protocol.h"
#include "storage/coordinator/group/groups.h"

namespace weir::coordinator::group {

using std::chrono::seconds;

class GroupsTest : public CoreTest<Groups, Apply> {
 protected:
  GroupsTest() { config_.initial_delay = {}; }

  // Whatever a test did: the last record of each key says as much of its groups as all of them.
  void TearDown() override {
    std::vector<Record> last;
    for (const auto& [header, batch] : log_) {
      ForEachRecord(header, batch, [&](std::string_view key, auto value) {
        std::erase_if(last, [&](const Record& each) { return each.key == key; });
        if (value) last.push_back({std::string(key), std::string(*value)});
      });
    }
    State compacted;
    for (const Record& each : last) ApplyRecord(compacted, each.key, each.value);
    EXPECT_TRUE(compacted.classic == state_.classic);
    EXPECT_TRUE(compacted.consumers == state_.consumers);
    EXPECT_TRUE(compacted.shares == state_.shares);
    EXPECT_TRUE(compacted.streams == state_.streams);
  }

  static Join JoinOf(MemberId id = {}, std::optional<std::string> instance = {},
                     const std::string& topic = "orders") {
    return {.id = std::move(id),
            .protocol_type = kConsumerType,
            .member = {.instance = std::move(instance),
                       .rebalance_timeout = seconds(20),
                       .session_timeout = seconds(10),
                       .protocols = {{"range", WriteSubscription({topic})}}},
            .can_be_named_first = false};
  }
  static Claim As(const Joined& joined) { return {joined.member, {}, joined.generation}; }
  static std::string AllOrders() {
    return WriteAssignment({{"orders", 0}, {"orders", 1}, {"orders", 2}, {"orders", 3}});
  }
  // A stable classic group of one.
  Claim Found(std::optional<std::string> instance = {}) {
    const Claim claim = As(Ask(JoinOf({}, std::move(instance))));
    Ask(Sync{.claim = claim, .assignments = {{claim.member, AllOrders()}}});
    return claim;
  }

  static ConsumerHeartbeat Arrival(MemberId id, std::optional<std::string> instance = {}) {
    return {.claim = {std::move(id), std::move(instance), 0},
            .rebalance_timeout = seconds(20),
            .topics = std::set<std::string>{"orders"},
            .owned = Partitions()};
  }
  static ConsumerHeartbeat Beat(const Reconciled& last) {
    return {.claim = {last.member, {}, last.epoch}, .owned = last.assignment};
  }

  static Commit CommitOf(Claim claim, int64_t offset, int32_t partition = 0) {
    return {std::move(claim), {{{"orders", partition}, {Offset(offset)}}}};
  }
  FetchedOffset Fetched(bool wants_stable = false) {
    return Ask(FetchOffsets{{}, std::vector<TopicPartition>{{"orders", 0}}, wants_stable}).at(0);
  }
  int64_t Stored() { return Fetched().committed.offset.value(); }
  std::string StateNow() { return Ask(Describe{}).state; }
};

}  // namespace weir::coordinator::group
