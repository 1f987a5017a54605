// SPDX-License-Identifier: Apache-2.0
#include "cli/dev/processes/dev_ports.h"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>

#include "cli/dev/processes/dev_process.h"

namespace weir::cli {
namespace {

std::string At(int port) { return "127.0.0.1:" + std::to_string(port); }

// The first of two ports in a row that nobody has, and that no cluster is given.
int FreePair() {
  int first = 19000;
  while (IsTaken(At(first)) || IsTaken(At(first + 1))) first += 2;
  return first;
}

// Somebody else, at a port.
class Stranger {
 public:
  explicit Stranger(int port) : fd_(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    sockaddr_in at{};
    at.sin_family = AF_INET;
    at.sin_port = htons(static_cast<uint16_t>(port));
    at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    EXPECT_EQ(bind(fd_, reinterpret_cast<const sockaddr*>(&at), sizeof at), 0);
    EXPECT_EQ(listen(fd_, 1), 0);
  }
  ~Stranger() { close(fd_); }

 private:
  const int fd_;
};

DevPlan Plan() {
  return {.controllers = 1,
          .nodes = 2,
          .folder = "/w",
          .controller_binary = "/bin/c",
          .storage_binary = "/bin/s"};
}

TEST(DevPorts, OpenEachNodeToKafkasClients) {
  auto found = PlanAtFreePorts(Plan(), {});
  ASSERT_TRUE(found) << found.error();
  EXPECT_EQ(found->KafkaEndpoints().size(), 2u);
  EXPECT_EQ(found->processes[0].kafka(), "");

  const int port = FreePair();
  auto asked = PlanAtFreePorts(Plan(), {.kafka = port, .place = {}});
  ASSERT_TRUE(asked) << asked.error();
  EXPECT_EQ(asked->KafkaEndpoints(), (std::vector<std::string>{At(port), At(port + 1)}));
}

TEST(DevPorts, RefuseAnAskedOneThatIsTaken) {
  const int port = FreePair();
  const Stranger stranger(port + 1);
  auto refused = PlanAtFreePorts(Plan(), {.kafka = port, .place = {}});
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().message, At(port + 1) + " is in use: choose another --kafka-port");
}

TEST(DevPorts, StayUnlessOthersAreAskedFor) {
  DevState state = *PlanAtFreePorts(Plan(), {});
  const DevState before = state;
  ASSERT_TRUE(RenewPorts({}, state));
  EXPECT_EQ(state, before);

  const int port = FreePair();
  ASSERT_TRUE(RenewPorts({.kafka = port, .place = {}}, state));
  EXPECT_EQ(state.KafkaEndpoints(), (std::vector<std::string>{At(port), At(port + 1)}));
  EXPECT_EQ(state.Endpoints(false), before.Endpoints(false));
}

TEST(DevPorts, OpenNodesOfAnOlderFolderToo) {
  DevState state = *PlanAtFreePorts(Plan(), {});
  const DevState before = state;
  for (DevProcess& process : state.processes) process.SetKafka("");
  ASSERT_TRUE(RenewPorts({}, state));
  EXPECT_EQ(state.KafkaEndpoints().size(), 2u);
  EXPECT_EQ(state.Endpoints(false), before.Endpoints(false));
}

TEST(DevPorts, ServeHttpAtEachProcess) {
  DevState state = *PlanAtFreePorts(Plan(), {});
  ASSERT_TRUE(RenewWebPorts({}, state));
  EXPECT_NE(state.processes[0].http(), "");
  EXPECT_NE(state.processes[1].http(), state.processes[2].http());
  EXPECT_EQ(std::ranges::count(state.processes[1].Listens(), state.processes[1].http()), 1);
}

TEST(DevPorts, GiveEachNodeAConsoleAndKeepIt) {
  DevState state = *PlanAtFreePorts(Plan(), {});
  ASSERT_TRUE(RenewWebPorts({}, state));
  EXPECT_EQ(state.ConsoleUrl(state.processes[0]), "");
  EXPECT_TRUE(state.processes[1].console().starts_with("127.0.0.1:"));
  EXPECT_TRUE(state.processes[2].console().starts_with("127.0.0.1:"));
  EXPECT_NE(state.processes[1].console(), state.processes[2].console());
  EXPECT_EQ(state.ConsoleUrl(), "http://" + state.processes[1].console() + "/");

  state.is_secure = true;
  const DevState before = state;
  ASSERT_TRUE(RenewPorts({}, state));
  ASSERT_TRUE(RenewWebPorts({}, state));
  EXPECT_EQ(state, before);
  EXPECT_EQ(state.ConsoleUrl(), "https://" + state.processes[1].console() + "/");
}

TEST(DevPorts, MoveTheConsoleToTheRequestedOnes) {
  DevState state = *PlanAtFreePorts(Plan(), {});
  ASSERT_TRUE(RenewWebPorts({}, state));
  const auto kafka = state.KafkaEndpoints();
  const int port = FreePair();
  const PortsAsked asked{.kafka = {}, .place = {}, .console = port};
  ASSERT_TRUE(RenewPorts(asked, state));
  ASSERT_TRUE(RenewWebPorts(asked, state));
  EXPECT_EQ(state.processes[1].console(), At(port));
  EXPECT_EQ(state.processes[2].console(), At(port + 1));
  EXPECT_EQ(state.KafkaEndpoints(), kafka);

  const Stranger stranger(port);
  EXPECT_EQ(TakenFrom(state), std::vector<std::string>{At(port)});
}

TEST(DevPorts, RefuseAConsolePortThatIsAlsoAKafkaPort) {
  const int port = FreePair();
  const PortsAsked asked{.kafka = port, .place = {}, .console = port + 1};
  DevState state = *PlanAtFreePorts(Plan(), asked);
  const auto refused = RenewWebPorts(asked, state);
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().message, At(port + 1) + " is in use: choose another --console-port");
}

TEST(DevPorts, ServeTheSchemaRegistryAtEachNode) {
  DevState state = *PlanAtFreePorts(Plan(), {});
  ASSERT_TRUE(RenewWebPorts({}, state));
  EXPECT_EQ(state.SchemaRegistryUrl(), "http://" + state.processes[1].schema_registry());
  EXPECT_NE(state.processes[1].schema_registry(), state.processes[2].schema_registry());

  const int port = FreePair();
  const PortsAsked asked{.kafka = {}, .place = {}, .schema_registry = port};
  ASSERT_TRUE(RenewPorts(asked, state));
  ASSERT_TRUE(RenewWebPorts(asked, state));
  EXPECT_EQ(state.processes[2].schema_registry(), At(port + 1));
}

TEST(DevPorts, AreLeftToWhoHasTakenThem) {
  DevState state = *PlanAtFreePorts(Plan(), {});
  const std::string kafka = state.processes[1].kafka();
  const Stranger stranger(std::stoi(kafka.substr(kafka.rfind(':') + 1)));
  EXPECT_EQ(TakenFrom(state), std::vector<std::string>{kafka});
  ASSERT_TRUE(RenewPorts({}, state));
  EXPECT_TRUE(TakenFrom(state).empty());
}

}  // namespace
}  // namespace weir::cli
