// SPDX-License-Identifier: Apache-2.0
#include "common/schema_copy/schema_ledger.h"

#include <algorithm>

#include "common/base/excerpt.h"

namespace weir::schema {
namespace {

constexpr size_t kReportedConflictsMax = 3;
constexpr size_t kConflictBytesMax = 300;
constexpr size_t kCopiedVersionBytes = 2 * sizeof(int32_t);
constexpr size_t kMetIdBytes = 48;
constexpr size_t kContextBytes = 128;

}  // namespace

void SchemaLedger::SetSubjects(const std::set<std::string>& listed) {
  const auto is_gone = [&](const auto& entry) { return !listed.contains(entry.first); };
  std::erase_if(subjects_, is_gone);
  std::erase_if(conflicts_, is_gone);
  std::erase_if(due_, [&](const std::string& subject) { return !listed.contains(subject); });
  std::set<std::string> contexts;
  listed_bytes_ = added_bytes_ = 0;
  for (const std::string& subject : listed) {
    const auto [entry, is_new] = subjects_.try_emplace(subject);
    if (is_new) due_.insert(subject);
    listed_bytes_ += BytesOf(subject) + entry->second.copied.size() * kCopiedVersionBytes;
    contexts.insert(ContextOfSubject(subject));
  }
  std::erase_if(ids_, [&](const auto& entry) { return !contexts.contains(entry.first); });
  for (const auto& [context, ids] : ids_) {
    listed_bytes_ += kContextBytes + context.size() + ids.met.size() * kMetIdBytes;
  }
}

SchemaLedger::Subject& SchemaLedger::Entry(const std::string& subject) {
  const auto [entry, is_new] = subjects_.try_emplace(subject);
  if (is_new) {
    due_.insert(subject);
    added_bytes_ += BytesOf(subject);
  }
  return entry->second;
}

void SchemaLedger::MarkDue(const std::string& subject) {
  Entry(subject);
  due_.insert(subject);
}

// A source that has recreated any version has recreated the latest.
void SchemaLedger::Revisit(const std::string& subject) {
  std::vector<int32_t>& copied = subjects_.at(subject).copied;
  if (!due_.insert(subject).second || copied.empty()) return;
  subjects_.at(subject).revisited = copied.back();
  copied.pop_back();
}

void SchemaLedger::MarkAllDue() {
  for (const auto& entry : subjects_) Revisit(entry.first);
}

void SchemaLedger::MarkSomeDue(size_t count) {
  for (const auto& entry : conflicts_) due_.insert(entry.first);
  for (size_t i = 0; i < std::min(count, subjects_.size()); ++i) {
    const auto next = subjects_.upper_bound(turn_);
    turn_ = (next == subjects_.end() ? subjects_.begin() : next)->first;
    Revisit(turn_);
  }
}

std::optional<std::string> SchemaLedger::NextDue() const {
  return due_.empty() ? std::nullopt : std::optional(*due_.begin());
}

void SchemaLedger::FinishSubject(const std::string& subject, const std::set<int32_t>& versions,
                                 const std::string& conflict) {
  Subject& entry = Entry(subject);
  std::erase_if(entry.copied, [&](int32_t version) { return !versions.contains(version); });
  entry.revisited = 0;
  entry.has_conflict = !conflict.empty();
  if (entry.has_conflict || entry.copied.size() == versions.size()) due_.erase(subject);
  conflicts_.erase(subject);
  if (entry.has_conflict && conflicts_.size() < kReportedConflictsMax) {
    conflicts_[subject] = Excerpt(conflict, kConflictBytesMax);
  }
}

bool SchemaLedger::IsCopied(const SubjectVersion& key) const {
  const auto entry = subjects_.find(key.subject);
  return entry != subjects_.end() && std::ranges::binary_search(entry->second.copied, key.version);
}

void SchemaLedger::MarkCopied(const SubjectVersion& key) {
  if (IsCopied(key)) return;
  std::vector<int32_t>& copied = Entry(key.subject).copied;
  copied.insert(std::ranges::lower_bound(copied, key.version), key.version);
  added_bytes_ += kCopiedVersionBytes;
}

void SchemaLedger::Doubt(const SubjectVersion& key) {
  std::erase(Entry(key.subject).copied, key.version);
}

void SchemaLedger::DoubtAll(const std::string& subject) {
  Entry(subject).copied.clear();
  MarkDue(subject);
}

void SchemaLedger::MeetId(const std::string& context, int32_t id) {
  Ids& ids = ids_[context];
  ids.known = id;
  if (id > ids.checked_to && ids.met.insert(id).second) added_bytes_ += kMetIdBytes;
}

Answer<int32_t> SchemaLedger::Summary() const {
  size_t copied = 0;
  size_t conflicting = 0;
  for (const auto& [name, subject] : subjects_) {
    copied += subject.copied.size();
    conflicting += subject.has_conflict ? 1 : 0;
  }
  if (conflicting == 0) return static_cast<int32_t>(copied);
  std::string message = "the schemas of " + std::to_string(conflicting) +
                        (conflicting == 1 ? " subject" : " subjects") + " cannot all be copied";
  for (const auto& [name, conflict] : conflicts_) message += "; " + conflict;
  return Refuse(ErrorCode::kInvalidRequest, std::move(message));
}

}  // namespace weir::schema
