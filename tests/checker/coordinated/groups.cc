// SPDX-License-Identifier: Apache-2.0
#include "tests/checker/coordinated/groups.h"

#include <algorithm>

namespace weir::checker {

void Owners::Assigned(const Place& place, int32_t generation, const std::string& owner) {
  const std::string& first = assigned_.try_emplace({place, generation}, owner).first->second;
  if (first == owner) return;
  findings_.Add(Checker::kOwners, place, " has two owners in generation ", generation, ": ", first,
                " and ", owner);
}

void Owners::Confirmed(const Tenure& tenure, Instant sent) {
  auto& tenures = confirmed_[tenure.place];
  tenures[{tenure.member, tenure.since}] = sent;
  for (const auto& [other, until] : tenures) {
    const auto& [member, since] = other;
    const Instant both_since = std::max(since, tenure.since);
    if (member == tenure.member || both_since >= std::min(until, sent)) continue;
    findings_.Add(Checker::kOwners, tenure.place, " has two owners that may commit at ", both_since,
                  ": ", member, " and ", tenure.member);
  }
}

Commits::Label Commits::Sent(const Place& place, Offset offset, Instant now) {
  const Label label = "commit " + std::to_string(commits_.size());
  commits_[label] = {place, offset, now};
  return label;
}

void Commits::Acknowledged(const Label& label, Instant now) {
  Commit& commit = commits_.at(label);
  commit.in_effect_by = std::min(commit.in_effect_by, now);
  Label& newest = newest_[commit.place];
  if (newest.empty() || commits_.at(newest).sent < commit.sent) newest = label;
  JudgeVoid(commit);
}

void Commits::Voided(const Label& label) {
  Commit& commit = commits_.at(label);
  commit.is_void = true;
  JudgeVoid(commit);
}

Commits::Label Commits::Newest(const Place& place) const {
  return newest_.contains(place) ? newest_.at(place) : Label();
}

void Commits::Told(const Place& place, Offset offset, const Label& label, const Label& newest,
                   Instant now) {
  if (offset < Offset(0)) {
    if (newest.empty()) return;
    return findings_.Add(Checker::kCommits, place, " has lost offset ", commits_.at(newest).offset);
  }
  const auto told = commits_.find(label);
  if (told == commits_.end() || told->second.place != place || told->second.offset != offset) {
    return findings_.Add(Checker::kCommits, place, " is at ", offset, ", which nobody committed");
  }
  if (!newest.empty() && told->second.in_effect_by < commits_.at(newest).sent) {
    findings_.Add(Checker::kCommits, place, " went back from ", commits_.at(newest).offset, " (",
                  newest, ") to ", offset, " (", label, ")");
  }
  Acknowledged(label, now);
}

void Commits::JudgeVoid(const Commit& commit) {
  if (!commit.is_void || commit.in_effect_by == Instant::Never()) return;
  findings_.Add(Checker::kCommits, commit.place, " is at ", commit.offset,
                " by a commit that was refused or aborted");
}

}  // namespace weir::checker
