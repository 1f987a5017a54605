// SPDX-License-Identifier: Apache-2.0
#include "tests/checker/true_health.h"

#include <gtest/gtest.h>

#include <chrono>
#include <string>
#include <vector>

namespace weir::checker {
namespace {

bool IsFalseAdvice(const std::string& message, const SubjectTruth& truth,
                   const std::string& reason = "nodes_down") {
  admin::v1::Finding finding;
  finding.set_reason(reason);
  finding.set_message(message);
  Findings findings;
  FindFalseAdvice(finding, truth, findings);
  return !findings.empty();
}

TEST(TrueHealth, RejectsAdviceThatTheProcessContradicts) {
  const SubjectTruth runs{.ran_throughout = true};
  EXPECT_TRUE(IsFalseAdvice("node 2 is offline. Start its process. If it is lost, go on", runs));
  EXPECT_TRUE(IsFalseAdvice("it waits for replicas, so start them", runs));
  EXPECT_FALSE(IsFalseAdvice("node 2 is offline. Start its process", {}));
  EXPECT_FALSE(IsFalseAdvice("node 2 is offline. If it has ended, start it. Or restart it", runs));
  EXPECT_TRUE(IsFalseAdvice("node 2 is running, and waits", {.has_long_ended = true}));
  EXPECT_FALSE(IsFalseAdvice("node 2 is running, and waits", runs));
  EXPECT_TRUE(IsFalseAdvice("full", {.has_long_had_space = true}, "controller_disk_full"));
  EXPECT_FALSE(IsFalseAdvice("full", runs, "controller_disk_full"));
}

TEST(TrueHealth, RejectsAStuckRequestOnlyWhileTheClusterIsCalledHealthy) {
  using std::chrono::seconds;
  cluster::Cluster cluster(/*seed=*/1, {});
  ASSERT_TRUE(cluster.Boot());
  const TrueHealth health(cluster, [] { return std::vector<std::string>{"a request"}; });
  cluster.world().RunFor(TrueHealth::kStuckMax - seconds(1));
  cluster.Kill("node-3");
  cluster.world().RunFor(3 * TrueHealth::kStuckMax);
  EXPECT_TRUE(health.findings().empty());
  cluster.Restart("node-3");
  cluster.world().RunFor(TrueHealth::kStuckMax + seconds(2));
  ASSERT_FALSE(health.findings().empty());
  EXPECT_TRUE(health.findings().all().front().words.starts_with("a request has waited for 8 s"));
}

}  // namespace
}  // namespace weir::checker
