// SPDX-License-Identifier: Apache-2.0
// A real node with several data folders: mixed up, taken away, and full.
#include <fcntl.h>
#include <gtest/gtest.h>
#include <sched.h>
#include <sys/mount.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "tests/chaos/child.h"
#include "tests/chaos/small_cluster.h"

namespace weir::chaos {
namespace {

namespace fs = std::filesystem;

std::string Lines(int count) {
  std::string lines;
  for (int i = 0; i < count; ++i) lines += "record " + std::to_string(i) + "\n";
  return lines;
}

size_t CountOf(const std::string& output, const std::string& words) {
  size_t count = 0;
  for (size_t at = output.find(words); at != std::string::npos; at = output.find(words, at + 1)) {
    ++count;
  }
  return count;
}

size_t CountIn(const std::string& folder) {
  std::error_code missing;
  size_t count = 0;
  for (fs::directory_iterator at(folder, missing), end; at != end; ++at) ++count;
  return count;
}

// Until a command says it; its last words otherwise.
std::string AskUntil(SmallCluster& cluster, const std::vector<std::string>& command,
                     const std::string& words) {
  Ended ended;
  for (int tries = 0; tries < 100; ++tries) {
    ended = cluster.Weir(command);
    if (ended.code == 0 && ended.output.find(words) != std::string::npos) return "";
    usleep(100'000);
  }
  return ended.output;
}

TEST(Disks, OneIsSharedByAnyNumberOfThreadsAfterAKill) {
  constexpr int kPartitions = 8;
  constexpr int kRecords = 50;
  SmallCluster cluster("", {"--threads=4"});
  ASSERT_NO_FATAL_FAILURE(cluster.Found(std::to_string(kPartitions)));
  size_t produced = 0;
  for (const std::string threads : {"3", "1"}) {
    for (int partition = 0; partition < kPartitions; ++partition) {
      const Ended ended = cluster.Weir(
          {"produce", "orders", "--partition", std::to_string(partition)}, Lines(kRecords));
      ASSERT_EQ(ended.code, 0) << ended.output;
      produced += kRecords;
    }
    cluster.node->Signal(SIGKILL);
    cluster.node_command.back() = "--threads=" + threads;
    cluster.RestartNode(cluster.folder + "/node");
    ASSERT_TRUE(cluster.node->Says("takes part in the cluster")) << cluster.node->Output();
    const Ended read = cluster.Weir({"consume", "orders", "--from-beginning"});
    EXPECT_EQ(CountOf(read.output, "record "), produced) << read.output;
  }
}

TEST(Disks, ThatWereMixedUpAreNamed) {
  SmallCluster cluster;
  const std::string a = NewFolder();
  const std::string b = NewFolder();
  ASSERT_TRUE(cluster.node->Says("clients at"));
  fs::create_symlink(a, b + "/a");
  for (const Case& row : std::vector<Case>{
           {"twice", cluster.NodeCommand(a + "," + a), 2, "is the same folder as"},
           {"twice", cluster.NodeCommand(a + "," + a + "/"), 2, "is the same folder as"},
           {"twice", cluster.NodeCommand(a + "," + b + "/a"), 2, "is the same folder as"},
           {"nested", cluster.NodeCommand(a + "/deep," + a), 2, "lies within"},
           {"nothing", cluster.NodeCommand(a + ",," + b), 2, "without a name"},
           {"in use", cluster.NodeCommand(a + "," + cluster.folder + "/node"), 1,
            "is in use by process"},
       }) {
    ExpectEnds(row);
  }
  cluster.node.reset();
  auto another = cluster.NodeCommand(b + "," + cluster.folder + "/node");
  another[1] = "--id=2";
  ExpectEnds({"another node's", another, 2, "belongs to storage 1"});
  EXPECT_FALSE(fs::exists(b + "/identity"));
  fs::create_directories(b + "/copy");
  fs::copy_file(cluster.folder + "/node/identity", b + "/copy/identity");
  ExpectEnds({"a copy", cluster.NodeCommand(cluster.folder + "/node," + b + "/copy"), 2,
              "one is a copy of the other"});
}

TEST(Disks, OneThatIsTakenAwayIsMissedUntilItIsBack) {
  const std::string a = NewFolder() + "/a";
  const std::string b = NewFolder() + "/b";
  SmallCluster cluster(a + "," + b);
  ASSERT_NO_FATAL_FAILURE(cluster.Found("8"));
  for (int i = 0; i < 10; ++i) {
    const std::string partition = std::to_string(i % 8);
    ASSERT_EQ(cluster.Weir({"produce", "orders", "--partition", partition}, Lines(200)).code, 0);
  }
  for (const std::string& folder : {a, b}) {
    EXPECT_GT(CountIn(folder + "/partitions"), 0u) << folder;
  }
  cluster.node->Signal(SIGTERM);
  ASSERT_EQ(cluster.node->Wait(), 0) << cluster.node->Output();

  fs::rename(b, b + ".unmounted");
  cluster.RestartNode(a + "," + b);
  EXPECT_TRUE(cluster.node->Says("mount its volume")) << cluster.node->Output();
  EXPECT_EQ(AskUntil(cluster, {"node", "disks", "1"}, "failed"), "");
  EXPECT_FALSE(fs::exists(b + "/identity"));
  cluster.node->Signal(SIGTERM);
  ASSERT_EQ(cluster.node->Wait(), 0) << cluster.node->Output();

  fs::remove_all(b);
  fs::rename(b + ".unmounted", b);
  cluster.RestartNode(b + "," + a);
  EXPECT_EQ(AskUntil(cluster, {"cluster", "health"}, ""), "");
  Ended read = cluster.Weir({"consume", "orders", "--from-beginning"});
  EXPECT_EQ(read.code, 0);
  EXPECT_EQ(CountOf(read.output, "record "), 2000u);
}

TEST(Disks, OfWhichAnOlderCopyCameBackLeadWithConsentAlone) {
  const std::string folder = NewFolder() + "/data";
  SmallCluster cluster(folder);
  ASSERT_NO_FATAL_FAILURE(cluster.Found("1"));
  for (int run = 0; run < 2; ++run) {
    EXPECT_EQ(AskUntil(cluster, {"cluster", "health"}, ""), "");
    ASSERT_EQ(cluster.Weir({"produce", "orders"}, Lines(200)).code, 0);
    cluster.node->Signal(SIGTERM);
    ASSERT_EQ(cluster.node->Wait(), 0) << cluster.node->Output();
    // Fencing can interrupt a registration, and the retry does not log the older copy.
    const auto is_fenced = [&] {
      return CountOf(cluster.controller->Output(), "node 1 is gone") > static_cast<size_t>(run);
    };
    for (int tries = 0; tries < 100 && !is_fenced(); ++tries) usleep(100'000);
    ASSERT_TRUE(is_fenced()) << cluster.controller->Output();
    if (run == 0) fs::copy(folder, folder + ".copy", fs::copy_options::recursive);
    if (run == 1) fs::remove_all(folder);
    if (run == 1) fs::rename(folder + ".copy", folder);
    cluster.RestartNode(folder);
  }
  EXPECT_TRUE(cluster.node->Says("is an older copy of what it was")) << cluster.node->Output();
  EXPECT_EQ(AskUntil(cluster, {"partition", "list"}, "weir partition elect orders/0 --unclean"),
            "");
  EXPECT_EQ(cluster.Weir({"cluster", "health"}).code, 3);

  EXPECT_EQ(AskUntil(cluster, {"partition", "elect", "orders/0", "--unclean", "--yes"}, ""), "");
  EXPECT_EQ(AskUntil(cluster, {"cluster", "health"}, ""), "");
  Ended read = cluster.Weir({"consume", "orders", "--from-beginning"});
  EXPECT_EQ(read.code, 0);
  EXPECT_EQ(CountOf(read.output, "record "), 200u);
}

TEST(Disks, HaveRecordsInMorePartitionsThanFilesMayBeOpen) {
  SmallCluster cluster;
  ASSERT_NO_FATAL_FAILURE(cluster.Found("300"));
  cluster.node->Signal(SIGTERM);
  ASSERT_EQ(cluster.node->Wait(), 0) << cluster.node->Output();
  std::vector<std::string> limited = {"/bin/sh", "-c", "ulimit -n 200 && exec \"$0\" \"$@\""};
  limited.insert(limited.end(), cluster.node_command.begin(), cluster.node_command.end());
  cluster.node = std::make_unique<Child>(limited);
  ASSERT_TRUE(cluster.node->Says("200 open files makes busy partitions slow"))
      << cluster.node->Output();

  std::string lines;
  for (int i = 0; i < 6000; ++i) lines += std::to_string(i) + ":record\n";
  Ended written = cluster.Weir({"produce", "orders", "--key-separator", ":"}, lines);
  EXPECT_EQ(written.code, 0) << written.output;
  Ended read = cluster.Weir({"consume", "orders", "--from-beginning"});
  EXPECT_EQ(read.code, 0);
  EXPECT_EQ(CountOf(read.output, "record"), 6000u);
  EXPECT_EQ(CountOf(cluster.node->Output(), "Too many open files"), 0u) << cluster.node->Output();
}

// A file system of `megabytes` that is gone with this process; nothing if that is not allowed here.
bool MountSmall(const std::string& folder, int megabytes) {
  const std::string size = "size=" + std::to_string(megabytes) + "m";
  const uid_t uid = getuid();
  const gid_t gid = getgid();
  bool is_apart = unshare(CLONE_NEWNS) == 0;
  if (!is_apart && unshare(CLONE_NEWNS | CLONE_NEWUSER) == 0) {
    std::ofstream("/proc/self/setgroups") << "deny";
    std::ofstream("/proc/self/uid_map") << uid << " " << uid << " 1";
    std::ofstream("/proc/self/gid_map") << gid << " " << gid << " 1";
    is_apart = true;
  }
  if (!is_apart) return false;
  mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr);
  return mount("tmpfs", folder.c_str(), "tmpfs", 0, size.c_str()) == 0;
}

TEST(Disks, OneThatIsFullIsReadAndRecoversAlone) {
  const std::string small = NewFolder();
  if (!MountSmall(small, 72)) {
    GTEST_SKIP() << "a file system cannot be mounted here: " << std::strerror(errno);
  }
  // Somebody else's: 32 MB are left, of which the journal begins with 8, and 16 must stay.
  const std::string ballast = small + "/ballast";
  std::ofstream(ballast) << std::string(40 << 20, 'x');
  SmallCluster cluster(small + "/data", {"--min_free_mib=16"});
  ASSERT_NO_FATAL_FAILURE(cluster.Found());
  ASSERT_EQ(cluster.Weir({"produce", "orders"}, "before\n").code, 0);

  std::string lines;
  for (int i = 0; i < 16000; ++i) lines += std::to_string(i) + std::string(1000, 'y') + "\n";
  Child producer({PathOf("weir"), "--bootstrap=" + cluster.node_at(), "produce", "orders"}, lines);
  ASSERT_TRUE(cluster.node->Says("is full")) << cluster.node->Output();
  EXPECT_GE(fs::space(small).available, 15u << 20) << "what must go on has room";
  EXPECT_FALSE(producer.Wait(std::chrono::seconds(2)).has_value()) << producer.Output();
  Ended read = cluster.Weir({"consume", "orders", "--from-beginning"});
  EXPECT_EQ(read.code, 0);
  EXPECT_EQ(CountOf(read.output, "before"), 1u);
  EXPECT_EQ(AskUntil(cluster, {"node", "disks", "1"}, "working"), "");

  fs::remove(ballast);
  EXPECT_EQ(producer.Wait(std::chrono::seconds(30)), 0) << producer.Output();
  EXPECT_TRUE(cluster.node->Says("has room again"));
  read = cluster.Weir({"consume", "orders", "--from-beginning"});
  EXPECT_EQ(read.code, 0);
  EXPECT_TRUE(read.output.find(lines) != std::string::npos);
}

}  // namespace
}  // namespace weir::chaos
