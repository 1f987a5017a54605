// SPDX-License-Identifier: Apache-2.0
// Any bytes as the records of an internal topic.
#include <string>
#include <string_view>
#include <vector>

#include "storage/coordinator/group/groups.h"
#include "storage/coordinator/group/records.h"
#include "storage/coordinator/share/records.h"
#include "storage/coordinator/streams/records.h"
#include "storage/coordinator/txn/transactions.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

namespace group = coordinator::group;
namespace share = coordinator::share;
namespace streams = coordinator::streams;
namespace txn = coordinator::txn;

// Keys and values in turns. Whatever they say, a coordinator starts on them, and time passes.
template <class Core>
void Lead(const std::vector<std::string>& parts, const typename Core::Command& question) {
  static const metadata::Image kImage;
  static const metadata::CoordinatorConfig kConfig = metadata::CoordinatorConfigOf(kImage);
  coordinator::Turn<typename Core::State, typename Core::Outcome> turn(
      {kImage, kConfig, {}, {1'700'000'000'000}}, {});
  for (size_t i = 0; i + 1 < parts.size(); i += 2) {
    turn.Write(coordinator::Record{parts[i], parts[i + 1]});
  }
  Core core(turn.state(), turn);
  core.Decide(turn, "g", 1, question);
  for (int i = 0; i < 10 && core.NextDeadline() != Instant::Never(); ++i) {
    turn.now = core.NextDeadline();
    core.Tick(turn);
  }
}

void Feed(std::string_view bytes) {
  Lead<group::Groups>(Unframed(bytes), group::Describe{});
  Lead<group::Groups>(Unframed(bytes), share::Heartbeat{.member = "m", .epoch = 2});
  Lead<group::Groups>(Unframed(bytes), streams::Describe{});
  Lead<txn::Transactions>(Unframed(bytes), txn::Complete{});
}

std::string SeedOf(const std::vector<coordinator::Record>& records) {
  std::vector<std::string> parts;
  for (const auto& [key, value] : records) parts.insert(parts.end(), {key, value.value()});
  return Framed(parts);
}

std::string SeedOfShareGroup() {
  const share::Subscription subscription{.topics = {"t"}};
  const share::Assignment assignment{2, 1, {PartitionId()}};
  const share::Checkpoint checkpoint{.progress = share::Progress{Offset(1), Offset(2), 1}};
  return SeedOf({share::EpochRecord("g", 2, 0), share::TargetEpochRecord("g", 2, {}),
                 share::SubscriptionRecord("g", "m", &subscription),
                 share::TargetRecord("g", "m", &assignment.partitions),
                 share::AssignmentRecord("g", "m", &assignment),
                 share::CheckpointRecord("g", {}, &checkpoint),
                 share::PageRecord("g", {}, 0, "page")});
}

std::string SeedOfStreamsGroup() {
  const streams::Topology topology{.subtopologies = {{"0",
                                                      {.repartition_sources = {{"r", {2}}},
                                                       .changelogs = {{"c", {}}},
                                                       .copartition_groups = {{"r"}}}}}};
  const streams::Member member{.process = "p", .endpoint = streams::Endpoint{"h", 80}};
  const streams::Assignment assignment{.epoch = 2, .assigned = {{{"0", 1}, {}}}};
  const streams::Tasks target = assignment.tasks();
  return SeedOf({streams::EpochRecord("g", 2, {}), streams::TargetEpochRecord("g", 2, {}),
                 streams::TopologyRecord("g", topology), streams::MemberRecord("g", "m", &member),
                 streams::TargetRecord("g", "m", &target),
                 streams::AssignmentRecord("g", "m", &assignment)});
}

}  // namespace

Target MakeTarget() {
  const group::Committed offset{Offset(7)};
  const group::Generation generation{3, "consumer", "range", "m", {}, {{"m", {}}}};
  const group::Subscription subscription{.topics = {"t"}, .classic_protocols = {{"range"}}};
  const group::Partitions target = {PartitionId()};
  const group::Assignment assignment{.epoch = 2, .assigned = {{PartitionId(), 1}}};
  const txn::Transaction transaction{.status = txn::Status::kOngoing, .partitions = {{"t", 0}}};
  return {
      .seeds = {SeedOf({OffsetRecord("g", {"t", 0}, &offset), GenerationRecord("g", &generation)}),
                SeedOf({group::EpochRecord("g", 2, 0), group::TargetEpochRecord("g", 2, {}),
                        SubscriptionRecord("g", "m", &subscription),
                        group::TargetRecord("g", "m", &target),
                        AssignmentRecord("g", "m", &assignment)}),
                SeedOfShareGroup(), SeedOfStreamsGroup(), SeedOf({RecordOf("g", &transaction)})},
      .feed = Feed};
}

}  // namespace weir::fuzz
