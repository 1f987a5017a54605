// SPDX-License-Identifier: Apache-2.0
// What a source sends for a partition. Whatever passes is something that a log takes.
#include <glog/logging.h>

#include <string>
#include <string_view>

#include "common/records/batch_builder.h"
#include "storage/features/mirroring/core/inspection.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

void Feed(std::string_view bytes) {
  Offset end(10);
  LeaderEpoch epoch(3);
  const mirror::Inspection inspection = mirror::Inspect(
      {Bytes::FromString(std::string(bytes)), {Offset(0), Offset(1000)}, end, epoch});
  records::BatchRun run(inspection.batches);
  while (const auto batch = run.Next().value()) {
    CHECK_GE(batch->header.base_offset, end);
    CHECK_GE(batch->header.leader_epoch, epoch);
    end = batch->header.end_offset();
    epoch = batch->header.leader_epoch;
  }
  CHECK_EQ(end, inspection.end);
  CHECK_EQ(epoch, inspection.last_epoch);
  CHECK_LE(end, Offset(1000));
}

std::string ThreeBatches() {
  std::string batches;
  for (const int offset : {10, 20, 21}) {
    records::BatchBuilder builder;
    builder.Add({1000}, "key", "value");
    std::string batch = builder.Build().ToString();
    records::Stamp(batch.data(), Offset(offset), LeaderEpoch(offset));
    batches += batch;
  }
  return batches;
}

}  // namespace

Target MakeTarget() { return {.seeds = {ThreeBatches()}, .feed = Feed, .inputs = 5000}; }

}  // namespace weir::fuzz
