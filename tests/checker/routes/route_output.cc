// SPDX-License-Identifier: Apache-2.0
#include "tests/checker/routes/route_output.h"

#include <algorithm>

#include "common/records/key_partition.h"

namespace weir::checker {
namespace {

using client::ReadRecord;

std::string IdOf(const ReadRecord& record) {
  if (record.headers.empty()) return "(without a header)";
  return record.headers.front().value.value_or(Bytes()).ToString();
}

bool IsUnchanged(const ReadRecord& original, ReadRecord copy) {
  copy.offset = original.offset;
  return copy == original;
}

bool IsPlaced(const ReadRecord& record, PartitionIndex from, PartitionIndex to,
              const std::set<int32_t>& partition_counts) {
  return std::ranges::any_of(partition_counts, [&](int32_t count) {
    return to == (record.key ? records::PartitionOfKey(record.key->view(), count)
                             : PartitionIndex(from.value() % count));
  });
}

}  // namespace

void CheckRouteOutput(const TopicRecords& source, const RouteTarget& target, Findings& findings) {
  const auto report = [&](const std::string& id, const auto&... what) {
    findings.Add(Checker::kCopies, target.topic, ": record ", id, " ", what...);
  };
  std::map<std::string, const TopicRecords::value_type*> expected;
  for (const auto& entry : source) {
    if (target.passes(entry.second)) expected[IdOf(entry.second)] = &entry;
  }
  std::set<std::string> found;
  // The latest source offset, by source partition and target partition.
  std::map<std::pair<PartitionIndex, PartitionIndex>, Offset> latest;
  for (const auto& [place, copy] : target.seen) {
    const std::string id = IdOf(copy);
    const auto original = expected.find(id);
    if (original == expected.end()) {
      report(id, "is not a committed record that matches");
      continue;
    }
    if (!found.insert(id).second) {
      report(id, "is there twice, the second time in partition ", place.first, " at ",
             place.second);
      continue;
    }
    const auto& [from, record] = *original->second;
    if (!IsUnchanged(record, copy)) report(id, "has changed");
    if (!IsPlaced(record, from.first, place.first, target.partition_counts)) {
      report(id, "does not belong in partition ", place.first);
    }
    if (std::exchange(latest[{from.first, place.first}], from.second) > from.second) {
      report(id, "is out of order in partition ", place.first);
    }
  }
  if (target.appended == std::ssize(expected)) return;
  const auto unseen = std::ranges::find_if(
      expected, [&found](const auto& entry) { return !found.contains(entry.first); });
  findings.Add(Checker::kCopies, target.topic, ": ", target.appended,
               " records were appended, and ", expected.size(), " match",
               unseen == expected.end() ? "" : "; nobody has read " + unseen->first);
}

}  // namespace weir::checker
