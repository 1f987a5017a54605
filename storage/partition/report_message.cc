// SPDX-License-Identifier: Apache-2.0
#include "storage/partition/report_message.h"

#include <chrono>

#include "common/base/ids.h"
#include "common/metadata/log_report.h"
#include "proto/node/session.pb.h"
#include "storage/partition/proto_ids.h"
#include "storage/replica/effects.h"

namespace weir::partition {
namespace {

void PutLog(const metadata::ReplicaLog& log, node::v1::LogReports::Log* out) {
  out->set_node_id(log.node.value());
  out->set_node_epoch(log.node_epoch.value());
  out->set_start_offset(log.start.value());
  out->set_end_offset(log.end.value());
  out->set_last_epoch(log.last_epoch.value());
  out->set_previous_epoch(log.previous_epoch.value());
  out->set_previous_epoch_end(log.previous_epoch_end.value());
  out->set_corrupt_end(log.corrupt_end.value());
  out->set_is_unsure(log.is_unsure);
  out->set_may_lack_end(log.may_lack_end);
}

}  // namespace

node::v1::LogReports::Report ReportMessage(const PartitionId& id,
                                           const replica::ReportLogs& effect) {
  const metadata::LogReport& report = effect.report;
  node::v1::LogReports::Report out;
  PutId(id, &out);
  out.set_leader_epoch(report.leader_epoch.value());
  out.set_partition_epoch(report.partition_epoch.value());
  out.set_report_id(effect.report_id);
  PutLog(report.leader, out.mutable_leader());
  for (const metadata::ReplicaLog& log : report.followers) PutLog(log, out.add_followers());
  out.set_awaits_confirmation(report.awaits_confirmation);
  out.set_waited_ms(report.waited / std::chrono::milliseconds(1));
  out.set_saved_high_watermark(report.saved_high_watermark.value());
  out.set_has_followed(report.has_followed);
  if (report.corrupt_start) out.set_corrupt_start(report.corrupt_start->value());
  if (report.uncommitted_corrupt_start) {
    out.set_uncommitted_corrupt_start(report.uncommitted_corrupt_start->value());
  }
  return out;
}

}  // namespace weir::partition
