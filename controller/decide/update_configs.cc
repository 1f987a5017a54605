// SPDX-License-Identifier: Apache-2.0
#include <algorithm>

#include "common/base/planted_bug.h"
#include "common/metadata/apply.h"
#include "common/metadata/client_metrics_config.h"
#include "common/metadata/group_config.h"
#include "common/metadata/tiering.h"
#include "common/metadata/topic_config.h"
#include "controller/decide/config_change.h"
#include "controller/decide/configs.h"
#include "controller/decide/decisions.h"
#include "controller/decide/draft.h"
#include "controller/decide/move.h"

namespace weir::decide {
namespace {

using metadata::Durability;

// Eligible leaders have all that was committed only while the ISR is below the minimum: a leader
// whose ISR meets the new one commits without them. What was eligible while the page cache was
// enough may have lost it since. They are forgotten before the new values hold. False if some are
// left for the next part.
bool ForgetEligible(Draft& draft, const metadata::Image& wanted,
                    const std::optional<TopicId>& only) {
  const metadata::Image before = draft.image();
  ElectionConfigs old_configs;
  ElectionConfigs new_configs;
  for (const auto& [id, known] : before.partitions) {
    if ((only && id.topic != *only) || known.eligible_leaders.empty()) continue;
    const metadata::ElectionConfig& was = old_configs.Of(before, id.topic);
    const metadata::ElectionConfig& is = new_configs.Of(wanted, id.topic);
    const bool commits = known.leader != kNoNode &&
                         (std::ssize(known.isr) >= metadata::EffectiveMinInsync(is, known) ||
                          PLANTED_BUG("unsure: any new minimum ends the wait"));
    bool was_cached = was.durability != Durability::kFlush;
    bool is_flushed = is.durability == Durability::kFlush;
    bool may_lack = (was_cached && is_flushed) || commits;
    if (!may_lack) continue;
    if (draft.is_full()) return false;
    metadata::Partition changed = known;
    changed.eligible_leaders.clear();
    draft.Change(id, std::move(changed));
  }
  return true;
}

// With "cache", a crash would cost such a leader its eligibility, and the partition the records
// that only it has.
Answer<void> CheckAwaitedLeaders(const metadata::Image& tip, const metadata::Image& wanted) {
  for (const auto& [id, known] : tip.partitions) {
    if (known.eligible_leaders.empty() || !RulesFor(tip, id, known).awaits_last_leader ||
        metadata::ElectionConfigOf(tip, id.topic).durability != Durability::kFlush ||
        metadata::ElectionConfigOf(wanted, id.topic).durability == Durability::kFlush) {
      continue;
    }
    return Refuse(ErrorCode::kInvalidConfig,
                  "only the last leader of " + tip.topics.Find(id.topic)->name + "/" +
                      std::to_string(id.index.value()) +
                      " may have its latest records, and weir.durability=cache could lose them: "
                      "set it when min.insync.replicas replicas are in sync again");
  }
  return {};
}

// A partition that was kept from a leader, or from the end of its move, by an old value has its way
// now. False if some are left for the next part.
bool Revise(Draft& draft, const std::optional<TopicId>& only) {
  const metadata::Image before = draft.image();
  for (const auto& [id, known] : before.partitions) {
    if (only && id.topic != *only) continue;
    if (known.leader != kNoNode && !known.is_moving()) continue;
    if (draft.is_full()) return false;
    metadata::Partition changed = known;
    if (known.leader == kNoNode) {
      changed = Rehomed(before, id, Elect(std::move(changed), draft.RulesFor(id, known)));
    }
    draft.Change(id, Settled(before, id, std::move(changed)));
  }
  return true;
}

bool ChangesElections(const ConfigChange& change) {
  auto matters = [](const std::string& key) {
    return key == "min.insync.replicas" || key == "unclean.leader.election.enable" ||
           key == "weir.durability" || key == "weir.acks.follower.wait.ms";
  };
  for (const auto& [key, value] : change.set) {
    if (matters(key)) return true;
  }
  return std::ranges::any_of(change.reset, matters);
}

bool IsJudgedTogether(const ConfigChange& change) {
  return std::ranges::any_of(change.set, metadata::IsJudgedTogether,
                             &std::pair<std::string, std::string>::first) ||
         std::ranges::any_of(change.reset, metadata::IsJudgedTogether);
}

Answer<void> CheckGroupConfigs(const metadata::Image& wanted, const ConfigChange& change) {
  if (change.scope == metadata::ConfigScope::kGroup) {
    return metadata::ValidateGroupConfigsTogether(wanted, change.resource);
  }
  if (change.scope != metadata::ConfigScope::kCluster) return {};
  return metadata::ValidateGroupConfigBounds(wanted);
}

// What differs from what is set already.
std::vector<metadata::v1::Record> RecordsOf(const metadata::Image& tip,
                                            const ConfigChange& change) {
  std::vector<metadata::v1::Record> records;
  auto key_of = [&](const std::string& key) {
    return metadata::ConfigKey{change.scope, change.resource, key};
  };
  for (const auto& [key, value] : change.set) {
    const std::string* held = tip.configs.Find(key_of(key));
    if (!held || *held != value) records.push_back(metadata::ToRecord(key_of(key), &value));
  }
  for (const std::string& key : change.reset) {
    if (tip.configs.Find(key_of(key))) records.push_back(metadata::ToRecord(key_of(key), nullptr));
  }
  return records;
}

// Alone they fit in any entry, for keys and values have their bounds.
bool HasRoomFor(const Draft& draft, const std::vector<metadata::v1::Record>& records) {
  size_t bytes = 0;
  for (const auto& record : records) bytes += record.ByteSizeLong();
  return draft.empty() || draft.HasRoomFor(bytes);
}

}  // namespace

Decision Decide(const metadata::Image& tip, const UpdateConfigs& command, Now) {
  auto change = ChangeIn(tip, command);
  if (!change) return {std::nullopt, std::unexpected(change.error())};
  const std::optional<TopicId>& topic = change->topic;
  std::vector<metadata::v1::Record> records = RecordsOf(tip, *change);
  metadata::Image wanted = tip;
  for (const auto& record : records) wanted = metadata::Apply(std::move(wanted), record);
  if (auto fits = CheckConfigBytes(tip, wanted); !fits) {
    return {std::nullopt, std::unexpected(fits.error())};
  }
  if (auto fits = CheckGroupConfigs(wanted, *change); !fits) {
    return {std::nullopt, std::unexpected(fits.error())};
  }
  if (change->scope == metadata::ConfigScope::kClientMetrics) {
    if (auto fits = metadata::ValidateSubscription(wanted, change->resource); !fits) {
      return {std::nullopt, std::unexpected(fits.error())};
    }
  }
  if (auto known = CheckLeaderRacks(tip, wanted, topic.value_or(TopicId())); !known) {
    return {std::nullopt, std::unexpected(known.error())};
  }
  if (auto allowed = CheckTieringChange(tip, wanted, topic); !allowed) {
    return {std::nullopt, std::unexpected(allowed.error())};
  }
  if (IsJudgedTogether(*change)) {
    if (auto fits = CheckConfigsTogether(tip, wanted, topic); !fits) {
      return {std::nullopt, std::unexpected(fits.error())};
    }
  }
  Draft draft(tip);
  if (ChangesElections(*change)) {
    if (auto safe = CheckAwaitedLeaders(tip, wanted); !safe) {
      return {std::nullopt, std::unexpected(safe.error())};
    }
    bool is_ready = ForgetEligible(draft, wanted, topic) && HasRoomFor(draft, records);
    if (!is_ready) return std::move(draft).Finish(DecidedInPart{});
  }
  for (const auto& record : records) draft.Add(record);
  if (ChangesElections(*change) && !Revise(draft, topic)) {
    return std::move(draft).Finish(DecidedInPart{});
  }
  return std::move(draft).Finish(Decided{});
}

}  // namespace weir::decide
