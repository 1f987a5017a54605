// SPDX-License-Identifier: Apache-2.0
#include "tests/workload/load.h"

#include <chrono>
#include <utility>
#include <vector>

namespace weir::workload {
namespace {

constexpr size_t kFloodRecordBytes = 32 << 10;
constexpr Duration kRereadPause = std::chrono::milliseconds(20);

}  // namespace

Flooding::Flooding(cluster::Cluster& cluster, std::string topic, size_t bytes_per_second, int acks)
    : host_(cluster.client_process().host()),
      topic_(std::move(topic)),
      bytes_per_second_(bytes_per_second),
      producer_(host_, cluster.routing(), {.acks = acks, .buffer_bytes = 2 << 20},
                [this](const client::effect::Settled& settled) {
                  acknowledged_ += settled.answer ? settled.batch->records.size() : 0;
                }) {
  SendNext();
}

void Flooding::SendNext() {
  producer_.Send(topic_, {.key = Bytes::FromString(std::to_string(host_.random.Next() % 64)),
                          .value = Bytes::FromString(std::string(kFloodRecordBytes, 'x')),
                          .timestamp = host_.clock.WallNow()});
  const Duration pause = Duration(std::chrono::seconds(1)) * kFloodRecordBytes / bytes_per_second_;
  host_.strand.RunAt(host_.clock.Now() + pause, lifetime_.Bind([this] { SendNext(); }));
}

Rereading::Rereading(cluster::Cluster& cluster, std::string topic)
    : cluster_(cluster), topic_(std::move(topic)) {
  Begin();
}

void Rereading::Begin() {
  const host::Host host = cluster_.client_process().host();
  client::Consumer::Events events{
      .records = [this](PartitionIndex,
                        const std::vector<client::ReadRecord>& read) { records_ += read.size(); },
      .end =
          [this, host](const Answer<void>&) {
            host.strand.RunAt(host.clock.Now() + kRereadPause, lifetime_.Bind([this] { Begin(); }));
          }};
  consumer_ = std::make_unique<client::Consumer>(
      host, cluster_.routing(), client::ConsumerConfig{.topic = topic_, .until_end = true},
      std::move(events));
  consumer_->Start();
}

}  // namespace weir::workload
