// SPDX-License-Identifier: Apache-2.0
#include "controller/features/queues/findings.h"

#include <sstream>

#include "controller/service/report_entries.h"

namespace weir::service {
namespace {

using admin::v1::Finding;
using node::v1::HealthReport;

void AddStalledQueue(const decide::PartitionName& partition, int32_t node_id,
                     const node::v1::StalledQueue& stall, Findings& findings) {
  using node::v1::StalledQueue;
  const bool holds_dead_letters = stall.cause() == StalledQueue::CAUSE_DEAD_LETTERS;
  std::ostringstream message;
  message << "queue " << QuotedText(stall.group_id());
  if (holds_dead_letters) {
    message << " keeps " << stall.waiting_count() << " records of " << partition
            << " until their dead letters can be written, or the topic's retention deletes them: "
            << Legible(stall.error());
  } else {
    message << " reads no further in " << partition << ", where " << stall.waiting_count()
            << " records wait for a delay, a retry or their key. ";
    if (stall.cause() == StalledQueue::CAUSE_MEMORY) {
      message << "Raise --queue_memory_mib of node " << node_id;
    } else {
      message << "Raise the group's weir.share.partition.max.waiting.records";
    }
    message << ", or find out with weir queue describe what they wait for";
  }
  AddFinding(findings, Finding::SEVERITY_WARNING,
             holds_dead_letters ? "dead_letters_held" : "queue_stalled", ResourceName(partition),
             message);
}

}  // namespace

void FindStalledQueues(const HealthFacts& facts, Findings& findings) {
  for (const HealthReport& report : facts.reports) {
    for (const auto& stall : report.stalled_queues()) {
      if (const auto partition = LedPartition(facts.image, report, stall)) {
        AddStalledQueue(*partition, report.node_id(), stall, findings);
      }
    }
  }
}

}  // namespace weir::service
