// SPDX-License-Identifier: Apache-2.0
#include "storage/coordinator/lag_survey.h"

#include <chrono>
#include <map>
#include <utility>
#include <vector>

#include "storage/coordinator/log_ranges.h"

namespace weir::coordinator {

host::Task<metrics::LagSurvey> SurveyLag(Peers* peers, std::set<metrics::Reader> readers,
                                         Duration timeout) {
  std::set<PartitionId> partitions;
  for (const metrics::Reader& reader : readers) partitions.insert(reader.partition);
  metrics::LogRanges ranges =
      co_await FindLogRanges(peers, std::move(partitions), /*timestamp_ms=*/-1, timeout);
  co_return co_await CountRecords(peers, std::move(ranges), std::move(readers), timeout);
}

host::Task<metrics::LagSurvey> CountRecords(Peers* peers, metrics::LogRanges ranges,
                                            std::set<metrics::Reader> readers, Duration timeout) {
  metrics::LagSurvey survey{.ranges = std::move(ranges)};
  std::map<NodeId, node::v1::CountRecordsRequest> requests;
  std::map<NodeId, std::vector<metrics::Reader>> asked;
  for (const metrics::Reader& reader : readers) {
    const auto span = survey.SpanToCount(reader);
    if (!span) continue;
    const NodeId leader = peers->LeaderOf(reader.partition);
    asked[leader].push_back(reader);
    requests[leader].set_wait_ms(timeout / 2 / std::chrono::milliseconds(1));
    node::v1::CountRecordsRequest::Span* added = requests[leader].add_spans();
    partition::PutId(reader.partition, added);
    added->set_first_offset(span->first.value());
    added->set_end_offset(span->end.value());
    added->set_includes_aborted(reader.isolation == metrics::Isolation::kUncommitted);
  }
  const auto responses =
      co_await peers->AskEach(node::v1::Coordination::kCountRecords, std::move(requests), timeout);
  for (const auto& [leader, response] : responses) {
    if (!response || response->counts_size() != std::ssize(asked[leader])) continue;
    auto reader = asked[leader].begin();
    for (const node::v1::CountRecordsResponse::Count& count : response->counts()) {
      survey.counts[*reader++] = count;
    }
  }
  co_return survey;
}

}  // namespace weir::coordinator
