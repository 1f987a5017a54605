// SPDX-License-Identifier: Apache-2.0
#include "cli/dev/processes/dev_state.h"

#include <gtest/gtest.h>

#include <cstring>
#include <utility>

#include "cli/dev/processes/dev_plan.h"

namespace weir::cli {
namespace {

DevState Planned() {
  return PlanProcesses({.controllers = 1,
                        .nodes = 2,
                        .folder = "/w",
                        .controller_binary = "/bin/c",
                        .storage_binary = "/bin/s"},
                       {1001, 1002, 1003, 1004, 1005});
}

TEST(DevPlan, GivesEveryProcessItsPortsAndItsFolder) {
  DevState state = Planned();
  ASSERT_EQ(state.processes.size(), 3u);
  EXPECT_EQ(state.processes[0].command,
            (std::vector<std::string>{"/bin/c", "--id=1", "--listen=127.0.0.1:1001",
                                      "--advertise=127.0.0.1:1001", "--data=controller-1"}));
  EXPECT_EQ(state.processes[2].command,
            (std::vector<std::string>{"/bin/s", "--id=2", "--client_listen=127.0.0.1:1004",
                                      "--internal_listen=127.0.0.1:1005", "--data=node-2",
                                      "--controllers=127.0.0.1:1001"}));
  EXPECT_EQ(state.Endpoints(false), (std::vector<std::string>{"127.0.0.1:1002", "127.0.0.1:1004"}));
}

TEST(DevState, ComesBackFromItsText) {
  DevState state = Planned();
  state.processes[1].pid = 42;
  state.processes[1].start_ticks = 123456789012;
  auto parsed = ParseDevState(ToText(state), "/w");
  ASSERT_TRUE(parsed) << parsed.error();
  EXPECT_EQ(*parsed, state);
}

TEST(DevState, SaysNothingOfWhereItLies) {
  DevState state = Planned();
  EXPECT_FALSE(ToText(state).contains("/w"));
  auto copied = ParseDevState(ToText(state), "/copy");
  ASSERT_TRUE(copied) << copied.error();
  EXPECT_EQ(copied->processes[0].log_path(), "/copy/logs/controller-1.log");
}

TEST(DevState, OfAnOlderVersionOpensWhatLiesBesideIt) {
  DevState state = Planned();
  std::string text = ToText(state);
  for (const auto& [now, then] :
       {std::pair{"--data=", "--data=/old/a b/"}, std::pair{"\"logs/", "\"/old/a b/logs/"}}) {
    for (size_t at = 0; (at = text.find(now, at)) != std::string::npos; at += strlen(then)) {
      text.replace(at, strlen(now), then);
    }
  }
  ASSERT_TRUE(text.contains("/old/a b/logs/node-1.log"));
  auto parsed = ParseDevState(text, "/w");
  ASSERT_TRUE(parsed) << parsed.error();
  EXPECT_EQ(*parsed, state);
}

TEST(DevState, MovesToOtherPortsWithAllWhoNameThem) {
  DevState state = Planned();
  EXPECT_EQ(state.processes[2].Listens(),
            (std::vector<std::string>{"127.0.0.1:1004", "127.0.0.1:1005"}));
  state.Readdress({{"127.0.0.1:1004", "127.0.0.1:7"}});
  EXPECT_FALSE(state.has_moved_controllers());
  state.Readdress({{"127.0.0.1:1001", "127.0.0.1:8"}, {"127.0.0.1:1005", "127.0.0.1:9"}});
  EXPECT_EQ(state.processes[2].command,
            (std::vector<std::string>{"/bin/s", "--id=2", "--client_listen=127.0.0.1:7",
                                      "--internal_listen=127.0.0.1:9", "--data=node-2",
                                      "--controllers=127.0.0.1:8"}));
  EXPECT_EQ(state.processes[0].command.back(), "--moved=127.0.0.1:1001=127.0.0.1:8");
  EXPECT_EQ(state.Endpoints(false), (std::vector<std::string>{"127.0.0.1:1002", "127.0.0.1:7"}));

  // Before they have written it down.
  state.Readdress({{"127.0.0.1:8", "127.0.0.1:10"}});
  EXPECT_EQ(state.processes[0].command,
            (std::vector<std::string>{"/bin/c", "--id=1", "--listen=127.0.0.1:10",
                                      "--advertise=127.0.0.1:10", "--data=controller-1",
                                      "--moved=127.0.0.1:1001=127.0.0.1:10"}));
  state.ForgetMoves();
  EXPECT_FALSE(state.has_moved_controllers());
  EXPECT_EQ(state.processes[0].command.size(), 5u);
}

TEST(DevState, KnowsWhereKafkasClientsFindItsNodes) {
  DevState state = Planned();
  EXPECT_TRUE(state.KafkaEndpoints().empty());
  state.processes[1].SetKafka("127.0.0.1:1006");
  state.processes[2].SetKafka("127.0.0.1:1007");
  state.Readdress({{"127.0.0.1:1007", "127.0.0.1:7"}});
  EXPECT_EQ(state.KafkaEndpoints(), (std::vector<std::string>{"127.0.0.1:1006", "127.0.0.1:7"}));
  EXPECT_EQ(state.processes[2].Listens().back(), "127.0.0.1:7");
  auto parsed = ParseDevState(ToText(state), "/w");
  ASSERT_TRUE(parsed) << parsed.error();
  EXPECT_EQ(*parsed, state);
  state.processes[2].SetKafka("");
  EXPECT_EQ(state.processes[2].kafka(), "");
}

TEST(DevState, RefusesWhatIsNoStateFile) {
  EXPECT_FALSE(ParseDevState("", "/w"));
  EXPECT_FALSE(ParseDevState("[]", "/w"));
  EXPECT_FALSE(ParseDevState("{\"processes\": 3}", "/w"));
  EXPECT_FALSE(ParseDevState("{\"processes\": [{\"name\": \"node-1\"}]}", "/w"));
  EXPECT_FALSE(ParseDevState("{\"processes\": [null]}", "/w"));
}

TEST(DevState, RefusesANameThatLeavesTheFolder) {
  DevState state = Planned();
  state.processes[0].name = "../a";
  EXPECT_FALSE(ParseDevState(ToText(state), "/w"));
}

TEST(DevState, ReadsAStartTimeBehindAnyCommandName) {
  std::string stat = "42 (a) b ) S 1 42 42 0 -1 4194560 1 2 3 4 5 6 7 8 20 0 1 0 987654 100 5";
  EXPECT_EQ(StartTicksOf(stat), 987654u);
  EXPECT_EQ(StartTicksOf(""), 0u);
  EXPECT_EQ(StartTicksOf("42 (x) S 1"), 0u);
}

}  // namespace
}  // namespace weir::cli
