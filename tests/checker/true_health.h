// SPDX-License-Identifier: Apache-2.0
// Health tells the truth, as an operator sees it whose own network works:
//
// - No client's request waits for kStuckMax while health calls the cluster healthy. Any unhealthy
//   finding starts that time again, as does a failure of the health check, which also exits with 3.
// - No finding tells the operator to start a process that runs, says that one runs which has long
//   ended, or calls a controller's disk full that has long had free space.
//
// It sends nothing until a request has waited for three seconds, so most runs do not notice it.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "client/driver/admin.h"
#include "common/base/callback.h"
#include "proto/admin/admin.pb.h"
#include "tests/checker/findings.h"
#include "tests/cluster/cluster.h"

namespace weir::checker {

// What was true of a finding's subject while health looked at it.
struct SubjectTruth {
  bool ran_throughout = false;
  bool has_long_ended = false;
  bool has_long_had_space = false;
};

void FindFalseAdvice(const admin::v1::Finding& finding, const SubjectTruth& truth,
                     Findings& findings);

class TrueHealth {
 public:
  static constexpr Duration kStuckMax = std::chrono::seconds(8);

  // Returns a description of each request that waits, which stays the same while it does.
  using PendingRequests = std::function<std::vector<std::string>()>;

  // The cluster outlives this. It is checked from now on.
  TrueHealth(cluster::Cluster& cluster, PendingRequests pending);

  // From now on it asks for the cluster's health even if no request waits.
  void AskAlways() { asks_always_ = true; }
  const Findings& findings() const { return findings_; }

 private:
  struct Process {
    size_t lives = 0;
    Instant last_down;
    Instant last_up;
    Instant last_full;
  };
  using Health = client::Outcome<admin::v1::GetHealthResponse>;

  void Tick();
  void LookAtProcesses();
  void Ask();
  void Judge(const Health& health, Instant asked_at);
  SubjectTruth TruthOf(const std::string& subject, Instant asked_at) const;

  cluster::Cluster& cluster_;
  const PendingRequests pending_;
  // Since when each request has waited without an explanation from health.
  std::map<std::string, Instant> unexplained_since_;
  // By the subject of a finding, as in "nodes/1".
  std::map<std::string, Process> processes_;
  // They are created for the first health check.
  std::unique_ptr<client::Routing> routing_;
  std::unique_ptr<client::Admin> admin_;
  bool is_asking_ = false;
  bool asks_always_ = false;
  Findings findings_;
  Lifetime lifetime_;
};

}  // namespace weir::checker
