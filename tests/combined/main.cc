// SPDX-License-Identifier: Apache-2.0
// The combined simulation by hand: replays one seed, or runs many.
#include <gflags/gflags.h>

#include <algorithm>
#include <charconv>
#include <iostream>
#include <optional>
#include <string_view>

#include "common/base/planted_bug.h"
#include "tests/combined/coverage.h"
#include "tests/combined/run.h"

DEFINE_uint64(seed, 1, "The one seed to run, with the log of all processes.");
DEFINE_string(seeds, "", "Seeds to run: 1..2000, or how many, from --seed on.");
DEFINE_bool(trace, false, "With one seed: a line for each event, to the standard error.");
DEFINE_uint64(failures, 1, "How many seeds may fail before the others are left out.");
DEFINE_bool(pairs, false, "Print how many seeds reached each pair, and fail if none did.");
DEFINE_string(feature, "", "With --seeds: only those that choose this feature, such as mirroring.");
DEFINE_bool(storage_faults, false, "Nodes that are killed return with corrupt files.");
DEFINE_string(bug, "", "The planted bug that the cluster has.");

namespace weir::combined {
namespace {

struct SeedRange {
  uint64_t first = 0;
  uint64_t count = 0;
};

int Refuse(const std::string& words) {
  std::cerr << "sim: " << words << '\n';
  return 2;
}

std::optional<uint64_t> ParseNumber(std::string_view text) {
  uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), number);
  return error == std::errc() && end == text.end() ? std::optional(number) : std::nullopt;
}

std::optional<SeedRange> ParseSeeds(std::string_view text) {
  const size_t dots = text.find("..");
  const auto first = ParseNumber(text.substr(0, dots));
  if (!first) return std::nullopt;
  if (dots == std::string_view::npos) return SeedRange{FLAGS_seed, *first};
  const auto last = ParseNumber(text.substr(dots + 2));
  if (!last || *last < *first) return std::nullopt;
  return SeedRange{*first, *last - *first + 1};
}

int RunOne(uint64_t seed) {
  const Outcome outcome = RunSeed(
      seed, FLAGS_storage_faults, [](const std::string& line) { std::cerr << "== " + line + '\n'; },
      FLAGS_trace);
  if (!outcome.violations.empty())
    std::cout << DescribeFailure(seed, outcome, FLAGS_storage_faults);
  std::cout << "seed " << seed << ": " << outcome.summary << '\n';
  return outcome.violations.empty() ? 0 : 1;
}

bool IsSelected(uint64_t seed) {
  const auto is_named = [](Feature feature) { return NameOf(feature) == FLAGS_feature; };
  return FLAGS_feature.empty() || std::ranges::any_of(DrawPlan(seed).features, is_named);
}

int RunMany(SeedRange seeds) {
  Coverage coverage;
  uint64_t runs = 0;
  uint64_t failures = 0;
  for (uint64_t i = 0; i < seeds.count && failures < FLAGS_failures; ++i) {
    const uint64_t seed = seeds.first + i;
    if (!IsSelected(seed)) continue;
    ++runs;
    const Outcome outcome = RunSeedApart(seed, FLAGS_storage_faults);
    coverage.Add(outcome.pairs);
    if (outcome.violations.empty()) continue;
    ++failures;
    std::cout << DescribeFailure(seed, outcome, FLAGS_storage_faults) << std::endl;
  }
  for (const auto& [pair, count] : coverage.counts()) {
    if (FLAGS_pairs) std::cout << count << '\t' << pair << '\n';
  }
  const size_t unreached = coverage.Unreached().size();
  std::cout << runs << " seeds from " << seeds.first << ", " << failures << " failed; " << unreached
            << " of " << coverage.counts().size() << " pairs were not reached\n";
  return failures > 0 || (FLAGS_pairs && unreached > 0) ? 1 : 0;
}

int Run() {
  if (!FLAGS_bug.empty() && !kHasPlantedBugs) {
    return Refuse("a release build has no planted bugs: build without --config=opt");
  }
  planted_bug = FLAGS_bug;
  if (FLAGS_seeds.empty()) return RunOne(FLAGS_seed);
  if (FLAGS_trace) return Refuse("--trace goes with one --seed, not with --seeds");
  if (!FLAGS_feature.empty() && std::ranges::count(kFeatureNames, FLAGS_feature) == 0) {
    return Refuse("--feature is one of those in plan.h, such as mirroring, not " + FLAGS_feature);
  }
  const std::optional<SeedRange> seeds = ParseSeeds(FLAGS_seeds);
  if (!seeds || seeds->count == 0) {
    return Refuse("--seeds is a range such as 1..2000, or a count above 0, not " + FLAGS_seeds);
  }
  return RunMany(*seeds);
}

}  // namespace
}  // namespace weir::combined

int main(int argc, char** argv) {
  gflags::SetUsageMessage(
      "runs all features at once in the simulated world\n"
      "  sim --seed=42 --trace          replays one seed\n"
      "  sim --seeds=1..2000 --pairs    runs many");
  gflags::ParseCommandLineFlags(&argc, &argv, true);
  return weir::combined::Run();
}
