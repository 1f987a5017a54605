// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/core/restoration.h"

#include <algorithm>
#include <set>
#include <string>

#include "common/base/planted_bug.h"
#include "common/codec/message.h"
#include "storage/features/schemas/core/queries.h"
#include "storage/features/schemas/core/subject.h"

namespace weir::registry {
namespace {

using RecordKey = node::v1::SchemaRecordKey;

int64_t PastLostIds(int64_t next_id, int32_t lost_cluster_count) {
  if (PLANTED_BUG("schemas: a restore gives out lost ids again")) return next_id;
  constexpr int64_t kExhausted = int64_t{INT32_MAX} + 1;
  return std::min(std::min(next_id, kExhausted) + (kForeignIdGap * lost_cluster_count), kExhausted);
}

std::unexpected<Rejection> Unreadable(const std::string& why) {
  return Reject(Code::kInvalidSchema, "a page of the backup " + why);
}

std::unexpected<Rejection> Conflict(const std::string& what, const std::string& subject) {
  return Reject(Code::kNotPermitted,
                what + " has another schema in this cluster than in the backup: delete " + subject +
                    " permanently, or restore into a new cluster");
}

// Decides for each record of one page whether it changes the state.
class PageMerge {
 public:
  explicit PageMerge(const State& state) : state_(state) {}

  Outcome<bool> IsChange(const Record& record) {
    const RecordKey& key = record.key();
    const auto& value = record.value();
    if (int{value.kind_case()} != int{key.kind_case()}) return Unreadable("has a malformed record");
    switch (key.kind_case()) {
      case RecordKey::kSchema:
        return IsNewSchema({key.schema().context(), key.schema().id()}, value.schema());
      case RecordKey::kVersion:
        return IsNewVersion({key.version().subject(), key.version().version()}, value.version());
      case RecordKey::kSettings:
        return AreNewSettings(key.settings(), value.settings());
      case RecordKey::kNextId:
        // Lookups take a context's next id as the sign that it exists.
        return !state_.next_ids.Contains(key.next_id()) ||
               *state_.next_ids.Find(key.next_id()) < value.next_id();
      case RecordKey::kFirstId:
        return state_.first_id < value.first_id();
      case RecordKey::kMarker:
      case RecordKey::KIND_NOT_SET:
        break;
    }
    return Unreadable("has a record that needs a later version of Weir");
  }

 private:
  Outcome<bool> IsNewSchema(const SchemaKey& key, const node::v1::StoredSchema& schema) {
    const StoredPtr* taken = state_.schemas.Find(key);
    if (taken == nullptr) return added_.insert(key).second;
    if (AreIdentical(**taken, schema)) return false;
    const std::vector<VersionKey> uses = Linked(state_.uses, key);
    return Conflict("the id " + std::to_string(key.id),
                    uses.empty() ? "it" : "the subject " + Quoted(uses.front().subject));
  }

  Outcome<bool> IsNewVersion(const VersionKey& key,
                             const node::v1::StoredSchemaVersion& version) const {
    if (key.version < 1 || CheckSubject(key.subject) != key.subject) {
      return Unreadable("has a version with an invalid name");
    }
    const SchemaKey schema = SchemaKeyOf(key, {.id = version.id()});
    if (!state_.schemas.Contains(schema) && !added_.contains(schema)) {
      return Unreadable("has a version of " + Quoted(key.subject) + " without its schema");
    }
    const Version* taken = state_.versions.Find(key);
    if (taken == nullptr) return true;
    if (taken->id == version.id()) return taken->is_deleted != version.is_deleted();
    return Conflict("version " + std::to_string(key.version) + " of " + Quoted(key.subject),
                    "that subject");
  }

  bool AreNewSettings(const std::string& scope, const Settings& settings) const {
    const Settings* own = state_.settings.Find(scope);
    return own == nullptr || own->SerializeAsString() != settings.SerializeAsString();
  }

  const State& state_;
  std::set<SchemaKey> added_;
};

}  // namespace

SchemaPage PageCutter::Next() {
  SchemaPage page;
  size_t bytes = 0;
  while (page.records_size() < kPageRecordsMax && bytes < kPageBytes && AddRecord(page)) {
    bytes += page.records().rbegin()->ByteSizeLong();
  }
  return page;
}

bool PageCutter::AddRecord(SchemaPage& page) {
  const auto add = [&page](Record record) {
    page.mutable_records()->Add(std::move(record));
    return true;
  };
  if (!std::exchange(has_added_first_id_, true) && state_.first_id > 1) {
    return add(FirstIdRecord(state_.first_id));
  }
  if (next_id_ != state_.next_ids.end()) {
    const auto& [context, next_id] = *next_id_++;
    return add(NextIdRecord(context, next_id));
  }
  if (schema_ != state_.schemas.end()) {
    const auto& [key, stored] = *schema_++;
    return add(SchemaRecord(key, stored.get()));
  }
  if (version_ != state_.versions.end()) {
    const auto& [key, version] = *version_++;
    return add(VersionRecord(key, &version));
  }
  if (settings_ == state_.settings.end()) return false;
  const auto& [scope, settings] = *settings_++;
  return add(SettingsRecord(scope, &settings));
}

Outcome<node::v1::SchemaCommand> PlanRestoration(std::string_view stored_page,
                                                 int32_t lost_cluster_count) {
  node::v1::SchemaCommand command;
  SchemaPage& page = *command.mutable_restoration();
  if (!codec::ParseMessage(stored_page, &page)) return Unreadable("cannot be parsed");
  for (Record& record : *page.mutable_records()) {
    auto& value = *record.mutable_value();
    if (value.has_next_id()) value.set_next_id(PastLostIds(value.next_id(), lost_cluster_count));
    if (value.has_first_id()) value.set_first_id(PastLostIds(value.first_id(), lost_cluster_count));
  }
  return command;
}

node::v1::SchemaCommand PlanFirstId(int32_t lost_cluster_count) {
  node::v1::SchemaCommand command;
  *command.mutable_restoration()->add_records() = FirstIdRecord(PastLostIds(1, lost_cluster_count));
  return command;
}

Outcome<std::vector<Record>> RestoredRecords(const State& state, const SchemaPage& page) {
  PageMerge merge(state);
  std::vector<Record> records;
  for (const Record& record : page.records()) {
    const Outcome<bool> is_change = merge.IsChange(record);
    if (!is_change) return std::unexpected(is_change.error());
    if (*is_change) records.push_back(record);
  }
  return records;
}

}  // namespace weir::registry
