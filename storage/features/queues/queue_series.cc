// SPDX-License-Identifier: Apache-2.0
#include "storage/features/queues/queue_series.h"

#include <chrono>
#include <string>

namespace weir::queues {
namespace {

using telemetry::Labels;
using telemetry::Sheet;

// A figure that is unknown has no series: 0 would tell an autoscaler that the queue is empty.
void PutBacklog(Sheet& sheet, const admin::v1::Backlog& backlog, const Labels& labels) {
  for (const admin::v1::Caveat& caveat : backlog.caveats()) {
    const bool is_depth = caveat.field() == "depth";
    sheet.Caveat(is_depth ? "weir_queue_depth_records" : "weir_queue_in_flight_records",
                 caveat.kind(), labels);
  }
  if (backlog.depth() >= 0) {
    sheet.Gauge("weir_queue_depth_records",
                "Records that the queue has not finished, including those in flight and delayed. "
                "Absent while a leader is unavailable.",
                backlog.depth(), labels);
  }
  if (backlog.in_flight() >= 0) {
    sheet.Gauge("weir_queue_in_flight_records", "Records that a consumer has locked.",
                backlog.in_flight(), labels);
  }
  if (backlog.oldest_age_ms() >= 0) {
    sheet.Gauge("weir_queue_oldest_record_age_seconds",
                "The age of the oldest unfinished record, by its timestamp; 0 if there is none.",
                std::chrono::milliseconds(backlog.oldest_age_ms()), labels);
  }
  sheet.Gauge("weir_queue_delayed_records",
              "Records that wait for their delay or for a retry, as of the queue's last consumer.",
              backlog.delayed(), labels);
  sheet.Counter("weir_queue_dead_letters_total", "Records that were written as dead letters.",
                backlog.dead_letter_count(), labels);
  sheet.Gauge("weir_queue_expired_records",
              "Records that retention or a trim has deleted before the queue had finished them.",
              backlog.expired_count(), labels);
  sheet.Gauge("weir_queue_dead_letters_failing",
              "1 while dead letters cannot be written; weir queue describe says why.",
              !backlog.dead_letter_error().empty(), labels);
}

}  // namespace

void PutQueues(Sheet& sheet, const std::vector<admin::v1::Queue>& queues) {
  for (const admin::v1::Queue& queue : queues) {
    const std::string group = queue.name().substr(queue.name().find('/') + 1);
    sheet.Gauge("weir_queue_members", "Share consumers of the queue. gRPC receivers do not count.",
                queue.member_count(), {{"group", group}});
    for (const admin::v1::Queue::Topic& each : queue.topics()) {
      PutBacklog(sheet, each.backlog(), {{"group", group}, {"topic", each.topic()}});
    }
  }
}

}  // namespace weir::queues
