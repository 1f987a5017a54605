// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/validation/schema_gate.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <string>
#include <utility>

#include "common/records/batch.h"
#include "storage/features/schemas/core/queries.h"

namespace weir::registry {
namespace {

// Up to this size a scan of the ids takes less time than the log's own check of the batch.
constexpr size_t kScanOnStrandBytesMax = size_t{2} << 20;
// A schema that is deleted for good is accepted this much longer. It is also the precision of the
// time at which a schema was last produced.
constexpr Duration kResolutionLifetime = std::chrono::seconds(1);
constexpr Duration kSampleInterval = std::chrono::seconds(3);

bool WantsScan(const ValidationRules& rules, bool is_sample_due) {
  return is_sample_due || (rules.is_on() && !rules.checks_payloads);
}

bool CanScanOnStrand(const Bytes& batch) {
  if (batch.size() > kScanOnStrandBytesMax) return false;
  const auto header = records::ParseHeader(batch.view());
  return header && header->compression() == records::Compression::kNone;
}

}  // namespace

std::shared_ptr<records::ContentsObserver> SchemaGate::ObserverFor(const TopicId& id) {
  const Topic* topic = Find(id);
  if (topic == nullptr || !WantsScan(*topic->rules, topic->is_sample_due)) return nullptr;
  return std::make_shared<IdScan>(topic->rules, topic->is_sample_due);
}

bool SchemaGate::TryPass(const PartitionId& partition, const Bytes& batch,
                         const records::ContentsObserver* observer) {
  Topic* topic = Find(partition.topic);
  if (topic == nullptr) return !queue_.Holds(partition);
  const ValidationRules& rules = *topic->rules;
  const bool is_valid =
      (WantsScan(rules, topic->is_sample_due) &&
       PassesScan(partition.topic, *topic, batch, static_cast<const IdScan*>(observer))) ||
      !rules.is_on();
  if (queue_.Holds(partition)) return false;
  if (!is_valid && rules.only_counts) queue_.Count(topic->rules, partition.topic, batch);
  return is_valid || rules.only_counts;
}

void SchemaGate::Submit(Request request, Done done) {
  const Topic* topic = Find(request.partition.topic);
  const RulesPtr rules = topic != nullptr && topic->rules->is_on() ? topic->rules : nullptr;
  const bool is_enforced = rules && !rules->only_counts;
  if (request.is_dry_run && !is_enforced) {
    return host_.strand.Post([done = std::move(done)]() mutable { done({}); });
  }
  // The topic's mode has changed since the batches before this one came.
  if (rules && !is_enforced) queue_.Count(rules, request.partition.topic, request.batch);
  queue_.Hold(is_enforced ? rules : nullptr, std::move(request), std::move(done));
}

void SchemaGate::ImageChanged(const metadata::Image& before, const metadata::Image& after) {
  const auto config_changed = [this](const metadata::ConfigKey& key, const std::string*,
                                     const std::string*) {
    if (key.key.contains(".validation") || key.key.ends_with(".name.strategy")) topics_.clear();
  };
  const auto topic_changed = [this](const TopicId& id, const metadata::Topic*,
                                    const metadata::Topic* now) {
    topics_.erase(id);
    if (now == nullptr) usage_.Forget(id);
  };
  decltype(before.configs)::Diff(before.configs, after.configs, config_changed);
  decltype(before.topics)::Diff(before.topics, after.topics, topic_changed);
}

void SchemaGate::Tick() {
  queue_.ForgetIdleTopics();
  const Instant now = host_.clock.Now();
  if (!registry_.is_loaded() || now < next_sample_) return;
  next_sample_ = now + kSampleInterval;
  for (auto& [id, topic] : topics_) topic.is_sample_due = true;
}

SchemaGate::Topic* SchemaGate::Find(const TopicId& id) {
  if (const auto known = topics_.find(id); known != topics_.end()) return &known->second;
  const metadata::Image& image = registry_.core().image();
  const metadata::Topic* topic = image.topics.Find(id);
  if (topic == nullptr) return nullptr;
  auto rules = std::make_shared<ValidationRules>(ValidationRulesOf(image, *topic));
  rules->hides_other_subjects = registry_.core().access->is_enforcing();
  // A counter has to exist before its first increase, or a monitor misses that.
  if (rules->is_on()) usage_.TallyOf(id, rules->only_counts);
  return &topics_.emplace(id, Topic{std::move(rules), registry_.is_loaded()}).first->second;
}

bool SchemaGate::PassesScan(const TopicId& id, Topic& topic, const Bytes& batch,
                            const IdScan* observed) {
  if (observed != nullptr && observed->has_begun()) {
    return observed->rules() == topic.rules && Accepts(id, topic, *observed);
  }
  if (!CanScanOnStrand(batch)) return false;
  IdScan scan(topic.rules, topic.is_sample_due);
  scan.Begin();
  scan.Observe(batch.view().substr(records::kHeaderBytes));
  return Accepts(id, topic, scan);
}

bool SchemaGate::Accepts(const TopicId& id, Topic& topic, const IdScan& scan) {
  if (scan.takes_sample() && std::exchange(topic.is_sample_due, false)) RecordSample(id, scan);
  if (!scan.is_conclusive()) return false;
  if (const Instant now = host_.clock.Now(); now >= topic.resolver_expires) {
    topic.resolver.Clear();
    topic.resolver_expires = now + kResolutionLifetime;
  }
  const auto find_parsed = [this](const SchemaKey& key) -> schema::Checked<schema::SchemaPtr> {
    if (auto parsed = registry_.parsed().Find(registry_.state(), key)) return parsed;
    return schema::Reject("", "only a work thread may parse it");
  };
  const SchemaResolver::Sources sources{*topic.rules, registry_.state(), find_parsed};
  const auto has_problem = [&](const SchemaClaim& claim) {
    const Resolution& resolution = topic.resolver.Resolve(claim, sources);
    return resolution.problem || resolution.is_unchecked;
  };
  if (std::ranges::any_of(scan.claims(), has_problem)) {
    // The problem may be gone when the next batch comes.
    topic.resolver.Clear();
    return false;
  }
  for (const SchemaClaim& claim : scan.claims()) {
    Resolution& resolution = topic.resolver.Resolve(claim, sources);
    if (resolution.problem || std::exchange(resolution.is_recorded, true)) continue;
    usage_.AddUse(id, {claim.part, resolution.key}, {.at = host_.clock.WallNow()});
  }
  return true;
}

void SchemaGate::RecordSample(const TopicId& id, const IdScan& scan) {
  for (const SchemaClaim& claim : scan.sample()) {
    const std::string subject =
        scan.rules()->context + schema::DefaultSubjectOf(scan.rules()->topic, claim.part);
    if (const auto key = FindSchema(registry_.state(), claim.id, subject)) {
      usage_.AddUse(id, {claim.part, *key}, {.at = host_.clock.WallNow(), .is_sampled = true});
    }
  }
}

}  // namespace weir::registry
