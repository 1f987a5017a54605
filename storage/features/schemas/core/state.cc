// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/core/state.h"

#include <algorithm>
#include <utility>

#include "storage/features/schemas/core/subject.h"

namespace weir::registry {
namespace {

using Key = node::v1::SchemaRecordKey;
using Value = node::v1::SchemaRecordValue;

// A node and an entry of a PersistentMap, with the allocator's headers.
constexpr size_t kEntryBytes = 208;
// The messages of a stored schema or of settings, without their texts.
constexpr size_t kMessageBytes = 400;

size_t BytesOf(const SchemaKey& key, const node::v1::StoredSchema& stored) {
  const auto references = static_cast<size_t>(stored.schema().references_size());
  return (3 + 2 * references) * (kEntryBytes + key.context.size()) + kMessageBytes +
         stored.ByteSizeLong();
}

size_t BytesOf(const VersionKey& key) { return 2 * kEntryBytes + 3 * key.subject.size(); }

size_t BytesOf(const std::string& scope, const Settings& settings) {
  return kEntryBytes + kMessageBytes + scope.size() + settings.ByteSizeLong();
}

template <class From, class To>
void SetLink(Index<From, To>& index, const From& from, const To& to, bool is_linked) {
  if (is_linked) return index.Set({from, to}, {});
  index.Erase({from, to});
}

void SetLinks(const SchemaKey& key, const node::v1::StoredSchema& stored, bool is_linked,
              State& state) {
  if (!state.defers_digests) {
    SetLink(state.by_fingerprint, Digest::Of(stored.fingerprint()), key, is_linked);
    SetLink(state.by_guid, Digest::Of(stored.guid()), key, is_linked);
  }
  for (const auto& reference : stored.schema().references()) {
    SetLink(state.referrers, TargetOf(reference, key.context), key, is_linked);
  }
}

void ApplySchema(const SchemaKey& key, Value* value, State& state) {
  if (const StoredPtr* old = state.schemas.Find(key)) {
    SetLinks(key, **old, /*is_linked=*/false, state);
    state.bytes -= BytesOf(key, **old);
    state.schemas.Erase(key);
  }
  if (value == nullptr) return;
  auto stored = std::make_shared<const node::v1::StoredSchema>(std::move(*value->mutable_schema()));
  SetLinks(key, *stored, /*is_linked=*/true, state);
  state.bytes += BytesOf(key, *stored);
  state.schemas.Set(key, std::move(stored));
}

void ApplyVersion(const VersionKey& key, const Value* value, State& state) {
  if (const Version* old = state.versions.Find(key)) {
    state.uses.Erase({SchemaKeyOf(key, *old), key});
    state.bytes -= BytesOf(key);
    state.versions.Erase(key);
  }
  if (value == nullptr) return;
  const auto& stored = value->version();
  const Version version{stored.id(), stored.is_deleted(), stored.created_at_ms()};
  state.registered_until_ms = std::max(state.registered_until_ms, version.created_at_ms);
  state.uses.Set({SchemaKeyOf(key, version), key}, {});
  state.bytes += BytesOf(key);
  state.versions.Set(key, version);
}

void ApplySettings(const std::string& scope, const Value* value, State& state) {
  if (const Settings* old = state.settings.Find(scope)) state.bytes -= BytesOf(scope, *old);
  state.settings.Erase(scope);
  if (value == nullptr) return;
  state.bytes += BytesOf(scope, value->settings());
  state.settings.Set(scope, value->settings());
}

void ApplyNextId(const std::string& context, const Value* value, State& state) {
  if (value == nullptr) return;
  const int64_t* old = state.next_ids.Find(context);
  if (old == nullptr) state.bytes += kEntryBytes + context.size();
  state.next_ids.Set(context, std::max(old == nullptr ? 0 : *old, value->next_id()));
}

template <class Field>
Index<Digest, SchemaKey> IndexBy(const State& state, Field field) {
  std::vector<std::pair<Digest, const SchemaKey*>> links;
  links.reserve(state.schemas.size());
  for (const auto& [key, stored] : state.schemas) {
    links.emplace_back(Digest::Of(std::invoke(field, *stored)), &key);
  }
  std::ranges::sort(links, {}, [](const auto& link) { return link.first; });
  Index<Digest, SchemaKey> index;
  for (const auto& [digest, key] : links) index.Set({digest, *key}, {});
  return index;
}

}  // namespace

SchemaKey SchemaKeyOf(const VersionKey& key, const Version& version) {
  return {std::string(PartsOf(key.subject).context), version.id};
}

VersionKey TargetOf(const admin::v1::SchemaReference& reference, std::string_view context) {
  return {Canonical(reference.subject(), context), reference.version()};
}

bool Apply(Record record, State& state) {
  const Key& key = record.key();
  Value* value = record.has_value() ? record.mutable_value() : nullptr;
  // The two messages number their kinds alike.
  if (value != nullptr && int{value->kind_case()} != int{key.kind_case()}) return false;
  switch (key.kind_case()) {
    case Key::kSchema:
      ApplySchema({key.schema().context(), key.schema().id()}, value, state);
      return true;
    case Key::kVersion:
      ApplyVersion({key.version().subject(), key.version().version()}, value, state);
      return true;
    case Key::kSettings:
      ApplySettings(key.settings(), value, state);
      return true;
    case Key::kNextId:
      ApplyNextId(key.next_id(), value, state);
      return true;
    case Key::kFirstId:
      if (value != nullptr) state.first_id = std::max(state.first_id, value->first_id());
      return true;
    case Key::kMarker:
      return true;
    case Key::KIND_NOT_SET:
      break;
  }
  return false;
}

size_t BytesOfSubject(const State& state, const std::string& subject) {
  size_t bytes = 0;
  for (auto at = state.versions.LowerBound({subject, 0});
       at != state.versions.end() && at->first.subject == subject; ++at) {
    const SchemaKey key = SchemaKeyOf(at->first, at->second);
    if (const StoredPtr* stored = state.schemas.Find(key))
      bytes += BytesOf(at->first) + BytesOf(key, **stored);
  }
  return bytes;
}

void IndexDigests(State& state) {
  if (!std::exchange(state.defers_digests, false)) return;
  state.by_fingerprint = IndexBy(state, &node::v1::StoredSchema::fingerprint);
  state.by_guid = IndexBy(state, &node::v1::StoredSchema::guid);
}

Record SchemaRecord(const SchemaKey& key, const node::v1::StoredSchema* schema) {
  Record record;
  record.mutable_key()->mutable_schema()->set_context(key.context);
  record.mutable_key()->mutable_schema()->set_id(key.id);
  if (schema != nullptr) *record.mutable_value()->mutable_schema() = *schema;
  return record;
}

Record VersionRecord(const VersionKey& key, const Version* version) {
  Record record;
  record.mutable_key()->mutable_version()->set_subject(key.subject);
  record.mutable_key()->mutable_version()->set_version(key.version);
  if (version == nullptr) return record;
  auto& stored = *record.mutable_value()->mutable_version();
  stored.set_id(version->id);
  stored.set_is_deleted(version->is_deleted);
  stored.set_created_at_ms(version->created_at_ms);
  return record;
}

Record SettingsRecord(const std::string& scope, const Settings* settings) {
  Record record;
  record.mutable_key()->set_settings(scope);
  if (settings != nullptr) *record.mutable_value()->mutable_settings() = *settings;
  return record;
}

Record NextIdRecord(const std::string& context, int64_t next_id) {
  Record record;
  record.mutable_key()->set_next_id(context);
  record.mutable_value()->set_next_id(next_id);
  return record;
}

Record FirstIdRecord(int64_t first_id) {
  Record record;
  record.mutable_key()->set_first_id(true);
  record.mutable_value()->set_first_id(first_id);
  return record;
}

Record MarkerRecord() {
  Record record;
  record.mutable_key()->set_marker(true);
  record.mutable_value()->set_marker(true);
  return record;
}

}  // namespace weir::registry
