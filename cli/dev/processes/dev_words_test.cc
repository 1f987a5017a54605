// SPDX-License-Identifier: Apache-2.0
#include "cli/dev/processes/dev_words.h"

#include <gtest/gtest.h>

namespace weir::cli {
namespace {

TEST(ShellWord, QuotesOnlyWhatAShellWouldTakeApart) {
  EXPECT_EQ(ShellWord("/tmp/weir-1"), "/tmp/weir-1");
  EXPECT_EQ(ShellWord("my cluster"), "'my cluster'");
  EXPECT_EQ(ShellWord("it's"), "'it'\\''s'");
  EXPECT_EQ(ShellWord("$HOME"), "'$HOME'");
  EXPECT_EQ(ShellWord("~x"), "'~x'");
  EXPECT_EQ(ShellWord(""), "''");
}

TEST(DevPlace, NamesTheFolderWhereItIsNotTheUsualOne) {
  EXPECT_EQ(DevPlace().Dev("stop"), "weir dev stop");
  EXPECT_EQ((DevPlace{.program = "bazel-bin/cli/weir", .folder = "/tmp/a b"}).Dev("start --force"),
            "bazel-bin/cli/weir dev start --force --dir '/tmp/a b'");
}

TEST(NextSteps, AreForTheClusterThatWasStarted) {
  EXPECT_EQ(NextSteps({}, "127.0.0.1:1", "127.0.0.1:3", 3),
            "\nNext:\n"
            "  weir topic create orders --partitions 6 --replicas 3\n"
            "  echo hello | weir produce orders\n"
            "  weir consume orders\n"
            "  kcat -C -e -t orders -b 127.0.0.1:3\n"
            "Stop it with: weir dev stop\n");
  EXPECT_EQ(NextSteps({.folder = "/tmp/a b"}, "127.0.0.1:1,127.0.0.1:2", "", 2),
            "\nNext:\n"
            "  export WEIR_BOOTSTRAP=127.0.0.1:1,127.0.0.1:2\n"
            "  weir topic create orders --partitions 6 --replicas 2\n"
            "  echo hello | weir produce orders\n"
            "  weir consume orders\n"
            "Stop it with: weir dev stop --dir '/tmp/a b'\n");
  // Somebody has set it for another cluster.
  EXPECT_TRUE(NextSteps({.bootstrap = "c9:1"}, "127.0.0.1:1", "", 1)
                  .contains("  export WEIR_BOOTSTRAP=127.0.0.1:1\n"));
}

TEST(ConsoleLoginSteps, NameThePasswordFileAndTheAuthority) {
  const std::string steps = ConsoleLoginSteps({.folder = "a b"}, "https://127.0.0.1:1/");
  EXPECT_TRUE(steps.contains("Open https://127.0.0.1:1/ and log in as admin")) << steps;
  EXPECT_TRUE(steps.contains("'a b/admin.password'")) << steps;
  EXPECT_TRUE(steps.contains("'a b/certs/ca.crt'")) << steps;
}

}  // namespace
}  // namespace weir::cli
