// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/admin/core/description.h"

#include <algorithm>
#include <set>
#include <utility>

#include "common/base/excerpt.h"
#include "common/metadata/topic_name.h"
#include "common/text/nearest.h"
#include "storage/features/mirroring/admin/core/definition.h"
#include "storage/features/mirroring/core/lag_caveats.h"
#include "storage/features/mirroring/core/problem.h"

namespace weir::mirror {
namespace {

using admin::v1::MirrorPartition;
using admin::v1::MirrorProblem;
using admin::v1::MirrorTopic;
using metadata::MirroredPartition;
using metadata::MirroredTopic;
using metadata::MirrorPhase;

constexpr int kProblemsMax = 20;
constexpr std::string_view kUnheardReason = "The source's end is not known for some partitions.";

int64_t MillisecondsBehind(const MirroredTopic& topic, WallTime at) {
  return std::max<int64_t>(0, at.ms - topic.caught_up_at.ms);
}

MirrorPartition PromotedPartition(const MirroredTopic& topic, const MirroredPartition& stored) {
  MirrorPartition partition;
  const int64_t lost = stored.lost_offsets;
  partition.set_high_watermark(-1);
  partition.set_source_high_watermark(lost < 0 ? -1 : stored.copied_end.value() + lost);
  partition.set_lag(lost);
  partition.set_lag_ms(topic.is_failover ? MillisecondsBehind(topic, topic.phase_since) : 0);
  if (topic.is_failover && lost >= 0) {
    api::AddCaveat(partition, "lag", api::kPartial,
                   "It lacks what the source received after the mirror last heard from it.");
  }
  partition.set_open_transactions(stored.aborted_transactions);
  partition.set_copied_end_offset(stored.copied_end.value());
  return partition;
}

MirrorPartition UnknownPartition(const MirroredTopic& topic, WallTime now) {
  MirrorPartition partition;
  partition.set_high_watermark(-1);
  partition.set_source_high_watermark(-1);
  partition.set_lag(-1);
  partition.set_lag_ms(MillisecondsBehind(topic, now));
  partition.set_copied_end_offset(-1);
  return partition;
}

MirrorPartition DescribePartition(const metadata::Image& image, const PartitionId& id,
                                  const MirrorObservation& observed) {
  const MirroredTopic& topic = *image.mirrored_topics.Find(id.topic);
  const MirroredPartition* found = image.mirrored_partitions.Find(id);
  const MirroredPartition stored = found != nullptr ? *found : MirroredPartition();
  const auto copy = observed.copies.find(id);
  MirrorPartition partition = !topic.is_read_only() ? PromotedPartition(topic, stored)
                              : copy != observed.copies.end()
                                  ? copy->second.partition()
                                  : UnknownPartition(topic, observed.at);
  partition.set_partition(id.index.value());
  partition.set_skipped_offsets(stored.skipped_offsets);
  if (topic.is_read_only() && image.partitions.Find(id)->leader == kNoNode) {
    MirrorProblem& problem = *partition.mutable_problem();
    problem = MessageOf({Causes::CAUSE_LOCAL, "the partition has no leader in this cluster"},
                        topic.mirror, image.topics.Find(id.topic)->name, {});
    problem.set_partition(id.index.value());
  }
  return partition;
}

bool HasCaughtUpOnce(const MirroredTopic& topic, const PartitionId& id,
                     const MirrorObservation& observed) {
  if (!topic.is_read_only() && !topic.is_failover) return true;
  if (topic.caught_up_at > topic.mirrored_since) return true;
  const auto copy = observed.copies.find(id);
  return copy != observed.copies.end() && copy->second.caught_up_at_ms() > topic.mirrored_since.ms;
}

MirrorTopic::State StateOf(const MirroredTopic& topic) {
  switch (topic.phase) {
    case MirrorPhase::kHeld:
      return MirrorTopic::STATE_HELD;
    case MirrorPhase::kCopying:
      return MirrorTopic::STATE_MIRRORING;
    case MirrorPhase::kPromoting:
    case MirrorPhase::kSealing:
      return MirrorTopic::STATE_PROMOTING;
    case MirrorPhase::kPromoted:
      return topic.is_failover ? MirrorTopic::STATE_FAILED_OVER : MirrorTopic::STATE_PROMOTED;
  }
  return MirrorTopic::STATE_UNSPECIFIED;
}

// For a promotion that the rounds have said nothing about.
std::string UsualWait(const metadata::Mirror& mirror, const MirroredTopic& topic) {
  if (topic.phase == MirrorPhase::kSealing) return "its leaders to end the copy";
  if (topic.phase != MirrorPhase::kPromoting) return "";
  return mirror.is_paused ? "the mirror to be resumed" : "a last comparison with the source";
}

void AddTo(MirrorTopic& topic, const MirrorPartition& partition) {
  topic.set_partition_count(topic.partition_count() + 1);
  topic.set_lag(topic.lag() + std::max<int64_t>(partition.lag(), 0));
  if (partition.lag() < 0) api::AddCaveat(topic, "lag", api::kPartial, kUnheardReason);
  api::InheritCaveats(topic, partition, "lag");
  topic.set_lag_ms(std::max(topic.lag_ms(), partition.lag_ms()));
  topic.set_unknown_partition_count(topic.unknown_partition_count() + (partition.lag() < 0));
  topic.set_stuck_partition_count(topic.stuck_partition_count() + partition.has_problem());
  topic.set_skipped_offsets(topic.skipped_offsets() + partition.skipped_offsets());
  topic.set_open_transactions(topic.open_transactions() + partition.open_transactions());
}

void AddTo(admin::v1::Mirror& mirror, const MirrorTopic& topic, bool is_read_only) {
  mirror.set_topic_count(mirror.topic_count() + 1);
  if (topic.state() == MirrorTopic::STATE_FAILED_OVER) {
    api::AddCaveat(mirror, "lag", api::kPartial, "It leaves out what a failover has left behind.");
  }
  if (!is_read_only) return mirror.set_promoted_topic_count(mirror.promoted_topic_count() + 1);
  mirror.set_lag(mirror.lag() + topic.lag());
  api::InheritCaveats(mirror, topic, "lag");
  mirror.set_lag_ms(std::max(mirror.lag_ms(), topic.lag_ms()));
  mirror.set_unknown_partition_count(mirror.unknown_partition_count() +
                                     topic.unknown_partition_count());
  if (topic.stuck_partition_count() > 0) mirror.set_state(admin::v1::Mirror::STATE_STUCK);
}

// For a topic or a partition, after the sums above it are made. `written` is the problem that the
// source has received records since the topic became writable, or null.
template <class Message>
void MarkUnknownLag(const MirroredTopic& topic, const MirrorProblem* written, Message& message) {
  if (written != nullptr) {
    api::AddCaveat(message, "lag", api::kUnknown, "Now " + written->message() + ".");
  } else if (message.lag() < 0) {
    api::AddCaveat(message, "lag", api::kUnknown, kUnheardReason);
  } else if (topic.is_read_only()) {
    HideUnfoundedZero(message);
  }
}

void MarkLeftOutTopics(const google::protobuf::RepeatedPtrField<MirrorProblem>& problems,
                       const TopicsByName& copied, admin::v1::Mirror& mirror) {
  for (const MirrorProblem& each : problems) {
    const bool is_left_out = each.cause() == Causes::CAUSE_SOURCE_WRITTEN ||
                             (each.cause() == Causes::CAUSE_NOT_COPIED && !each.topic().empty() &&
                              !copied.contains(each.topic()));
    if (is_left_out) {
      api::AddCaveat(mirror, "lag", api::kPartial,
                     "It leaves out a topic that is not being copied.");
    }
  }
}

// Keeps one problem for each cause and topic, with those first that need an operator.
class ProblemList {
 public:
  void Add(const MirrorProblem& problem) {
    std::vector<MirrorProblem>& list = problem.needs_action() ? urgent_ : passing_;
    if (std::ssize(list) == kProblemsMax) return;
    if (seen_.emplace(problem.cause(), problem.topic()).second) list.push_back(problem);
  }

  void PutInto(admin::v1::Mirror& mirror) const {
    for (const auto* list : {&urgent_, &passing_}) {
      for (const MirrorProblem& problem : *list) {
        if (mirror.problems_size() < kProblemsMax) *mirror.add_problems() = problem;
      }
    }
  }

 private:
  std::set<std::pair<Cause, std::string>> seen_;
  std::vector<MirrorProblem> urgent_;
  std::vector<MirrorProblem> passing_;
};

admin::v1::Mirror DefinitionOf(const metadata::Mirror& mirror) {
  admin::v1::Mirror out;
  out.set_name(std::string(kMirrorCollection) + mirror.name);
  if (!out.mutable_spec()->ParseFromString(mirror.spec)) out.clear_spec();
  out.set_source_cluster_id(mirror.source_cluster_id);
  out.set_create_time_ms(mirror.created_at.ms);
  out.set_state(admin::v1::Mirror::STATE_RUNNING);
  return out;
}

Refusal NoMatch(const TopicsByName& topics, const std::string& filter, const std::string& what) {
  std::vector<std::string> names;
  for (const auto& [name, id] : topics) names.push_back(name);
  const std::string shown = PrintableExcerpt(Excerpt(filter, metadata::kTopicNameMax));
  const std::optional<std::string> nearest = Nearest(shown, names);
  return {ErrorCode::kUnknownTopicOrPartition,
          "\"" + shown + "\" matches none of " + what +
              (nearest ? "; did you mean " + *nearest + "?" : "")};
}

}  // namespace

TopicsByName MirroredTopicsOf(const metadata::Image& image, const std::string& mirror) {
  TopicsByName topics;
  for (const auto& [id, topic] : image.mirrored_topics) {
    if (topic.mirror == mirror) topics.emplace(image.topics.Find(id)->name, id);
  }
  return topics;
}

Answer<TopicsByName> SelectTopics(const TopicsByName& topics, const Filters& filters,
                                  const std::string& what) {
  if (filters.empty()) return topics;
  if (filters.size() > kFiltersMax) {
    return Refuse(ErrorCode::kInvalidRequest,
                  "topics has more than 1000 entries; use '*' for any text");
  }
  TopicsByName selected;
  for (const std::string& filter : filters) {
    const std::string prefix = filter.substr(0, filter.find('*'));
    bool has_match = false;
    auto at = topics.lower_bound(prefix);
    for (; at != topics.end() && at->first.starts_with(prefix); ++at) {
      if (!Matches(filter, at->first)) continue;
      has_match = true;
      selected.insert(*at);
    }
    if (!has_match) return std::unexpected(NoMatch(topics, filter, what));
  }
  return selected;
}

admin::v1::GetMirrorResponse DescribeMirror(const metadata::Image& image,
                                            const metadata::Mirror& mirror,
                                            const MirrorObservation& observed,
                                            std::string_view topic) {
  admin::v1::GetMirrorResponse response;
  response.set_metadata_index(image.index.value());
  admin::v1::Mirror& whole = *response.mutable_mirror() = DefinitionOf(mirror);
  ProblemList problems;
  std::map<std::string, std::string> waits;
  std::map<std::string, const MirrorProblem*> written;
  if (observed.sync) {
    *whole.mutable_sync() = observed.sync->sync();
    for (const MirrorProblem& problem : observed.sync->problems()) {
      problems.Add(problem);
      if (problem.cause() == Causes::CAUSE_SOURCE_WRITTEN) written[problem.topic()] = &problem;
    }
    for (const auto& each : observed.sync->promotions())
      waits[each.topic_id()] = each.waiting_for();
  }
  const TopicsByName topics = MirroredTopicsOf(image, mirror.name);
  for (const auto& [name, id] : topics) {
    const MirroredTopic& stored = *image.mirrored_topics.Find(id);
    MirrorTopic& sum = *response.add_topics();
    sum.set_topic(name);
    sum.set_state(StateOf(stored));
    if (sum.state() == MirrorTopic::STATE_PROMOTING) sum.set_waiting_for(waits[id.ToBytes()]);
    if (sum.waiting_for().empty()) sum.set_waiting_for(UsualWait(mirror, stored));
    for (int32_t i = 0, count = image.PartitionCount(id); i < count; ++i) {
      MirrorPartition partition = DescribePartition(image, {id, PartitionIndex(i)}, observed);
      AddTo(sum, partition);
      if (!HasCaughtUpOnce(stored, {id, PartitionIndex(i)}, observed))
        sum.set_never_caught_up(true);
      if (partition.has_problem()) problems.Add(partition.problem());
      MarkUnknownLag(stored, written[name], partition);
      if (name == topic) *response.add_partitions() = std::move(partition);
    }
    AddTo(whole, sum, stored.is_read_only());
    MarkUnknownLag(stored, written[name], sum);
  }
  if (observed.sync) MarkLeftOutTopics(observed.sync->problems(), topics, whole);
  HideUnfoundedZero(whole);
  problems.PutInto(whole);
  if (mirror.is_paused) whole.set_state(admin::v1::Mirror::STATE_PAUSED);
  if (mirror.is_finished && whole.promoted_topic_count() == whole.topic_count()) {
    whole.set_state(admin::v1::Mirror::STATE_FINISHED);
    for (const MirrorTopic& each : response.topics())
      whole.set_lag_ms(std::max(whole.lag_ms(), each.lag_ms()));
  }
  return response;
}

}  // namespace weir::mirror
