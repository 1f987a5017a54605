// SPDX-License-Identifier: Apache-2.0
#include "tests/scenario/trimming.h"

#include "common/base/bytes.h"
#include "common/metadata/image.h"
#include "proto/log/log.pb.h"

namespace weir::scenario {

void Trimming::Tick() {
  for (const auto& [partition, end] : history_.ends()) Trim(partition, end);
  cluster_.world().After(interval_, lifetime_.Bind([this] { Tick(); }));
}

// It keeps at least half of the records, so that there is something to lose.
void Trimming::Trim(PartitionIndex partition, Offset end) {
  if (cluster_.active() == nullptr) return;
  const metadata::Image& image = cluster_.metadata();
  const metadata::Topic* topic = image.TopicNamed(topic_);
  if (topic == nullptr) return;
  const NodeId leader = image.partitions.Find({topic->id, partition})->leader;
  if (leader == kNoNode) return;
  Offset& start = starts_[partition];
  start = Offset(cluster_.world().chance().Between(start.value(), end.value() / 2));
  history_.AllowStart(partition, start);
  weir::log::v1::DeleteRecordsRequest request;
  request.set_topic_id(topic->id.ToBytes());
  request.set_partition(partition.value());
  request.set_before(start.value());
  cluster_.client_process().host().network.Call(
      cluster_.bootstrap().at(leader.value() - 1), "/weir.log.v1.Log/DeleteRecords",
      {Bytes::FromString(request.SerializeAsString())}, interval_,
      [](const auto& /*status*/, const auto& /*response*/) {});
}

}  // namespace weir::scenario
