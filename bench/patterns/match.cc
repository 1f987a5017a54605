// SPDX-License-Identifier: Apache-2.0
// The time to parse one record and match it against 1 to 1,000 rules, of which one matches.
#include <benchmark/benchmark.h>

#include <string>
#include <vector>

#include "common/pattern/rule_set.h"

namespace weir::pattern {
namespace {

std::string TypeOf(int64_t rule) { return "\"type-" + std::to_string(1000 + rule) + "\""; }

std::string Order(int64_t rule) {
  return R"({"source":"shop","type":)" + TypeOf(rule) +
         R"(,"time":"2026-01-02T03:04:05Z","detail":{"id":123456789,"total":99.5,"currency":"EUR",)"
         R"("customer":{"id":"c-42","country":"DE"},"items":[{"sku":"a-1","count":2}]}})";
}

// `before` and `after` surround the type in each rule's list.
void MatchOrders(benchmark::State& state, const std::string& before, const std::string& after) {
  std::vector<std::string> patterns;
  std::vector<std::string> values;
  for (int64_t rule = 0; rule < state.range(0); ++rule) {
    patterns.push_back(R"({"value":{"source":["shop"],"type":[)" + before + TypeOf(rule) + after +
                       "]}}");
    values.push_back(Order(rule));
  }
  Matcher matcher(RuleSet::Compile(patterns).value());
  size_t records = 0;
  size_t matches = 0;
  for ([[maybe_unused]] auto iteration : state) {
    matches += matcher.Evaluate({.value = values[records++ % values.size()]}).rules.size();
  }
  if (matches != records) state.SkipWithError("each record should match one rule");
  state.SetBytesProcessed(static_cast<int64_t>(records * values.front().size()));
}

BENCHMARK_CAPTURE(MatchOrders, exact, "", "")->RangeMultiplier(10)->Range(1, 1000);
BENCHMARK_CAPTURE(MatchOrders, prefix, "{\"prefix\":", "}")->RangeMultiplier(10)->Range(1, 1000);

}  // namespace
}  // namespace weir::pattern

BENCHMARK_MAIN();
