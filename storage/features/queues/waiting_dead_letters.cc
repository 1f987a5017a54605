// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/waiting_dead_letters.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "common/api/caveats.h"
#include "common/metadata/internal_topics.h"
#include "proto/admin/coordinators.pb.h"
#include "storage/coordinator/lag_survey.h"
#include "storage/features/queues/redriver.h"

namespace weir::queues {
namespace {

constexpr std::string_view kWaitingField = "waiting_dead_letters";

// A queue that was never redriven has no such group, and so no positions.
host::Task<Answer<admin::v1::Group>> DescribeRedrive(coordinator::Peers* peers, std::string queue) {
  const std::string id = RedriveGroupOf(queue);
  const auto home = metadata::HomeOf(peers->image(), metadata::kOffsetsTopic, id);
  admin::v1::GetGroupRequest request;
  request.set_name("groups/" + id);
  auto group = co_await peers->Ask(home ? peers->LeaderOf(*home) : kNoNode,
                                   admin::v1::Groups::kGetGroup, std::move(request));
  if (!group && group.error().code == ErrorCode::kGroupIdNotFound) co_return admin::v1::Group();
  co_return group;
}

std::set<metrics::Reader> ReadersOfRedrive(const metadata::Image& image, const std::string& name,
                                           const admin::v1::Group& redrive) {
  std::map<int32_t, int64_t> committed;
  for (const admin::v1::Group::Position& each : redrive.positions()) {
    if (each.topic() == name) committed[each.partition()] = std::max<int64_t>(each.committed(), 0);
  }
  std::set<metrics::Reader> readers;
  const metadata::Topic* topic = image.TopicNamed(name);
  const int32_t count = topic == nullptr ? 0 : image.PartitionCount(topic->id);
  for (int32_t index = 0; index < count; ++index) {
    readers.insert({{topic->id, PartitionIndex(index)}, Offset(committed[index])});
  }
  return readers;
}

}  // namespace

host::Task<void> AddWaitingDeadLetters(coordinator::Peers* peers, std::string group,
                                       std::string dead_letter_topic, admin::v1::Queue* queue) {
  const auto redrive = co_await DescribeRedrive(peers, std::move(group));
  if (!redrive) {
    MarkDeadLettersUnknown("The coordinator of the queue's redrives is unavailable.", *queue);
    co_return;
  }
  const auto readers = ReadersOfRedrive(peers->image(), dead_letter_topic, *redrive);
  const metrics::LagSurvey survey = co_await coordinator::SurveyLag(peers, readers);
  int64_t waiting = 0;
  for (const metrics::Reader& reader : readers) {
    const metrics::Lag lag = survey.LagOf(reader);
    if (!lag.is_known()) {
      MarkDeadLettersUnknown(lag.reason(), *queue);
      co_return;
    }
    waiting += lag.records;
  }
  queue->set_waiting_dead_letters(waiting);
  if (waiting == 0) co_return;
  api::AddCaveat(*queue, kWaitingField, api::kUpperBound,
                 "The dead-letter topic may also have records of other queues. "
                 "weir queue redrive --dry-run counts those of this one.");
}

void MarkDeadLettersUnknown(std::string_view reason, admin::v1::Queue& queue) {
  queue.set_waiting_dead_letters(-1);
  api::AddCaveat(queue, kWaitingField, api::kUnknown, reason);
}

}  // namespace weir::queues
