// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/metrics/mirror_series.h"

#include <glog/logging.h>

#include <algorithm>
#include <chrono>
#include <map>
#include <utility>

#include "common/api/caveats.h"
#include "common/metadata/mirror.h"
#include "common/telemetry/partition_label.h"
#include "proto/admin/mirrors.pb.h"

namespace weir::mirror {
namespace {

using admin::v1::MirrorProblem;
using node::v1::CopyStatus;
using node::v1::ReadCopiesResponse;
using std::chrono::milliseconds;
using telemetry::Labels;
using telemetry::Sheet;

// The other causes never concern a partition.
constexpr std::pair<MirrorProblem::Cause, const char*> kCauseLabels[] = {
    {MirrorProblem::CAUSE_SOURCE_UNAVAILABLE, "source_unavailable"},
    {MirrorProblem::CAUSE_ACCESS_DENIED, "access_denied"},
    {MirrorProblem::CAUSE_OTHER_CLUSTER, "other_cluster"},
    {MirrorProblem::CAUSE_TOPIC_GONE, "topic_gone"},
    {MirrorProblem::CAUSE_DIVERGED, "diverged"},
    {MirrorProblem::CAUSE_EXPIRED, "expired"},
    {MirrorProblem::CAUSE_INVALID_BATCH, "invalid_batch"},
    {MirrorProblem::CAUSE_LOCAL, "local"},
};

void PutLag(Sheet& sheet, const std::string& mirror, const ReadCopiesResponse& copies,
            const metadata::Image& image, telemetry::Detail detail) {
  // A sheet adds up what has the same labels, which is wrong for times.
  std::map<Labels, int64_t> longest_ms;
  int64_t unknown_count = 0;
  for (const CopyStatus& copy : copies.copies()) {
    const auto id = TopicId::FromBytes(copy.topic_id());
    const metadata::Topic* topic = id ? image.topics.Find(*id) : nullptr;
    if (topic == nullptr) continue;
    const admin::v1::MirrorPartition& partition = copy.partition();
    const Labels labels = telemetry::WithPartition({{"mirror", mirror}, {"topic", topic->name}},
                                                   PartitionIndex(partition.partition()), detail);
    longest_ms[labels] = std::max(longest_ms[labels], partition.lag_ms());
    if (partition.lag() < 0 || api::IsUnfoundedZero(partition, "lag", partition.lag())) {
      ++unknown_count;
      sheet.Caveat("weir_mirror_lag_records", api::kUnknown, labels);
      continue;
    }
    for (const admin::v1::Caveat& caveat : partition.caveats()) {
      sheet.Caveat("weir_mirror_lag_records", caveat.kind(), labels);
    }
    sheet.Gauge("weir_mirror_lag_records",
                "Offsets that a mirror has yet to copy, as of the source's last response, in the "
                "partitions that this node leads.",
                partition.lag(), labels);
  }
  for (const auto& [labels, lag_ms] : longest_ms) {
    sheet.Gauge("weir_mirror_lag_seconds",
                "Time since the copy last had all of the source's records, in the slowest "
                "partition that this node leads.",
                milliseconds(lag_ms), labels);
  }
  sheet.Gauge("weir_mirror_lag_unknown_partitions",
              "Partitions that weir_mirror_lag_records leaves out, because their leader has not "
              "heard from the source lately.",
              unknown_count, {{"mirror", mirror}});
}

void PutProgress(Sheet& sheet, const std::string& mirror, const ReadCopiesResponse& copies) {
  sheet.Counter("weir_mirror_copied_bytes_total",
                "Bytes of batches that this node has fetched from a mirror's source.",
                copies.copied_bytes(), {{"mirror", mirror}});
  std::map<MirrorProblem::Cause, int64_t> counts;
  for (const CopyStatus& copy : copies.copies()) ++counts[copy.partition().problem().cause()];
  for (const auto& [cause, label] : kCauseLabels) {
    sheet.Gauge("weir_mirror_stuck_partitions",
                "Partitions that this node leads and a mirror cannot copy, by cause.",
                counts[cause], {{"mirror", mirror}, {"cause", label}});
  }
}

int64_t SkippedOffsetsOf(const metadata::Image& image, const std::string& mirror) {
  int64_t sum = 0;
  for (const auto& [id, partition] : image.mirrored_partitions) {
    if (partition.skipped_offsets == 0) continue;
    const metadata::MirroredTopic* topic = image.mirrored_topics.Find(id.topic);
    if (topic != nullptr && topic->mirror == mirror) sum += partition.skipped_offsets;
  }
  return sum;
}

void PutWholeMirror(Sheet& sheet, const MirrorReading& reading, const metadata::Image& image,
                    WallTime now) {
  const metadata::Mirror* mirror = image.mirrors.Find(reading.name);
  CHECK(mirror != nullptr) << reading.name;
  const Labels labels = {{"mirror", reading.name}};
  sheet.Gauge("weir_mirror_paused", "1 while a mirror is paused.", mirror->is_paused, labels);
  sheet.Gauge("weir_mirror_skipped_offsets",
              "Offsets of a mirror's topics that the source deleted before they were copied.",
              SkippedOffsetsOf(image, reading.name), labels);
  if (mirror->is_finished) return;
  // A node that takes over while the source is unreachable must not make the offsets look fresh.
  const int64_t age_ms = reading.groups_age_ms >= 0
                             ? reading.groups_age_ms
                             : std::max<int64_t>(now.ms - mirror->created_at.ms, 0);
  sheet.Gauge("weir_mirror_group_sync_age_seconds",
              "Time since a mirror last copied group offsets. Until this node has done so, the "
              "mirror's age.",
              milliseconds(age_ms), labels);
}

}  // namespace

void PutMirrors(Sheet& sheet, const std::vector<MirrorReading>& readings,
                const metadata::Image& image, WallTime now, telemetry::Detail detail) {
  for (const MirrorReading& reading : readings) {
    if (reading.copies) {
      PutLag(sheet, reading.name, *reading.copies, image, detail);
      PutProgress(sheet, reading.name, *reading.copies);
    }
    if (reading.is_sync_node) PutWholeMirror(sheet, reading, image, now);
  }
}

}  // namespace weir::mirror
