// SPDX-License-Identifier: Apache-2.0
// What a mirror's rounds have achieved and what stops them, for GetMirror and for health. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "common/metadata/image.h"
#include "proto/node/health.pb.h"
#include "proto/node/mirroring.pb.h"
#include "storage/features/mirroring/account/core/source_snapshot.h"
#include "storage/features/mirroring/core/problem.h"

namespace weir::mirror {

// Each runs by itself.
enum class SyncPart : uint8_t {
  kTopics,
  kGroups,
  kAcls,
  kQuotas,
  kSchemas,
  kPromotion,
  kSealing,
  kWatch
};

struct RoundResult {
  // By topic, of which "" is the whole mirror.
  std::map<std::string, Problem> problems = {};
  // Nothing was missed that another try could bring.
  bool is_complete = true;
  // The groups, ACLs, quotas or schema versions that are copied.
  int32_t count = 0;
  // What a rule leaves out, by name, with the reason.
  std::map<std::string, std::string> left_out = {};

  static RoundResult Failed(Problem problem) { return {{{"", std::move(problem)}}, false}; }
};

// By topic, what its promotion waits for.
using Waits = std::map<TopicId, std::string>;

class SyncStatus {
 public:
  // Replaces the part's problems. One that was there before keeps its age.
  void Record(SyncPart part, const RoundResult& result, Instant began, Instant now);
  // The part does not run, so it has no problems.
  void Suspend(SyncPart part) { parts_[part].problems.clear(); }
  // The part is turned off.
  void Forget(SyncPart part) { parts_.erase(part); }
  bool HasProblems(SyncPart part) const;
  // Rounds that began before `now` have followed other filters or fewer partitions.
  void Outdate(Instant now) { outdated_at_ = now; }
  SourceSnapshot& snapshot() { return snapshot_; }

  void SetActiveGroups(const std::set<std::string>& groups);
  // Of the topics in `phase`, which is kPromoting or kSealing.
  void SetWaits(metadata::MirrorPhase phase, Waits waits) { waits_[phase] = std::move(waits); }

  node::v1::ReadSyncResponse Describe(const metadata::Image& image, const std::string& mirror,
                                      Instant now) const;
  // One for each cause that has lasted.
  std::vector<node::v1::MirrorReport> Reports(const metadata::Mirror& mirror, Instant now) const;

 private:
  struct Lasting {
    Problem problem;
    Instant since;
  };
  struct Part {
    std::map<std::string, Lasting> problems;
    // When its last complete round began.
    std::optional<Instant> synced_at;
    // What that round and later ones could not copy. An outage of the source does not replace it.
    std::map<std::string, Problem> omissions;
    std::map<std::string, std::string> left_out;
    int32_t count = 0;
  };

  const Part& PartOf(SyncPart part) const;
  admin::v1::MirrorAccount LastAccount(const metadata::Image& image, const std::string& mirror,
                                       Instant now) const;
  // Calls `visit(topic, problem)`, once for what several parts have met.
  template <class Visit>
  void ForEachProblem(Visit visit) const;

  std::map<SyncPart, Part> parts_;
  Instant outdated_at_;
  SourceSnapshot snapshot_;
  std::vector<std::string> active_groups_;
  std::map<metadata::MirrorPhase, Waits> waits_;
};

}  // namespace weir::mirror
