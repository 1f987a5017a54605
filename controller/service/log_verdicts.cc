// SPDX-License-Identifier: Apache-2.0
#include "controller/service/log_verdicts.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <variant>

#include "common/base/error_code.h"
#include "common/base/ids.h"
#include "common/metadata/log_report.h"
#include "controller/decide/log_reports.h"
#include "controller/decide/outcomes.h"
#include "proto/node/session.pb.h"

namespace weir::service {
namespace {

constexpr int64_t kWaitedMaxMs = 3'600'000;

metadata::ReplicaLog ReplicaLogOf(const node::v1::LogReports::Log& log) {
  return {.node = NodeId(log.node_id()),
          .node_epoch = NodeEpoch(log.node_epoch()),
          .start = Offset(log.start_offset()),
          .end = Offset(std::max<int64_t>(log.end_offset(), 0)),
          .last_epoch = LeaderEpoch(log.last_epoch()),
          .previous_epoch = LeaderEpoch(log.previous_epoch()),
          .previous_epoch_end = Offset(log.previous_epoch_end()),
          .corrupt_end = Offset(log.corrupt_end()),
          .is_unsure = log.is_unsure(),
          .may_lack_end = log.may_lack_end()};
}

metadata::LogReport LogReportOf(const node::v1::LogReports::Report& sent) {
  metadata::LogReport report{
      .leader_epoch = LeaderEpoch(sent.leader_epoch()),
      .partition_epoch = PartitionEpoch(sent.partition_epoch()),
      .leader = ReplicaLogOf(sent.leader()),
      .awaits_confirmation = sent.awaits_confirmation(),
      .waited = std::chrono::milliseconds(std::clamp<int64_t>(sent.waited_ms(), 0, kWaitedMaxMs)),
      .saved_high_watermark = Offset(sent.saved_high_watermark()),
      .has_followed = sent.has_followed()};
  for (const auto& follower : sent.followers()) report.followers.push_back(ReplicaLogOf(follower));
  if (sent.has_corrupt_start()) report.corrupt_start = Offset(sent.corrupt_start());
  if (sent.has_uncommitted_corrupt_start()) {
    report.uncommitted_corrupt_start = Offset(sent.uncommitted_corrupt_start());
  }
  return report;
}

}  // namespace

decide::LogReports CommandFor(NodeId node, NodeEpoch epoch, const node::v1::LogReports& reports) {
  decide::LogReports command{.node = node, .node_epoch = epoch};
  for (const auto& report : reports.reports()) {
    const PartitionId id{TopicId::FromBytes(report.topic_id()).value_or(TopicId()),
                         PartitionIndex(report.partition())};
    command.reports.emplace_back(id, LogReportOf(report));
  }
  return command;
}

node::v1::LogVerdicts VerdictsOn(const node::v1::LogReports& reports,
                                 const Answer<decide::Outcome>& outcome) {
  const auto* compared = outcome ? std::get_if<decide::LogsCompared>(&*outcome) : nullptr;
  node::v1::LogVerdicts verdicts;
  size_t index = 0;
  for (const auto& report : reports.reports()) {
    auto* verdict = verdicts.add_verdicts();
    verdict->set_topic_id(report.topic_id());
    verdict->set_partition(report.partition());
    verdict->set_report_id(report.report_id());
    verdict->set_is_confirmed(compared != nullptr && compared->is_confirmed.at(index++));
  }
  return verdicts;
}

}  // namespace weir::service
