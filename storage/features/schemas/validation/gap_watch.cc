// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/validation/gap_watch.h"

#include <utility>
#include <vector>

#include "storage/features/schemas/core/candidate.h"
#include "storage/features/schemas/core/subject.h"
#include "storage/features/schemas/replica/log_leader.h"
#include "storage/features/schemas/validation/core/validation_rules.h"

namespace weir::registry {
namespace {

constexpr size_t kReportedGapsMax = 10;
constexpr int64_t kUncheckedReportedForMs = 600'000;

std::vector<std::pair<std::string, FoundVersion>> ValidatedVersions(const metadata::Image& image,
                                                                    const State& state) {
  std::vector<std::pair<std::string, FoundVersion>> all;
  for (const auto& [id, topic] : image.topics) {
    const ValidationRules rules = ValidationRulesOf(image, topic);
    for (const schema::Part part : {schema::Part::kKey, schema::Part::kValue}) {
      if (!rules.checks_payloads || !rules.Of(part).is_validated) continue;
      const std::string subject =
          Canonical(rules.context + schema::DefaultSubjectOf(topic.name, part));
      for (FoundVersion& each : VersionsOf(state, Unaliased(state, subject), Deleted::kHidden))
        all.emplace_back(topic.name, std::move(each));
    }
  }
  return all;
}

}  // namespace

void GapWatch::Tick() {
  const storage::ShardCore& core = registry_.core();
  if (is_searching_ || core.node->shard() != 0) return;
  const metadata::Image& image = core.image();
  if (LogLeaderOf(image).value_or(LogLeader()).node != core.node->node_id()) {
    change_ = {};
    return gaps_.clear();
  }
  if (configs_ == image.configs && topics_ == image.topic_ids &&
      change_.Covers(registry_.last_change()))
    return;
  configs_ = image.configs;
  topics_ = image.topic_ids;
  change_ = registry_.last_change();
  is_searching_ = true;
  host::Spawn(Search(image, registry_.state()));
}

host::Task<void> GapWatch::Search(metadata::Image image, State state) {
  auto list = [image, state](ParsedSchemas&) { return ValidatedVersions(image, state); };
  const auto versions = co_await registry_.Compute(std::move(list));
  std::map<SchemaKey, bool> known = std::exchange(has_gap_, {});
  std::map<std::string, std::string> gaps;
  for (const auto& [topic, version] : versions) {
    const SchemaKey key = version.schema_key();
    // The job parses into a copy, so that old versions do not push those in use out of the cache.
    auto check = [state, key](ParsedSchemas parsed) {
      return !LimitationOf(parsed.Get(state, key)).empty();
    };
    if (!known.contains(key)) known[key] = co_await registry_.Compute(std::move(check));
    has_gap_[key] = known[key];
    if (!known[key] || gaps.size() == kReportedGapsMax) continue;
    gaps[topic] = "the payloads of version " + std::to_string(version.key.version) + " of " +
                  Quoted(version.key.subject) +
                  " cannot all be validated, and those pass unchecked";
  }
  gaps_ = std::move(gaps);
  is_searching_ = false;
}

void GapWatch::Report(const UsageTable& usage, node::v1::HealthReport& report) const {
  const storage::ShardCore& core = registry_.core();
  std::map<std::string, std::string> gaps = gaps_;
  for (const auto& [key, tally] : usage.tallies()) {
    if (!tally.unchecked_at ||
        core.host.clock.WallNow().ms - tally.unchecked_at->ms > kUncheckedReportedForMs)
      continue;
    const metadata::Topic* topic = core.image().topics.Find(key.topic);
    if (topic == nullptr || gaps.size() >= kReportedGapsMax) continue;
    gaps.try_emplace(topic->name, "in the last ten minutes, records of " + topic->name +
                                      " passed unchecked because Weir cannot apply "
                                      "their schema in full");
  }
  for (const auto& [topic, gap] : gaps)
    (*report.mutable_schema_registry()->mutable_validation_gaps())[topic] = gap;
}

}  // namespace weir::registry
