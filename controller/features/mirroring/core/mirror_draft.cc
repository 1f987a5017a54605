// SPDX-License-Identifier: Apache-2.0
#include "controller/features/mirroring/core/mirror_draft.h"

#include <glog/logging.h>

#include <algorithm>

#include "common/base/excerpt.h"
#include "common/metadata/mirror_records.h"
#include "common/metadata/topic_name.h"
#include "controller/features/mirroring/core/decisions.h"

namespace weir::decide {
namespace {

constexpr size_t kOmissionBytesMax = 1'000;

}  // namespace

const metadata::MirroredTopic* MirrorDraft::OwnTopic(const TopicId& id) const {
  const metadata::MirroredTopic* topic = image_.mirrored_topics.Find(id);
  return topic != nullptr && topic->mirror == name_ ? topic : nullptr;
}

bool MirrorDraft::has_ended() const {
  return mirror().is_finished &&
         std::ranges::none_of(image_.mirrored_topics, [&](const auto& entry) {
           return entry.second.mirror == name_ &&
                  entry.second.phase == metadata::MirrorPhase::kPromoting;
         });
}

void MirrorDraft::SetMirror(const metadata::Mirror& mirror) {
  CHECK(empty());
  const metadata::Mirror* stored = image_.mirrors.Find(name_);
  if (stored != nullptr && *stored == mirror) return;
  Draft step(image_);
  step.Add(metadata::ToRecord(mirror));
  CHECK(Merge(std::move(step))) << "the limits keep a mirror within one entry";
}

std::set<std::string> MirrorDraft::PromotedTopicsOf(const std::string& mirror) const {
  std::set<std::string> promoted;
  for (const auto& [id, topic] : image_.mirrored_topics) {
    if (topic.mirror == mirror && topic.phase >= metadata::MirrorPhase::kSealing)
      promoted.insert(image_.topics.Find(id)->name);
  }
  return promoted;
}

Answer<void> MirrorDraft::Merge(Draft step) {
  if (step.empty()) return {};
  metadata::Image image = step.image();
  const metadata::v1::Entry added = *std::move(step).Finish(Decided{}).entry;
  const size_t bytes = bytes_ + added.ByteSizeLong();
  const auto partitions = partitions_ + static_cast<int32_t>(std::ranges::count_if(
                                            added.records(), &metadata::v1::Record::has_partition));
  const bool fits = bytes + kLastRecordsBytes <= kEntryBytesMax;
  if (!empty() && (!fits || partitions > kPartitionsMax)) {
    MarkFull();
    return {};
  }
  if (!fits) {
    return Refuse(ErrorCode::kPolicyViolation,
                  "a topic has too many partitions and replicas to change in one entry of the "
                  "metadata log: use a lower replication factor");
  }
  entry_.MergeFrom(added);
  image_ = std::move(image);
  bytes_ = bytes;
  partitions_ = partitions;
  return {};
}

void MirrorDraft::Omit(const std::string& topic, const std::string& message) {
  if (omissions_.size() == kOmissionsMax) return;
  omissions_.push_back(
      {Excerpt(topic, metadata::kTopicNameMax), Excerpt(message, kOmissionBytesMax)});
}

Decision MirrorDraft::Finish() && {
  return is_full_ ? FinishWith(DecidedInPart{}) : FinishWith(Decided{});
}

Decision MirrorDraft::FinishSync() && {
  return FinishWith(MirrorSynced{std::move(omissions_), is_full_});
}

Decision MirrorDraft::FinishWith(Outcome outcome) {
  if (!empty()) return {std::move(entry_), std::move(outcome)};
  CHECK(!is_full_) << "each entry makes progress";
  return {std::nullopt, std::move(outcome)};
}

metadata::MirroredPartition MirroredPartitionOf(const metadata::Image& image,
                                                const PartitionId& id) {
  const metadata::MirroredPartition* stored = image.mirrored_partitions.Find(id);
  return stored != nullptr ? *stored : metadata::MirroredPartition();
}

void SetMirrored(Draft& draft, const TopicId& id, const metadata::MirroredTopic& topic) {
  const metadata::MirroredTopic* stored = draft.image().mirrored_topics.Find(id);
  if (stored == nullptr || *stored != topic) draft.Add(metadata::ToRecord(id, topic));
}

void SetMirrored(Draft& draft, const PartitionId& id,
                 const metadata::MirroredPartition& partition) {
  if (MirroredPartitionOf(draft.image(), id) == partition) return;
  draft.Add(metadata::ToRecord(id, partition));
}

}  // namespace weir::decide
