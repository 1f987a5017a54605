// SPDX-License-Identifier: Apache-2.0
#include "cli/dev/processes/dev_process.h"

#include <arpa/inet.h>
#include <gtest/gtest.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <set>
#include <utility>

namespace weir::cli {
namespace {

namespace fs = std::filesystem;

std::string FolderNamed(const std::string& name) {
  std::string folder = testing::TempDir() + "/" + name;
  fs::remove_all(folder);
  fs::create_directories(folder);
  return folder;
}

// Runs until it is ended.
DevProcess Endless(const std::string& name) {
  return DevProcess{.name = name,
                    .log = "log",
                    .command = {"/usr/bin/tail", "-f", "/dev/null"},
                    .folder = FolderNamed(name)};
}

TEST(DevProcess, StartsEndsAndIsSeenToBeGone) {
  DevProcess process = Endless("endless");
  ASSERT_TRUE(StartProcess(process));
  EXPECT_TRUE(IsRunning(process));
  EXPECT_TRUE(EndProcesses({process}, 10).empty());
  EXPECT_FALSE(IsRunning(process));
  EXPECT_FALSE(SignalProcess(process, SIGTERM));
}

TEST(DevProcess, IsNotMistakenForAnotherWithItsPid) {
  DevProcess process = Endless("other");
  ASSERT_TRUE(StartProcess(process));
  DevProcess former = process;
  former.start_ticks += 1;
  EXPECT_FALSE(IsRunning(former));
  EXPECT_FALSE(SignalProcess(former, SIGKILL));
  EXPECT_TRUE(IsRunning(process));
  EndProcesses({process}, 10);
}

TEST(DevProcess, IsNotThatOfACopiedFolder) {
  DevProcess process = Endless("original");
  ASSERT_TRUE(StartProcess(process));
  DevProcess copied = process;
  copied.folder = FolderNamed("copy");
  fs::copy_file(process.log_path(), copied.log_path());
  EXPECT_FALSE(IsRunning(copied));
  EXPECT_TRUE(EndProcesses({copied}, 0).empty());
  EXPECT_TRUE(IsRunning(process));

  DevProcess renamed = process;
  renamed.folder = testing::TempDir() + "/renamed";
  fs::remove_all(renamed.folder);
  fs::rename(process.folder, renamed.folder);
  EXPECT_TRUE(IsRunning(renamed));
  EndProcesses({renamed}, 10);
}

// An older `weir` started it wherever it was itself.
TEST(DevProcess, IsKnownByItsLogToo) {
  DevProcess process = Endless("older");
  const std::string folder = std::exchange(process.folder, FolderNamed("elsewhere"));
  process.log = "../older/log";
  ASSERT_TRUE(StartProcess(process));
  process.folder = folder;
  process.log = "log";
  EXPECT_TRUE(IsRunning(process));
  EndProcesses({process}, 10);
}

TEST(DevProcess, SaysWhichProgramIsNotThere) {
  DevProcess process{
      .name = "x", .log = "log", .command = {"/no/such/program"}, .folder = FolderNamed("x")};
  auto started = StartProcess(process);
  ASSERT_FALSE(started);
  EXPECT_EQ(started.error().message, "cannot start /no/such/program: No such file or directory");
}

TEST(FreePorts, AreAllDifferent) {
  auto ports = FreePorts(9);
  ASSERT_TRUE(ports);
  EXPECT_EQ(std::set<int>(ports->begin(), ports->end()).size(), 9u);
  auto others = FreePorts(9, {ports->begin(), ports->end()});
  ASSERT_TRUE(others);
  for (int port : *others) EXPECT_EQ(std::ranges::count(*ports, port), 0);
}

TEST(Port, IsTakenWhileSomebodyListensThere) {
  const int port = FreePorts(1)->front();
  const std::string endpoint = "127.0.0.1:" + std::to_string(port);
  EXPECT_FALSE(IsTaken(endpoint));
  sockaddr_in at{};
  at.sin_family = AF_INET;
  at.sin_port = htons(static_cast<uint16_t>(port));
  at.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  ASSERT_EQ(bind(fd, reinterpret_cast<const sockaddr*>(&at), sizeof at), 0);
  ASSERT_EQ(listen(fd, 1), 0);
  EXPECT_TRUE(IsTaken(endpoint));
  close(fd);
  EXPECT_FALSE(IsTaken(endpoint));
}

}  // namespace
}  // namespace weir::cli
