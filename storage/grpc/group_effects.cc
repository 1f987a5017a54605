// SPDX-License-Identifier: Apache-2.0
#include "storage/grpc/group_effects.h"

#include <algorithm>

#include "common/base/concat.h"
#include "storage/coordinator/redrive_group.h"

namespace weir::grpc_edge {
namespace {

std::string TitleOf(const NamedGroup& group) {
  return (group.is_queue ? "queue " : "group ") + group.id;
}

std::string ResourceOf(const NamedGroup& group) {
  return (group.is_queue ? "queues/" : "groups/") + group.id;
}

void AddForgottenRedrive(const NamedGroup& group, consent::Plan& plan) {
  if (!group.id.starts_with(coordinator::kRedriveGroupPrefix)) return;
  const std::string queue = group.id.substr(coordinator::kRedriveGroupPrefix.size());
  plan.Add(consent::Loss{.kind = consent::kRepeatedRecords,
                         .resource = "queues/" + queue,
                         .description = "makes the next redrive of queue " + queue +
                                        " send again the dead letters that were redriven before"});
}

}  // namespace

SeekCost CostOfSeek(const coordinator::share::Progress& from, const metrics::LogRange& to,
                    int64_t unread) {
  const auto span = [](Offset first, Offset end) { return std::max<int64_t>(end - first, 0); };
  const Offset target = to.high_watermark;
  const int64_t unfinished_below = std::min(from.unfinished_count, span(from.start_offset, target));
  const int64_t retained_below = span(to.log_start, std::min(target, from.frontier));
  const int64_t unfinished_above = from.unfinished_count - unfinished_below;
  return {.skipped = std::min(unfinished_below, retained_below) + unread,
          .repeated = std::max<int64_t>(span(target, from.frontier) - unfinished_above, 0)};
}

void AddSeek(const NamedGroup& group, const std::map<std::string, SeekCost>& by_topic,
             consent::Plan& plan) {
  for (const auto& [topic, cost] : by_topic) {
    const auto add = [&](const char* kind, int64_t count, std::string_view verb) {
      plan.BindAtMost(Concat(kind, ' ', topic), count);
      if (count == 0) return;
      plan.Add(
          consent::Loss{.kind = kind,
                        .resource = "topics/" + topic,
                        .count = count,
                        .description = Concat("makes ", TitleOf(group), ' ', verb, " up to ",
                                              consent::Counted(count, "record"), " of ", topic)});
    };
    add(consent::kSkippedRecords, cost.skipped, "skip");
    add(consent::kRepeatedRecords, cost.repeated, "repeat");
  }
}

void AddGroupDeletion(const NamedGroup& group, int64_t partition_count,
                      std::optional<int64_t> unfinished, consent::Plan& plan) {
  std::string description = Concat("deletes ", TitleOf(group), " with its ",
                                   group.is_queue ? "progress" : "committed offsets", " in ",
                                   consent::Counted(partition_count, "partition"));
  if (group.is_queue) {
    description +=
        ", and forgets " + (unfinished ? consent::Counted(*unfinished, "unfinished record")
                                       : "its unfinished records");
  }
  plan.Add(consent::Loss{.kind = consent::kOffsets,
                         .resource = ResourceOf(group),
                         .count = partition_count,
                         .description = std::move(description)});
  AddForgottenRedrive(group, plan);
}

void AddOffsetDeletion(const NamedGroup& group, const std::string& topic, int64_t partition_count,
                       consent::Plan& plan) {
  if (partition_count == 0) return;
  plan.Add(consent::Loss{
      .kind = consent::kOffsets,
      .resource = ResourceOf(group),
      .count = partition_count,
      .description = Concat("deletes the committed offsets of ", TitleOf(group), " in ",
                            consent::Counted(partition_count, "partition"), " of ", topic,
                            ", where a consumer then starts as its auto.offset.reset says")});
  AddForgottenRedrive(group, plan);
}

}  // namespace weir::grpc_edge
