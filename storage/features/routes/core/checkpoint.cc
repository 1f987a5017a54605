// SPDX-License-Identifier: Apache-2.0
#include "storage/features/routes/core/checkpoint.h"

#include <glog/logging.h>

#include <algorithm>
#include <string>

#include "common/base/planted_bug.h"
#include "common/records/key_partition.h"
#include "common/records/routed_batch.h"

namespace weir::route {
namespace {

constexpr size_t kTopicTagBytes = 8;
// Bounds a checkpoint's size. A further change waits until the position has passed one.
constexpr int kStepsMax = 8;

bool UpdateLayout(Checkpoint::Layout& layout, const Target& target, Offset from) {
  const std::string tag = target.id.ToBytes().substr(0, kTopicTagBytes);
  // A topic has fewer partitions only when a lost metadata quorum was recovered.
  if (layout.topic_tag() != tag || layout.steps().empty() ||
      layout.steps().rbegin()->partition_count() > target.partition_count) {
    layout.Clear();
    layout.set_topic_tag(tag);
  } else {
    const auto& last = *layout.steps().rbegin();
    if (last.partition_count() == target.partition_count) return false;
    if (layout.steps_size() >= kStepsMax) return false;
    // An earlier leader's log may have been longer than this one.
    from = std::max(from, Offset(last.from_offset()));
  }
  Checkpoint::Layout::Step& step = *layout.add_steps();
  step.set_from_offset(from.value());
  step.set_partition_count(target.partition_count);
  return true;
}

}  // namespace

std::vector<Target> FindTargets(const metadata::Image& image,
                                const std::vector<std::string>& names) {
  std::vector<Target> targets;
  for (const std::string& name : names) {
    const TopicId* id = image.topic_ids.Find(name);
    if (id == nullptr) return {};
    targets.push_back({.id = *id, .partition_count = image.PartitionCount(*id)});
  }
  return targets;
}

void AddCounts(const Counts& more, Counts& sum) {
  sum.set_matched(sum.matched() + more.matched());
  sum.set_unmatched(sum.unmatched() + more.unmatched());
  sum.set_invalid(sum.invalid() + more.invalid());
  sum.set_rejected(sum.rejected() + more.rejected());
  sum.set_expired(sum.expired() + more.expired());
}

Checkpoint FirstCheckpoint(const metadata::Route& route, const PartitionId& source) {
  Checkpoint first;
  first.set_leader_epoch(kNoLeaderEpoch.value());
  if (source.topic != route.source_id) return first;
  const auto index = static_cast<size_t>(source.index.value());
  if (index < route.start_offsets.size()) first.set_position(route.start_offsets[index].value());
  if (index < route.start_epochs.size()) first.set_leader_epoch(route.start_epochs[index].value());
  if (index < route.inherited_producers.size() && route.inherited_producers[index] != kNoProducer) {
    first.set_inherited_producer(route.inherited_producers[index].value());
  }
  return first;
}

bool CanBeInherited(Checkpoint checkpoint, const metadata::Route& route,
                    std::span<const Target> targets) {
  const bool reads_all_json =
      route.pattern_version > 1 ||
      (checkpoint.has_all_json_from() && checkpoint.all_json_from() <= checkpoint.position());
  const bool has_current_schemas = checkpoint.schemas().confirmed_end() <= checkpoint.position() &&
                                   !checkpoint.schemas().has_context_end();
  if (!reads_all_json || !has_current_schemas || targets.empty() ||
      UpdateLayouts(checkpoint, targets, Offset(0))) {
    return false;
  }
  return std::ranges::all_of(checkpoint.layouts(),
                             [](const auto& layout) { return layout.steps_size() == 1; });
}

void StartGeneration(Checkpoint& checkpoint, Offset position) {
  checkpoint.set_position(position.value());
  checkpoint.set_generation(checkpoint.generation() + 1);
  checkpoint.clear_inherited_producer();
  Checkpoint::SchemaView& view = *checkpoint.mutable_schemas();
  view.clear_confirmed_end();
  view.clear_context_end();
  if (checkpoint.all_json_from() > position.value()) checkpoint.set_all_json_from(position.value());
}

ProducerId ProducerOf(LogIndex route_created_in, const PartitionId& source,
                      const Checkpoint& checkpoint) {
  if (checkpoint.has_inherited_producer()) return ProducerId(checkpoint.inherited_producer());
  // The offsets of a recreated source start again, so it needs other producers too.
  const uint32_t first =
      records::Murmur2(std::to_string(route_created_in.value()) + source.topic.ToBytes() +
                       std::to_string(checkpoint.generation()));
  return records::RouteProducer(route_created_in,
                                first + static_cast<uint32_t>(source.index.value()));
}

bool UpdateLayouts(Checkpoint& checkpoint, std::span<const Target> targets, Offset log_end) {
  const Offset from = PLANTED_BUG("route: new partitions are used at once") ? Offset(0) : log_end;
  while (checkpoint.layouts_size() < std::ssize(targets)) checkpoint.add_layouts();
  bool has_changed = false;
  for (int i = 0; i < std::ssize(targets); ++i) {
    has_changed |= UpdateLayout(*checkpoint.mutable_layouts(i), targets[i], from);
  }
  return has_changed;
}

bool AcceptAllJson(Checkpoint& checkpoint, Offset log_end) {
  if (checkpoint.has_all_json_from()) return false;
  checkpoint.set_all_json_from(log_end.value());
  return true;
}

bool NameSchemaContext(Checkpoint& checkpoint, const std::string& context, Offset held) {
  if (context.empty() || !checkpoint.schemas().context().empty()) return false;
  checkpoint.mutable_schemas()->set_context_end(held.value());
  return true;
}

bool FollowSchemaContext(Checkpoint& checkpoint, const std::string& context, Offset position,
                         Offset log_end) {
  const bool was_ending = checkpoint.schemas().has_context_end();
  if (!was_ending && checkpoint.schemas().context() == context) return false;
  Checkpoint::SchemaView& view = *checkpoint.mutable_schemas();
  if (!was_ending) view.set_context_end(log_end.value());
  if (position.value() < view.context_end()) return !was_ending;
  view.set_context(context);
  view.clear_context_end();
  return true;
}

void SetPosition(Checkpoint& checkpoint, Offset position, const Counts& counts) {
  CHECK_GE(position.value(), checkpoint.position());
  checkpoint.set_position(position.value());
  *checkpoint.mutable_counts() = counts;
  for (Checkpoint::Layout& layout : *checkpoint.mutable_layouts()) {
    while (layout.steps_size() > 1 && layout.steps(1).from_offset() <= position.value()) {
      layout.mutable_steps()->DeleteSubrange(0, 1);
    }
  }
}

int32_t PartitionCountAt(const Checkpoint::Layout& layout, Offset offset) {
  int step = layout.steps_size() - 1;
  CHECK_GE(step, 0);
  while (step > 0 && layout.steps(step).from_offset() > offset.value()) --step;
  return layout.steps(step).partition_count();
}

}  // namespace weir::route
