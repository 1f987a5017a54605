// SPDX-License-Identifier: Apache-2.0
#include "controller/features/mirroring/findings.h"

#include <map>
#include <sstream>
#include <tuple>

#include "common/metadata/mirror.h"
#include "controller/service/report_entries.h"
#include "proto/admin/mirrors.pb.h"

namespace weir::service {
namespace {

using admin::v1::Finding;
using node::v1::HealthReport;

// A mirror's problem names the source's error, and its next step has whole commands.
constexpr size_t kMirrorWordsMax = 1000;

void AddMirrorProblem(const node::v1::MirrorReport& problem, Findings& findings) {
  const int32_t count = problem.partition_count();
  const bool is_written = problem.cause() == admin::v1::MirrorProblem::CAUSE_SOURCE_WRITTEN;
  const bool is_stuck = count > 0 && !is_written;
  std::ostringstream message;
  message << "mirror " << problem.mirror();
  if (is_stuck) message << " is stuck in " << count << (count == 1 ? " partition" : " partitions");
  message << ": " << Legible(problem.message(), kMirrorWordsMax);
  if (!problem.next_step().empty()) {
    message << ". Next step: " << Legible(problem.next_step(), kMirrorWordsMax);
  }
  const std::string subject = "mirrors/" + problem.mirror();
  if (is_stuck)
    return AddFinding(findings, Finding::SEVERITY_UNHEALTHY, "mirror_stuck", subject, message);
  AddFinding(findings, Finding::SEVERITY_WARNING,
             is_written ? "mirror_source_written" : "mirror_not_copied", subject, message);
}

}  // namespace

void FindMirrorProblems(const HealthFacts& facts, Findings& findings) {
  // By mirror and cause, and by whether it holds up records.
  std::map<std::tuple<std::string, int32_t, bool>, node::v1::MirrorReport> problems;
  for (const HealthReport& report : facts.reports) {
    for (const auto& problem : report.mirrors()) {
      const metadata::Mirror* mirror = facts.image.mirrors.Find(problem.mirror());
      if (mirror == nullptr || mirror->created_in != LogIndex(problem.mirror_created_in())) {
        continue;
      }
      const int32_t count = problem.partition_count();
      const auto [known, is_first] =
          problems.try_emplace({mirror->name, problem.cause(), count > 0}, problem);
      if (!is_first) known->second.set_partition_count(known->second.partition_count() + count);
    }
  }
  for (const auto& [key, problem] : problems) AddMirrorProblem(problem, findings);
}

}  // namespace weir::service
