// SPDX-License-Identifier: Apache-2.0
// Any bytes as a stored page, as the value of a delay header, and as the records of a batch.
#include <glog/logging.h>

#include <string>
#include <vector>

#include "common/records/batch_builder.h"
#include "storage/features/queues/share/batch/dead_letter_batch.h"
#include "storage/features/queues/share/batch/delay_header.h"
#include "storage/features/queues/share/batch/slice_scan.h"
#include "storage/features/queues/share/core/dead_letter_plan.h"
#include "storage/features/queues/share/core/headers.h"
#include "storage/features/queues/share/core/share_partition.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

constexpr int32_t kRecords = 2;

void FeedPage(std::string_view bytes) {
  const share::Page page{share::PageIndex(3), std::string(bytes)};
  const auto runs = share::DecodePage(page);
  share::SharePartition state({}, {.frontier = share::BeginOf(page.index + 1)});
  CHECK_EQ(state.Restore(page).has_value(), runs.has_value());
  if (!runs) return;
  const share::Page again = share::EncodePage(page.index, *runs);
  CHECK_EQ(share::EncodePage(page.index, share::DecodePage(again).value()).bytes, again.bytes);
}

void FeedPlan(std::string_view bytes) {
  const auto plan = share::DeadLetterPlan::Decode(bytes, Offset::Max());
  if (!plan) return;
  CHECK_EQ(share::DeadLetterPlan::Decode(plan->Encode(), Offset::Max()).value().Encode(),
           plan->Encode());
}

void FeedHeader(std::string_view bytes) {
  for (const std::string_view name : {share::kDelayHeader, share::kDeliverAtHeader}) {
    const WallTime due = share::DueTimeOf({name, bytes}, WallTime{INT64_MAX}).value_or(WallTime{});
    CHECK_GE(due, share::kNoDue);
    CHECK_LE(due, share::kDueMax);
  }
}

void FeedRecords(std::string_view bytes) {
  const Bytes batch =
      records::AssembleBatch({.last_offset_delta = kRecords - 1, .count = kRecords}, bytes);
  const share::BatchList batches(Offset(0), Offset(kRecords), {batch});
  Offset end;
  for (const auto& span : share::ScanSlice(batches, {.hashes_keys = true}).slice.spans) {
    CHECK_GE(span.first, end);
    end = span.end;
  }
  CHECK_LE(end, batches.end());
  const share::Run dead{batches.from(), batches.end(), share::RecordState::kRejected};
  const auto letters = share::BuildDeadLetters({&dead, 1}, batches, {.batch_bytes_max = 1000});
  CHECK_GT(letters.end, dead.first);
  if (!letters.batch) return;
  const auto header = records::ParseBatch(letters.batch->view());
  CHECK(header && records::CheckRecords(*header, letters.batch->view()));
}

void Feed(std::string_view bytes) {
  FeedPage(bytes);
  FeedPlan(bytes);
  FeedHeader(bytes);
  FeedRecords(bytes);
}

}  // namespace

Target MakeTarget() {
  const std::vector<share::Run> runs = {
      {Offset(1), Offset(9)},
      {Offset(9), Offset(10), share::RecordState::kDelayed, 2, WallTime{77}, {}, share::KeyHash(5)},
      {Offset(500), Offset(1024), share::RecordState::kRejected, 1}};
  records::BatchBuilder builder;
  builder.Add(WallTime{1}, "key", "value", {{{share::kDelayHeader, "1500"}, {"trace", {}}}});
  builder.Add(WallTime{2}, {}, {}, {{{share::kDeliverAtHeader, "2030-01-01T00:00:00Z"}}});
  return {.seeds = {share::EncodePage({}, runs).bytes, share::DeadLetterPlan({}, {}, runs).Encode(),
                    "1893456000000", "2030-01-01T02:00:00.25+02:00",
                    builder.Build().Slice(records::kHeaderBytes).ToString()},
          .feed = Feed};
}

}  // namespace weir::fuzz
