// SPDX-License-Identifier: Apache-2.0
#include "tests/workload/bursting.h"

#include <utility>

#include "common/records/batch_builder.h"
#include "storage/kafka/schema/produce.h"

namespace weir::workload {

Bursting::Bursting(cluster::Cluster& cluster, BurstShape shape, checker::History& history)
    : host_(cluster.client_process().host()),
      shape_(std::move(shape)),
      history_(history),
      routing_(host_, cluster.kafka_bootstrap(), shape_.topic, [] {}) {}

void Bursting::Begin() { StartBurst(); }

void Bursting::After(Duration delay, void (Bursting::*step)()) {
  host_.strand.RunAt(host_.clock.Now() + delay, lifetime_.Bind([this, step] { (this->*step)(); }));
}

void Bursting::StartBurst() {
  if (has_ended_) return;
  const auto& partitions = routing_.partitions();
  const size_t partition = partitions.empty() ? 0 : host_.random.Next() % partitions.size();
  if (!idle() || partitions.empty() || partitions[partition].leader == kNoNode) {
    routing_.Refresh();
    return After(kafka::kRetryBackOff, &Bursting::StartBurst);
  }
  burst_ = {.key = "burst-" + std::to_string(++bursts_),
            .partition = static_cast<int32_t>(partition),
            .leader = partitions[partition].leader,
            .version = kafka::DrawVersion<kafka::ProduceApi>(host_.random)};
  SendSome();
}

// Requests keep arriving while the node answers earlier ones, as from a producer's I/O thread.
void Bursting::SendSome() {
  const bool may_send = !has_ended_ && !burst_.has_failed;
  for (auto count = 1 + host_.random.Next() % 100;
       may_send && count > 0 && burst_.sent < shape_.requests; --count) {
    Send({burst_.key, burst_.sent++});
  }
  if (idle()) return After(shape_.pause, &Bursting::StartBurst);
  const bool has_more = may_send && burst_.sent < shape_.requests;
  const Duration gap = std::chrono::microseconds(host_.random.Next() % 4000);
  After(has_more ? gap : kafka::kRetryBackOff, &Bursting::SendSome);
}

// Nothing is retried, since a retry without idempotence may duplicate and reorder.
void Bursting::Send(const checker::Written& record) {
  records::BatchBuilder batch;
  batch.Add(host_.clock.WallNow(), record.key, checker::ValueOf(record));
  kafka::ProduceRequest request{.acks = -1, .timeout_ms = 4000};
  request.topic_data.push_back(
      {.name = routing_.topic(),
       .topic_id = routing_.topic_id(),
       .partition_data = {{.index = burst_.partition, .records = Pieces{batch.Build()}}}});
  history_.Sent(record, host_.clock.Now());
  ++in_flight_;
  auto answered = [this, record](const kafka::ProduceResponse* response) {
    --in_flight_;
    const auto* result = response ? &response->responses.at(0).partition_responses.at(0) : nullptr;
    if (result != nullptr && result->error_code == 0) {
      history_.Acknowledged(record, PartitionIndex(result->index), Offset(result->base_offset));
    } else {
      burst_.has_failed = true;
      routing_.Refresh();
    }
  };
  routing_.LineTo(burst_.leader).Ask<kafka::ProduceApi>(request, burst_.version, answered);
}

}  // namespace weir::workload
