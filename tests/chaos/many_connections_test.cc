// SPDX-License-Identifier: Apache-2.0
// A real node to which more of Kafka's clients come than one expects, and more than it can take.
#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <poll.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <functional>
#include <iterator>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "tests/chaos/child.h"
#include "tests/chaos/small_cluster.h"

namespace weir::chaos {
namespace {

using std::chrono::milliseconds;
using std::chrono::seconds;
using std::string_literals::operator""s;

// A client that asks which versions there are.
class Client {
 public:
  explicit Client(int port) : fd_(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
    sockaddr_in at{};
    at.sin_family = AF_INET;
    at.sin_port = htons(static_cast<uint16_t>(port));
    at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    is_connected_ = fd_ >= 0 && connect(fd_, reinterpret_cast<sockaddr*>(&at), sizeof at) == 0;
  }
  ~Client() { close(fd_); }
  Client(Client&& other) noexcept
      : fd_(std::exchange(other.fd_, -1)), is_connected_(other.is_connected_) {}
  Client& operator=(Client&& other) noexcept {
    std::swap(fd_, other.fd_);
    std::swap(is_connected_, other.is_connected_);
    return *this;
  }

  bool is_connected() const { return is_connected_; }

  void Ask() {
    // Length, API 18, version 0, correlation 1, no client id.
    const std::string request = "\0\0\0\x0a\0\x12\0\0\0\0\0\x01\xff\xff"s;
    EXPECT_EQ(write(fd_, request.data(), request.size()), static_cast<ssize_t>(request.size()));
  }
  bool IsAnswered(milliseconds within) {
    pollfd wait{.fd = fd_, .events = POLLIN, .revents = 0};
    char answer[4096];
    return poll(&wait, 1, static_cast<int>(within.count())) == 1 &&
           read(fd_, answer, sizeof answer) > 0;
  }

 private:
  int fd_;
  bool is_connected_ = false;
};

class ManyConnections : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(cluster_.node->Says("clients at"));
    cluster_.Found();
    rlimit limit{};
    ASSERT_EQ(getrlimit(RLIMIT_NOFILE, &limit), 0);
    limit.rlim_cur = limit.rlim_max;
    ASSERT_EQ(setrlimit(RLIMIT_NOFILE, &limit), 0);
    most_ = limit.rlim_max >= 18'000 ? 10'000 : static_cast<int>(limit.rlim_max / 3);
  }

  // As Linux lists them.
  int Descriptors() const {
    const std::filesystem::directory_iterator open("/proc/" + std::to_string(cluster_.node->pid()) +
                                                   "/fd");
    return static_cast<int>(std::distance(begin(open), end(open)));
  }
  bool DescriptorsFallTo(int count) const {
    for (int tries = 0; tries < 200; ++tries) {
      if (Descriptors() <= count) return true;
      usleep(50'000);
    }
    return false;
  }

  const int port_ = FreePort();
  SmallCluster cluster_{"", {"--kafka_listen=" + At(port_)}};
  // As many as this machine lets a node take, and no more than ten thousand.
  int most_ = 0;
};

TEST_F(ManyConnections, AreServedAtOnceAndLeaveNothingBehind) {
  const int before = Descriptors();
  std::vector<Client> clients;
  for (int i = 0; i < most_; ++i) {
    clients.emplace_back(port_);
    ASSERT_TRUE(clients.back().is_connected()) << i;
  }
  for (Client& client : clients) client.Ask();
  for (size_t i = 0; i < clients.size(); ++i) {
    ASSERT_TRUE(clients[i].IsAnswered(seconds(20))) << "client " << i;
  }
  EXPECT_EQ(cluster_.Weir({"produce", "orders"}, "still here\n").code, 0);
  clients.clear();
  EXPECT_TRUE(DescriptorsFallTo(before + 10)) << Descriptors() << ", and it were " << before;
}

TEST_F(ManyConnections, LeaveDescriptorsToLogsAndPeers) {
  std::vector<std::string> limited = {"/bin/sh", "-c", "ulimit -n 400 && exec \"$0\" \"$@\""};
  limited.insert(limited.end(), cluster_.node_command.begin(), cluster_.node_command.end());
  cluster_.node = nullptr;
  cluster_.node = std::make_unique<Child>(limited);
  ASSERT_TRUE(cluster_.node->Says("clients at"));
  std::vector<Client> clients;
  for (int i = 0; i < 500; ++i) clients.emplace_back(port_);
  EXPECT_TRUE(cluster_.node->Says("turned away by the limit on open files"));
  // The partition's first record makes its files.
  const Ended produced = cluster_.Weir({"produce", "orders"}, "still here\n");
  EXPECT_EQ(produced.code, 0) << produced.output;
}

// Each node has eight threads and two data directories, and node 1 has few descriptors.
class ManyStreams : public testing::Test {
 protected:
  void Start(int limit) {
    cluster_.node = nullptr;
    std::vector<std::string> limited = {
        "/bin/sh", "-c", "ulimit -n " + std::to_string(limit) + " && exec \"$0\" \"$@\""};
    std::ranges::copy(CommandOf(1, port_), std::back_inserter(limited));
    cluster_.node_command = {limited.begin() + 3, limited.end()};
    cluster_.node = std::make_unique<Child>(limited);
    cluster_.Found("300");
  }
  void GrowTo(int nodes) {
    for (int id = 2; id <= nodes; ++id) {
      peers_.push_back(std::make_unique<Child>(CommandOf(id, FreePort())));
    }
    const std::vector<std::string> create = {"topic", "create", "wide", "--partitions=300",
                                             "--replicas=" + std::to_string(nodes)};
    ASSERT_TRUE(Eventually([&] { return cluster_.Weir(create).code == 0; }));
  }
  static bool Eventually(const std::function<bool()>& holds) {
    for (int tries = 0; tries < 200; ++tries) {
      if (holds()) return true;
      usleep(100'000);
    }
    return false;
  }
  Ended WriteToEveryPartition(const std::string& topic) {
    std::string lines;
    for (int i = 0; i < 3000; ++i) lines += std::to_string(i) + ":record\n";
    return cluster_.Weir({"produce", topic, "--key-separator", ":"}, lines);
  }

  const int port_ = FreePort();
  SmallCluster cluster_;

 private:
  std::vector<std::string> CommandOf(int id, int kafka_port) {
    std::vector<std::string> command = cluster_.NodeCommand(NewFolder() + "," + NewFolder());
    command[1] = "--id=" + std::to_string(id);
    command.insert(command.end(),
                   {"--threads=8", "--journal_mib=8", "--kafka_listen=" + At(kafka_port)});
    return command;
  }

  std::vector<std::unique_ptr<Child>> peers_;
};

TEST_F(ManyStreams, TakeDescriptorsFromLogsAndClientsWhenTheClusterGrows) {
  // At this limit the logs cannot spare enough, however the replicas are placed.
  ASSERT_NO_FATAL_FAILURE(Start(470));
  std::vector<Client> clients;
  for (int i = 0; i < 400; ++i) clients.emplace_back(port_);
  ASSERT_TRUE(cluster_.node->Says("turned away by the limit on open files"));
  EXPECT_EQ(WriteToEveryPartition("orders").code, 0);
  ASSERT_NO_FATAL_FAILURE(GrowTo(4));
  EXPECT_EQ(WriteToEveryPartition("wide").code, 0);
  EXPECT_TRUE(cluster_.node->Says("replication needs its file descriptor"));
  EXPECT_FALSE(cluster_.node->Output().contains("Too many open files"));
  clients.front().Ask();
  EXPECT_TRUE(clients.front().IsAnswered(seconds(20)));
}

TEST_F(ManyStreams, MakeHealthNameTheLimitThatTheyNeed) {
  ASSERT_NO_FATAL_FAILURE(Start(400));
  EXPECT_FALSE(cluster_.node->Output().contains("is too low"));
  // With fewer peers, it depends on the placement whether the streams exceed the limit.
  ASSERT_NO_FATAL_FAILURE(GrowTo(5));
  EXPECT_TRUE(cluster_.node->Says("a limit of 400 open files is too low"));
  EXPECT_TRUE(Eventually([&] {
    return cluster_.Weir({"cluster", "health"}).output.contains("LimitNOFILE to 2048 or more");
  }));
}

TEST_F(ManyConnections, WaitWhereTheNodeHasNoDescriptorLeft) {
#if __has_feature(undefined_behavior_sanitizer)
  GTEST_SKIP() << "UBSan reads objects through a pipe, and without one takes each for invalid";
#endif
  constexpr int kLeft = 20;
  const pid_t node = cluster_.node->pid();
  rlimit limit{};
  ASSERT_EQ(prlimit(node, RLIMIT_NOFILE, nullptr, &limit), 0);
  // Descriptors are numbered from the lowest that is free.
  limit.rlim_cur = static_cast<rlim_t>(Descriptors() + kLeft);
  ASSERT_EQ(prlimit(node, RLIMIT_NOFILE, &limit, nullptr), 0);

  std::vector<Client> clients;
  for (int i = 0; i < 3 * kLeft; ++i) {
    clients.emplace_back(port_);
    ASSERT_TRUE(clients.back().is_connected()) << i;
    clients.back().Ask();
  }
  EXPECT_TRUE(clients.front().IsAnswered(seconds(20)));
  EXPECT_TRUE(cluster_.node->Says("no more connections can be taken"));
  EXPECT_FALSE(clients.back().IsAnswered(milliseconds(200)));
  // Who is there is served on.
  clients.front().Ask();
  EXPECT_TRUE(clients.front().IsAnswered(seconds(20)));
  // Others go, and the last one has its turn.
  clients.erase(clients.begin(), clients.end() - 1);
  EXPECT_TRUE(clients.back().IsAnswered(seconds(20)));
}

}  // namespace
}  // namespace weir::chaos
