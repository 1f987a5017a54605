// SPDX-License-Identifier: Apache-2.0
#include "storage/features/search/search_records.h"

#include <algorithm>
#include <set>
#include <utility>
#include <vector>

#include "common/host/sleep.h"
#include "proto/node/leader_records.pb.h"
#include "storage/features/search/core/cursor.h"
#include "storage/features/search/core/merge.h"
#include "storage/features/search/core/record_filter.h"
#include "storage/features/search/decoding_client.h"

namespace weir::record_service {
namespace {

using admin::v1::SearchRecordsResponse;
using node::v1::ScanResponse;
using search::Cursor;
using search::Search;

// How often a waiting search asks the leaders. With nothing new they read no records, but they look
// at every partition's offsets.
Duration TailIntervalOf(const storage::Selection& selection) {
  return std::chrono::milliseconds(250 + std::ssize(selection.partitions) / 2);
}

Answer<Cursor> CursorOf(const Search& search, const storage::Selection& selection) {
  const bool is_newest_first = search::IsNewestFirst(search);
  if (search.page_token().empty()) {
    return Cursor{selection.topic, is_newest_first, selection.partition_count, {}};
  }
  auto cursor = search::ParsePageToken(search.page_token());
  if (!cursor) return cursor;
  if (cursor->topic != selection.topic || cursor->is_newest_first != is_newest_first) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "page_token belongs to another search, or the topic was recreated; start again "
                  "without a token");
  }
  // All records of a partition that was added meanwhile are newer than the search.
  if (is_newest_first || search.start() == Search::START_TAIL) {
    for (const int32_t partition : selection.partitions) {
      if (partition >= cursor->partition_count) cursor->positions.try_emplace(partition);
    }
  }
  return cursor;
}

node::v1::ScanRequest ScanOf(const host::Caller& caller, const Search& search, const Cursor& cursor,
                             const std::vector<int32_t>& partitions, int64_t budget_bytes) {
  node::v1::ScanRequest request;
  request.set_topic_id(cursor.topic.ToBytes());
  *request.mutable_client() = DecodingClientOf(caller);
  *request.mutable_search() = search;
  request.mutable_search()->set_max_scan_bytes(std::max<int64_t>(budget_bytes, 1));
  for (const int32_t partition : partitions) {
    auto& added = *request.add_partitions();
    added.set_partition(partition);
    const auto position = cursor.positions.find(partition);
    if (position != cursor.positions.end()) added.set_position(position->second.value());
    const auto end = cursor.ends.find(partition);
    if (end != cursor.ends.end()) added.set_end(end->second.value());
  }
  return request;
}

// Adds the bytes and records that are scanned to `totals`.
host::Task<ScanResponse> ScanLeaders(const storage::InternalClient& client,
                                     const host::Caller& caller, const Search& search,
                                     const storage::Selection& selection, const Cursor& cursor,
                                     SearchRecordsResponse& totals) {
  const int64_t left = search.max_scan_bytes() - totals.scanned_bytes();
  const auto by_leader = client.ByLeader(selection);
  std::vector<host::Task<Answer<ScanResponse>>> calls;
  calls.reserve(by_leader.size());
  for (const auto& [leader, partitions] : by_leader) {
    const int64_t share = left * std::ssize(partitions) / std::ssize(selection.partitions);
    calls.push_back(client.Ask(leader, node::v1::LeaderRecords::kScan,
                               ScanOf(caller, search, cursor, partitions, share),
                               std::chrono::milliseconds(search.max_scan_ms())));
  }
  const auto responses = co_await host::All(std::move(calls));
  ScanResponse all;
  auto response = responses.begin();
  for (const auto& [leader, partitions] : by_leader) {
    const Answer<ScanResponse>& scan = *response++;
    if (!scan) {
      for (const int32_t each : partitions)
        *all.add_unavailable() = storage::PartitionErrorOf(each, scan.error());
      continue;
    }
    all.MergeFrom(*scan);
    totals.set_scanned_bytes(totals.scanned_bytes() + scan->scanned_bytes());
    totals.set_scanned_records(totals.scanned_records() + scan->scanned_records());
  }
  co_return all;
}

// Moves the page from `scans` into `response`, and the cursor past it.
void TakePage(const Search& search, const storage::Selection& selection, ScanResponse& scans,
              Cursor& cursor, SearchRecordsResponse& response) {
  for (admin::v1::Record* record : search::MergePage(search, scans)) {
    // A leader of the last release does not apply the time range.
    if (!search::IsInTimeRange(search, record->timestamp_ms())) continue;
    *response.add_records() = std::move(*record);
  }
  std::set<int32_t> unfinished(selection.partitions.begin(), selection.partitions.end());
  for (const auto& error : scans.unavailable()) unfinished.erase(error.partition());
  bool has_more_matches = false;
  for (const auto& scan : scans.partitions()) {
    cursor.positions[scan.partition()] = Offset(scan.position());
    if (search.ignore_new_records() && scan.has_end()) {
      cursor.ends.try_emplace(scan.partition(), scan.end());
    }
    if (scan.reached_end() || scan.has_next_timestamp_ms()) unfinished.erase(scan.partition());
    has_more_matches |= scan.has_next_timestamp_ms();
  }
  response.set_budget_exhausted(!unfinished.empty());
  response.set_reached_end(unfinished.empty() && !has_more_matches);
  response.mutable_skipped()->MergeFrom(scans.skipped());
  *response.mutable_unavailable() = scans.unavailable();
  std::ranges::sort(*response.mutable_unavailable(), {}, &admin::v1::PartitionError::partition);
}

std::string TailTokenOf(const storage::Selection& selection, const ScanResponse& scans) {
  Cursor tail{selection.topic, false, selection.partition_count, {}};
  for (const auto& scan : scans.partitions()) {
    tail.positions[scan.partition()] = Offset(scan.first_position());
  }
  return search::PageTokenOf(tail);
}

// Scans until there is something to return, or wait_ms is over.
host::Task<SearchRecordsResponse> FindPage(const storage::InternalClient& client,
                                           const host::Caller& caller, const Search& search,
                                           const storage::Selection& selection, Cursor cursor) {
  const host::Clock& clock = client.host().clock;
  const Instant wait_until = clock.Now() + std::chrono::milliseconds(search.wait_ms());
  const bool is_first_page = cursor.positions.empty();
  SearchRecordsResponse response;
  while (true) {
    ScanResponse scans = co_await ScanLeaders(client, caller, search, selection, cursor, response);
    TakePage(search, selection, scans, cursor, response);
    if (cursor.is_newest_first && is_first_page) {
      response.set_tail_page_token(TailTokenOf(selection, scans));
    }
    const bool waits = !cursor.is_newest_first && response.records().empty() &&
                       response.reached_end() && clock.Now() < wait_until &&
                       response.scanned_bytes() < search.max_scan_bytes();
    if (!waits) break;
    co_await host::Sleep(client.host(),
                         std::min(TailIntervalOf(selection), wait_until - clock.Now()));
  }
  const bool is_last =
      cursor.is_newest_first && response.reached_end() && response.unavailable().empty();
  if (!is_last) response.set_next_page_token(search::PageTokenOf(cursor));
  co_return response;
}

}  // namespace

host::Task<Answer<SearchRecordsResponse>> SearchRecords(storage::InternalClient client,
                                                        host::Caller caller, Search request) {
  auto search = search::WithinLimits(std::move(request));
  if (!search) co_return std::unexpected(search.error());
  const auto selection =
      client.Select(search->name(), {search->partitions().begin(), search->partitions().end()});
  if (!selection) co_return std::unexpected(selection.error());
  auto cursor = CursorOf(*search, *selection);
  if (!cursor) co_return std::unexpected(cursor.error());
  const auto slot = client.reads().Acquire();
  if (!slot) co_return std::unexpected(slot.error());
  const auto filter = co_await host::Computed(
      client.host().work, [&] { return search::RecordFilter::Compile(*search); });
  if (!filter) co_return std::unexpected(filter.error());
  const auto quota = co_await client.As({caller}).AwaitQuota(security::QuotaType::kFetch);
  if (!quota) co_return std::unexpected(quota.error());

  // A search is charged after it has read, so it reads no more than a second's worth.
  if (*quota && (*quota)->rate < static_cast<double>(search->max_scan_bytes())) {
    search->set_max_scan_bytes(std::max<int64_t>(1, static_cast<int64_t>((*quota)->rate)));
  }
  search->clear_name();
  search->clear_partitions();
  search->clear_page_token();
  auto response = co_await FindPage(client, caller, *search, *selection, std::move(*cursor));
  client.Charge(*quota, static_cast<size_t>(response.scanned_bytes()));
  co_return response;
}

}  // namespace weir::record_service
