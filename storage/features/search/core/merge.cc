// SPDX-License-Identifier: Apache-2.0
#include "storage/features/search/core/merge.h"

#include <cstdint>
#include <map>
#include <utility>

namespace weir::search {
namespace {

using node::v1::ScannedPartition;

struct MergeInput {
  ScannedPartition* scan;
  int taken = 0;
};

// The inputs that have a next match, by its timestamp and their partition.
using MergeHeads = std::multimap<std::pair<int64_t, int32_t>, MergeInput*>;

void PushHead(MergeInput& input, MergeHeads& heads) {
  const ScannedPartition& scan = *input.scan;
  if (input.taken < scan.records_size()) {
    heads.emplace(std::pair(scan.records(input.taken).timestamp_ms(), scan.partition()), &input);
  } else if (scan.has_next_timestamp_ms()) {
    heads.emplace(std::pair(scan.next_timestamp_ms(), scan.partition()), &input);
  }
}

}  // namespace

void StopBefore(const Search& search, const admin::v1::Record& record, ScannedPartition& scan) {
  scan.set_position(record.offset() + (IsNewestFirst(search) ? 1 : 0));
  scan.set_next_timestamp_ms(record.timestamp_ms());
  scan.set_reached_end(false);
}

std::vector<admin::v1::Record*> MergePage(const Search& search, node::v1::ScanResponse& scans) {
  std::vector<MergeInput> inputs;
  for (ScannedPartition& scan : *scans.mutable_partitions()) inputs.push_back({&scan});
  MergeHeads heads;
  for (MergeInput& input : inputs) PushHead(input, heads);

  std::vector<admin::v1::Record*> page;
  size_t bytes = 0;
  while (!heads.empty() && std::ssize(page) < search.page_size()) {
    const auto head = IsNewestFirst(search) ? std::prev(heads.end()) : heads.begin();
    MergeInput& input = *head->second;
    if (input.taken == input.scan->records_size()) break;
    admin::v1::Record* record = input.scan->mutable_records(input.taken);
    bytes += record->ByteSizeLong();
    if (bytes > kPageBytesMax && !page.empty()) break;
    page.push_back(record);
    ++input.taken;
    heads.erase(head);
    PushHead(input, heads);
  }

  for (const auto& [scan, taken] : inputs) {
    if (taken == scan->records_size()) continue;
    StopBefore(search, scan->records(taken), *scan);
    scan->mutable_records()->DeleteSubrange(taken, scan->records_size() - taken);
  }
  return page;
}

}  // namespace weir::search
