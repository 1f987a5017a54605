// SPDX-License-Identifier: Apache-2.0
#include "tests/scenario/tiered_topics.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/metadata/tiering.h"
#include "storage/storage_node.h"
#include "tests/workload/coordinated/pipeline.h"

namespace weir::scenario {
namespace {

constexpr Duration kComparePause = std::chrono::seconds(1);
constexpr Duration kReplayTimeMax = std::chrono::seconds(30);
// An orphan that lands late, or that a listing hides, waits for the next complete listing.
constexpr int kLossWindowsToSettle = 40;
// Few, so that the sweep deletes objects during the faults.
constexpr int kLossWindowsKept = 1;

using MakeClient = std::unique_ptr<workload::TieredClient> (*)(workload::TieredTopic, Duration);

const std::map<std::string, MakeClient>& WritersAndOperators() {
  static const std::map<std::string, MakeClient> kByVerb = {
      {"update", workload::MakeKeyUpdater},
      {"trim", workload::MakeRecordDeleter},
      {"switch", workload::MakeTieringSwitcher},
      {"relocate", workload::MakeDiskMover}};
  return kByVerb;
}

}  // namespace

void TieredTopics::AddBucket(uint64_t seed, const Settings& settings,
                             cluster::ClusterShape& shape) {
  shape.bucket = std::make_shared<sim::SimBucket>(seed);
  shape.bucket->SetPageSize(20);
  shape.place_node = [settings](const std::string& /*name*/, host::Host host,
                                storage::StorageNodeConfig& config) {
    config.features.tiering.cache_bytes = NumberOr(settings, "cache", 1 << 20);
    config.features.tiering.upload_bytes = NumberOr(settings, "upload", 1 << 20);
    config.features.tiering.page_entries = 4;
    config.features.tiering.retry_delay_max = std::chrono::seconds(1);
    config.keeping.cleaning.pause = std::chrono::seconds(1);
    return host;
  };
}

bool TieredTopics::IsVerb(const std::string& word) {
  return word == "replay" || WritersAndOperators().contains(word);
}

void TieredTopics::SetLossWindow(Duration window) {
  loss_window_ = window;
  const int64_t ms = window / std::chrono::milliseconds(1);
  workload::Configure(
      cluster_, "cluster",
      {{std::string(metadata::kLossWindow), std::to_string(ms)},
       {std::string(metadata::kBackupRetention), std::to_string(kLossWindowsKept * ms)}});
}

void TieredTopics::AddClient(const std::string& verb, const std::string& topic,
                             const Settings& settings) {
  const workload::TieredTopic tiered{cluster_, checker_, workload::TopicNamed(cluster_, topic)};
  CHECK(checker_.Find(tiered.IdOf(PartitionIndex(0)))) << topic << " lacks remote.storage.enable";
  const Duration interval = ParseDuration(settings.at("every"));
  if (verb == "replay") {
    auto replayer = std::make_unique<workload::Replayer>(tiered, interval);
    replayers_[topic] = replayer.get();
    clients_.push_back(std::move(replayer));
  } else {
    clients_.push_back(WritersAndOperators().at(verb)(tiered, interval));
  }
  clients_.back()->Begin();
  for (int32_t i = 0; verb == "update" && i < tiered.topic.partitions; ++i) {
    updated_.insert(tiered.IdOf(PartitionIndex(i)));
  }
}

void TieredTopics::RunFor(Duration time) {
  sim::World& world = cluster_.world();
  const Instant end = world.now() + time;
  while (world.now() + kComparePause < end) {
    world.RunFor(kComparePause);
    checker_.CheckCompactedCopies();
  }
  world.RunFor(std::max(end - world.now(), Duration(0)));
}

void TieredTopics::End() {
  for (const auto& client : clients_) client->End();
}

bool TieredTopics::idle() const {
  return std::ranges::all_of(clients_, &workload::TieredClient::idle);
}

std::vector<std::string> TieredTopics::Settle() {
  checker_.AwaitSettled(kLossWindowsToSettle * loss_window_);
  std::vector<std::string> stuck;
  for (const auto& [topic, replayer] : replayers_) {
    if (!replayer->ReadAll(kReplayTimeMax)) stuck.push_back("a replay of " + topic + " hangs");
  }
  return stuck;
}

void TieredTopics::AllowStarts(const std::string& topic, checker::History& history) {
  const metadata::Image& image = checker_.image();
  image.ForEachPartition(image.TopicNamed(topic)->id, [&](const PartitionId& id, const auto&) {
    const checker::TieredPartition* partition = checker_.Find(id);
    if (partition != nullptr) history.AllowStart(id.index, partition->start.given_up());
  });
}

size_t TieredTopics::updates() {
  size_t count = 0;
  for (const PartitionId& id : updated_) {
    count += static_cast<size_t>(checker_.Find(id)->log.end().value());
  }
  return count;
}

}  // namespace weir::scenario
