// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/strings.h"
#include "common/metadata/topic_config.h"
#include "proto/node/mirror_comparison.pb.h"
#include "storage/features/mirroring/compare/local_log.h"
#include "storage/features/mirroring/compare/methods.h"
#include "storage/features/mirroring/compare/source_log.h"
#include "storage/features/mirroring/core/problem.h"
#include "storage/features/mirroring/source/topics.h"

namespace weir::mirror {
namespace {

using admin::v1::VerifyMirrorResponse;
using node::v1::VerifyPosition;

constexpr Duration kPageTime = std::chrono::seconds(3);
constexpr Duration kPageTimeMax = std::chrono::seconds(60);
constexpr size_t kPagePartitionsMax = 500;
constexpr int kPageSlicesMax = 1000;
constexpr size_t kVerifiedSliceBytes = 1 << 20;

Answer<VerifyPosition> PositionIn(const std::string& token) {
  VerifyPosition position;
  const std::optional<std::string> bytes = FromHex(token);
  if (bytes && position.ParseFromString(*bytes) && position.partition() >= 0 &&
      position.offset() >= 0 && position.end() >= 0) {
    return position;
  }
  return Refuse(ErrorCode::kInvalidRequest,
                "page_token must be the next_page_token of the previous page");
}

struct VerifiedPartition {
  PartitionId id;
  kafka::client::TopicPartition name;
};

// One more than a page has, if there are more.
std::vector<VerifiedPartition> PartitionsFrom(const metadata::Image& image,
                                              const TopicsByName& topics,
                                              const VerifyPosition& from) {
  std::vector<VerifiedPartition> partitions;
  for (auto at = topics.lower_bound(from.topic()); at != topics.end(); ++at) {
    const auto& [name, id] = *at;
    const int32_t count = image.PartitionCount(id);
    for (int32_t i = name == from.topic() ? from.partition() : 0; i < count; ++i) {
      partitions.push_back({{id, PartitionIndex(i)}, {name, i}});
      if (partitions.size() > kPagePartitionsMax) return partitions;
    }
  }
  return partitions;
}

bool IsGone(const Refusal& refusal) {
  return refusal.code == ErrorCode::kUnknownTopicOrPartition ||
         refusal.code == ErrorCode::kInconsistentTopicId;
}

// Compares partitions in their order, until its time is up.
class VerifyPage {
 public:
  VerifyPage(const storage::ShardCore& core, admin::v1::MirrorSpec spec,
             std::vector<VerifiedPartition> partitions, VerifyPosition from)
      : core_(core),
        spec_(std::move(spec)),
        partitions_(std::move(partitions)),
        position_(std::move(from)) {}

  AdminCall<VerifyMirrorResponse> Run(Link link) {
    const auto source = co_await ReadBounds(std::move(link.client));
    if (!source) co_return std::unexpected(source.error());
    deadline_ = core_.host.clock.Now() + kPageTime;
    for (size_t i = 0; i < partitions_.size(); ++i) {
      MoveTo(partitions_[i].name);
      if (i == kPagePartitionsMax || IsTimeUp()) co_return Unfinished();
      const Answer<bool> is_finished = co_await Verify(*source, partitions_[i]);
      if (!is_finished) co_return std::unexpected(is_finished.error());
      if (!*is_finished) co_return Unfinished();
      response_.set_partition_count(response_.partition_count() + 1);
    }
    co_return response_;
  }

 private:
  // This side is read first, so a source that ends below it has really lost records.
  AdminCall<SourceCluster> ReadBounds(kafka::client::Client client) {
    std::vector<PartitionId> ids;
    std::vector<std::string> topics;
    std::vector<kafka::client::TopicPartition> names;
    for (const auto& [id, name] : partitions_) {
      ids.push_back(id);
      names.push_back(name);
      if (topics.empty() || topics.back() != name.topic) topics.push_back(name.topic);
    }
    auto local = co_await ReadLocalBounds(&core_, std::move(ids));
    if (!local) co_return std::unexpected(local.error());
    local_bounds_ = *std::move(local);
    const auto described = co_await client.Metadata(std::move(topics));
    if (!described) co_return std::unexpected(AsSourceError(described.error()));
    const SourceCluster source{core_.host, client, *described};
    source_bounds_ = co_await ReadSourceBounds(source, std::move(names));
    image_ = core_.image();
    co_return source;
  }

  void MoveTo(const kafka::client::TopicPartition& name) {
    if (position_.topic() == name.topic && position_.partition() == name.partition) return;
    position_.Clear();
    position_.set_topic(name.topic);
    position_.set_partition(name.partition);
  }

  // A page always gets further than the one before.
  bool IsTimeUp() const {
    return slices_ >= kPageSlicesMax || (slices_ > 0 && core_.host.clock.Now() >= deadline_);
  }

  VerifyMirrorResponse Unfinished() {
    response_.set_next_page_token(LowerHex(position_.SerializeAsString()));
    return response_;
  }

  // What was written here from the promotion on is not the source's.
  AdminCall<Offset> CopiedEnd(LogReader& local, PartitionId id) const {
    const Offset committed = local_bounds_.at(id).high_watermark;
    const metadata::MirrorPhase phase = image_.mirrored_topics.Find(id.topic)->phase;
    if (phase < metadata::MirrorPhase::kSealing) co_return committed;
    const metadata::MirroredPartition* stored = image_.mirrored_partitions.Find(id);
    if (stored == nullptr) co_return Offset(0);
    if (phase == metadata::MirrorPhase::kPromoted)
      co_return std::min(committed, stored->copied_end);
    const auto last = co_await local.EndOf(stored->first_local_epoch - 1);
    if (!last) co_return std::unexpected(last.error());
    co_return std::min(committed, last->has_value() ? (*last)->end : Offset(0));
  }

  // A partition that the source lacks is as an empty one.
  Answer<LogBounds> SourceBoundsOf(const SourceCluster& source,
                                   const kafka::client::TopicPartition& name) const {
    if (source.metadata->Find(name) == nullptr) return LogBounds();
    const Answer<LogBounds>& bounds = source_bounds_.at(name);
    if (!bounds) return std::unexpected(AsSourceError(name, bounds.error()));
    return bounds;
  }

  // Returns whether the partition is finished.
  AdminCall<bool> Verify(SourceCluster source, VerifiedPartition partition) {
    const auto& [id, name] = partition;
    const metadata::MirroredTopic* copy = image_.mirrored_topics.Find(id.topic);
    if (copy == nullptr) co_return true;
    const LogBounds here = local_bounds_.at(id);
    if (const auto topic = FindSourceTopic(*source.metadata, name.topic, copy->source_id); !topic) {
      if (!IsGone(topic.error())) co_return std::unexpected(AsSourceError(topic.error()));
      Report(name, {.difference = LogDifference{here.start, topic.error().message}});
      co_return true;
    }
    const Answer<LogBounds> there = SourceBoundsOf(source, name);
    if (!there) co_return std::unexpected(there.error());
    LocalLogReader local(core_, id);
    ComparisonTally tally;
    if (!position_.has_end()) {
      const Answer<Offset> end = co_await CopiedEnd(local, id);
      if (!end) co_return std::unexpected(end.error());
      const Offset from = std::min(std::max(here.start, there->start), *end);
      tally.uncompared_offsets = std::max<int64_t>(from - std::min(here.start, there->start), 0);
      position_.set_offset(from.value());
      position_.set_end(end->value());
    }
    SourceLogReader remote(source, name);
    LogComparison logs(local, remote, core_.host.work, RulesOf(id), kVerifiedSliceBytes);
    const Offset to =
        std::min({Offset(position_.end()), here.high_watermark, there->high_watermark});
    while (Offset(position_.offset()) < to && !tally.difference && !IsTimeUp()) {
      const auto next = co_await logs.CompareNext(Offset(position_.offset()), to, tally);
      if (!next) co_return std::unexpected(next.error());
      position_.set_offset(next->value());
      ++slices_;
    }
    const bool has_reached_end = Offset(position_.offset()) >= to;
    if (has_reached_end && !tally.difference) CompareEnds(*there, tally);
    Report(name, tally);
    co_return has_reached_end || tally.difference.has_value();
  }

  ComparisonRules RulesOf(const PartitionId& id) const {
    ComparisonRules rules = LocalRulesOf(image_, id);
    rules.is_source_compacted =
        rules.is_local_compacted || !CopiesSetting(spec_, position_.topic(), "cleanup.policy");
    rules.local_kept_from =
        KeptFrom(metadata::TopicConfigOf(image_, id.topic).compaction_lag_ms_min,
                 core_.host.clock.WallNow());
    return rules;
  }

  void CompareEnds(const LogBounds& source, ComparisonTally& tally) const {
    const Offset end(position_.end());
    if (end <= source.high_watermark) {
      tally.uncompared_offsets += source.high_watermark - std::max(end, source.start);
      return;
    }
    tally.difference = {
        source.high_watermark,
        "the source's log ends here, and the copy at offset " + std::to_string(end.value())};
  }

  void Report(const kafka::client::TopicPartition& name, const ComparisonTally& tally) {
    response_.set_batch_count(response_.batch_count() + tally.batch_count);
    response_.set_bytes(response_.bytes() + tally.bytes);
    response_.set_uncompared_offsets(response_.uncompared_offsets() + tally.uncompared_offsets);
    if (!tally.difference) return;
    VerifyMirrorResponse::Difference& difference = *response_.add_differences();
    difference.set_topic(name.topic);
    difference.set_partition(name.partition);
    difference.set_offset(tally.difference->offset.value());
    difference.set_message(PrintableExcerpt(tally.difference->message));
  }

  const storage::ShardCore& core_;
  const admin::v1::MirrorSpec spec_;
  const std::vector<VerifiedPartition> partitions_;
  VerifyPosition position_;
  // It is taken after the bounds, so that it knows of a promotion whose markers they include.
  metadata::Image image_;
  std::map<PartitionId, LogBounds> local_bounds_;
  std::map<kafka::client::TopicPartition, Answer<LogBounds>> source_bounds_;
  Instant deadline_;
  int slices_ = 0;
  VerifyMirrorResponse response_;
};

}  // namespace

AdminCall<VerifyMirrorResponse> VerifyMirror(MirrorDirectory mirrors,
                                             admin::v1::VerifyMirrorRequest request) {
  const auto from = PositionIn(request.page_token());
  if (!from) co_return std::unexpected(from.error());
  const auto mirror = co_await mirrors.FindLatest(request.name());
  if (!mirror) co_return std::unexpected(mirror.error());
  const auto definition = StoredDefinition(*mirror);
  if (!definition) co_return std::unexpected(definition.error());
  const auto topics = SelectTopics(MirroredTopicsOf(mirrors.image(), mirror->name),
                                   request.topics(), "the topics of mirror " + mirror->name);
  if (!topics) co_return std::unexpected(topics.error());
  auto partitions = PartitionsFrom(mirrors.image(), *topics, *from);
  if (partitions.empty()) co_return VerifyMirrorResponse();
  VerifyPage page(mirrors.core(), definition->spec, std::move(partitions), *from);
  co_return co_await mirrors.WithSource<VerifyMirrorResponse>(
      *definition, mirror->source_cluster_id, kPageTimeMax,
      std::bind_front(&VerifyPage::Run, &page));
}

}  // namespace weir::mirror
