// SPDX-License-Identifier: Apache-2.0
// Any bytes as a source's response to a fetch, compared with a valid log.
#include <glog/logging.h>

#include <string>

#include "common/records/batch_builder.h"
#include "storage/features/mirroring/compare/core/batch_comparison.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

// Three batches of two records.
std::string LogWith(std::string_view value) {
  std::string log;
  for (int64_t base = 0; base < 6; base += 2) {
    records::BatchBuilder builder;
    builder.Add({1000}, "key", "first");
    builder.Add({1001}, std::nullopt, value);
    std::string batch = builder.Build().ToString();
    records::Stamp(batch.data(), Offset(base), LeaderEpoch(0));
    log += batch;
  }
  return log;
}

void Feed(std::string_view input) {
  static const mirror::LogSlice kLocal{Bytes::FromString(LogWith("value")), Offset(6)};
  const auto source = mirror::SliceOfFetch(Bytes::FromString(std::string(input)), Offset(0));
  if (!source || !*source) return;
  CHECK_GT((*source)->next, Offset(0));
  CHECK_LE(mirror::BoundaryAtOrBelow(**source, Offset(3)), Offset(3));
  const auto tally = mirror::CompareSlices(kLocal, **source, Offset(0), Offset(6), {});
  CHECK(tally.difference || tally.record_count == 6);
}

}  // namespace

Target MakeTarget() { return {.seeds = {LogWith("value"), LogWith("other")}, .feed = Feed}; }

}  // namespace weir::fuzz
