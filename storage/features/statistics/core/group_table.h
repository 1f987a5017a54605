// SPDX-License-Identifier: Apache-2.0
// Selects, sorts and summarizes consumer groups and their partitions. Pure.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "common/metadata/image.h"
#include "proto/admin/coordinators.pb.h"
#include "proto/admin/statistics.pb.h"
#include "storage/coordinator/group/state.h"
#include "storage/features/statistics/core/listing.h"

namespace weir::statistics {

inline constexpr std::string_view kGroupPrefix = "groups/";
inline constexpr int64_t kUnknownLag = -1;
inline constexpr int32_t kLagPageSizeMax = 100;

// Whether a response may mention the topic.
using TopicFilter = std::function<bool(const std::string& topic)>;

struct GroupRow {
  std::string id;
  std::string protocol;
  std::string state;
  int32_t member_count = 0;
};
GroupRow GroupRowOf(const admin::v1::Group& group);

// Also validates the request's state.
Answer<Paging> ParseGroupPaging(const admin::v1::ListGroupStatisticsRequest& request);
// By the request's search and state.
bool Matches(const GroupRow& row, const admin::v1::ListGroupStatisticsRequest& request);
std::vector<const GroupRow*> GroupPage(std::vector<const GroupRow*> rows, const Paging& paging);

// The groups in one partition of __consumer_offsets that have offsets or assignments in `topic`.
std::vector<std::string> GroupsReading(const coordinator::group::State& state,
                                       const metadata::Topic& topic);

// kUnknownLag where the lag of one partition is unknown: a partial sum would look like progress.
std::map<std::string, int64_t> LagByTopic(const admin::v1::Group& group);

// The entry of a group whose coordinator did not describe it.
admin::v1::GroupStatistics WithUnknownLag(const GroupRow& row);
admin::v1::GroupStatistics Summarize(const admin::v1::Group& group, const TopicFilter& shows);

Answer<Paging> ParseLagPaging(const admin::v1::GetGroupLagRequest& request);

struct LagPage {
  // Without history. Each lag_ms is 0 if the lag is 0, and unknown otherwise.
  admin::v1::GetGroupLagResponse response;
  // The first unread offset of each of its partitions.
  std::vector<Offset> next_offsets;
};
LagPage LagPageOf(const admin::v1::Group& group, const TopicFilter& shows, const Paging& paging);

}  // namespace weir::statistics
