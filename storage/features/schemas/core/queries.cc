// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/core/queries.h"

#include <algorithm>
#include <functional>
#include <set>
#include <variant>

#include "common/base/concat.h"
#include "storage/features/schemas/core/subject.h"

namespace weir::registry {
namespace {

bool IsShown(const Version& version, Deleted deleted) {
  return !version.is_deleted || deleted == Deleted::kIncluded;
}

// An empty name stands for any subject.
bool WasUnder(const State& state, const SchemaKey& key, std::string_view name, int64_t until_ms) {
  if (until_ms >= state.registered_until_ms)
    return name.empty() ? state.schemas.Contains(key) : IsUnder(state, key, name);
  const std::string subject = name.empty() ? "" : Canonical(name, key.context);
  bool was = false;
  ForEachLink(state.uses, key, {subject, 0}, [&](const VersionKey& use) {
    if (!name.empty() && use.subject != subject) return false;
    was = state.versions.Find(use)->created_at_ms <= until_ms;
    return !was;
  });
  return was;
}

bool BelongsTo(const State& state, const SchemaKey& key, std::string_view name, int64_t until_ms) {
  return WasUnder(state, key, name, until_ms) ||
         WasUnder(state, key, std::string(name).append(kReplacedSuffix), until_ms);
}

std::optional<SchemaKey> Referenced(const State& state, const admin::v1::SchemaReference& reference,
                                    std::string_view context) {
  const VersionKey target = TargetOf(reference, context);
  const Version* version = state.versions.Find(target);
  return version != nullptr ? std::optional(SchemaKeyOf(target, *version)) : std::nullopt;
}

bool ReferencesReplaced(const State& state, const SchemaKey& key) {
  std::set<SchemaKey> seen = {key};
  for (std::vector<SchemaKey> open = {key}; !open.empty();) {
    const SchemaKey from = open.back();
    open.pop_back();
    for (const auto& reference : StoredAt(state, from).schema().references()) {
      if (reference.subject().ends_with(kReplacedSuffix)) return true;
      const auto next = Referenced(state, reference, from.context);
      if (next && seen.insert(*next).second) open.push_back(*next);
    }
  }
  return false;
}

std::optional<SchemaKey> FindByGuid(const State& state, const Uuid& guid,
                                    const SubjectParts& subject, int64_t until_ms) {
  std::vector<SchemaKey> keys = SchemasWithGuid(state, guid);
  std::erase_if(keys, [&](const SchemaKey& key) { return !WasUnder(state, key, "", until_ms); });
  // Confluent's GUID covers only the names of references, so different schemas can share it.
  const auto is_elsewhere = [&](const SchemaKey& key) { return key.context != subject.context; };
  const auto has_references = [&](const SchemaKey& key) {
    return StoredAt(state, key).schema().references_size() > 0;
  };
  if (subject.is_qualified &&
      (!std::ranges::all_of(keys, is_elsewhere) || std::ranges::any_of(keys, has_references)))
    std::erase_if(keys, is_elsewhere);
  for (const SchemaKey& key : keys) {
    if (WasUnder(state, key, subject.name, until_ms)) return key;
  }
  return keys.empty() ? std::nullopt : std::optional(keys.front());
}

ContextDoubt DoubtAboutGuid(const State& state, const SchemaKey& key, std::string_view subject) {
  const bool is_qualified = PartsOf(subject).is_qualified;
  for (const SchemaKey& rival : Linked(state.by_guid, Digest::Of(StoredAt(state, key).guid()))) {
    if ((!is_qualified || rival.context == key.context) && !ReadAlike(state, rival, key))
      return ContextDoubt::kSharedGuid;
  }
  return ContextDoubt::kNone;
}

ContextDoubt DoubtAboutId(const State& state, const SchemaKey& key, std::string_view subject) {
  ContextDoubt doubt = ContextDoubt::kNone;
  if (state.next_ids.size() < 2 || subject.empty() || PartsOf(subject).is_qualified) return doubt;
  const bool is_own = BelongsTo(state, key, subject, INT64_MAX);
  const bool is_here = is_own || HasSubject(state, std::string(subject));
  // The topic's first schema may be in another context, and not have arrived.
  if (!is_here) doubt = ContextDoubt::kUnproven;
  for (const auto& [context, next_id] : state.next_ids) {
    if (context == key.context) continue;
    const bool is_there = HasSubject(state, Canonical(subject, context));
    if (is_there && !is_here) return ContextDoubt::kElsewhere;
    const SchemaKey rival{context, key.id};
    if (!state.schemas.Contains(rival) || ReadAlike(state, rival, key)) continue;
    if (!is_own || is_there || context.empty()) doubt = ContextDoubt::kSharedId;
  }
  return doubt;
}

}  // namespace

bool HasSubject(const State& state, const std::string& subject) {
  const auto first = state.versions.LowerBound({subject, 0});
  return first != state.versions.end() && first->first.subject == subject;
}

std::vector<SchemaKey> SchemasWithGuid(const State& state, const Uuid& guid) {
  std::vector<SchemaKey> keys = Linked(state.by_guid, Digest{guid});
  std::ranges::sort(
      keys, {}, [&](const auto& key) { return std::pair(ReferencesReplaced(state, key), key); });
  return keys;
}

std::vector<FoundVersion> VersionsOf(const State& state, const std::string& subject,
                                     Deleted deleted) {
  std::vector<FoundVersion> found;
  auto at = state.versions.LowerBound({subject, 0});
  for (; at != state.versions.end() && at->first.subject == subject; ++at) {
    if (IsShown(at->second, deleted)) found.push_back({at->first, at->second});
  }
  return found;
}

std::unexpected<Rejection> SubjectNotFound(std::string_view subject) {
  return Missing(Code::kSubjectNotFound, "Subject " + Quoted(subject) + " not found.");
}

Outcome<FoundVersion> FindVersion(const State& state, const std::string& subject, int32_t version,
                                  Deleted deleted) {
  if (version < 1 && version != kLatest) {
    return Reject(Code::kInvalidVersion,
                  "a version is 1 or more, or latest, not " + std::to_string(version));
  }
  const Version* named = state.versions.Find({subject, version});
  if (named != nullptr && IsShown(*named, deleted)) return FoundVersion{{subject, version}, *named};
  const std::vector<FoundVersion> all = VersionsOf(state, subject, deleted);
  if (all.empty()) return SubjectNotFound(subject);
  if (version == kLatest) return all.back();
  return Missing(Code::kVersionNotFound, "Version " + std::to_string(version) + " of " +
                                             Quoted(subject) + " not found. Its latest is " +
                                             std::to_string(all.back().key.version) + ".");
}

std::optional<SchemaKey> FindSchema(const State& state, const schema::SchemaId& id,
                                    std::string_view subject, int64_t until_ms) {
  const SubjectParts parts = PartsOf(subject);
  if (const Uuid* guid = std::get_if<Uuid>(&id)) return FindByGuid(state, *guid, parts, until_ms);
  const SchemaKey named{std::string(parts.context), std::get<int32_t>(id)};
  const bool has_contexts = state.next_ids.size() > (state.next_ids.Contains("") ? 1U : 0U);
  if (has_contexts && !parts.is_qualified && !parts.name.empty()) {
    for (const auto& [context, next_id] : state.next_ids) {
      const SchemaKey key{context, named.id};
      if (BelongsTo(state, key, parts.name, until_ms)) return key;
    }
  }
  return WasUnder(state, named, "", until_ms) ? std::optional(named) : std::nullopt;
}

ContextDoubt DoubtAbout(const State& state, const schema::SchemaId& id, const SchemaKey& key,
                        std::string_view subject) {
  return std::holds_alternative<Uuid>(id) ? DoubtAboutGuid(state, key, subject)
                                          : DoubtAboutId(state, key, subject);
}

std::optional<std::string_view> WhyNotDecoded(ContextDoubt doubt) {
  switch (doubt) {
    case ContextDoubt::kNone:
    case ContextDoubt::kUnproven:
      break;
    case ContextDoubt::kSharedId:
      return "several contexts have different schemas with this id; set "
             "confluent.schema.validation.context.name on the topic, to . for the default context";
    case ContextDoubt::kSharedGuid:
      return "different schemas share the GUID; if they are in several contexts, set "
             "confluent.schema.validation.context.name on the topic, to . for the default context";
    case ContextDoubt::kElsewhere:
      return "the topic's subject is in a context that lacks this id; if the default context is "
             "meant, set confluent.schema.validation.context.name=. on the topic";
  }
  return std::nullopt;
}

// Equal references can name different schemas: in another context, or after a replacement.
bool ReadAlike(const State& state, const SchemaKey& first, const SchemaKey& second) {
  std::set<std::pair<SchemaKey, SchemaKey>> seen;
  for (std::vector open = {std::pair(first, second)}; !open.empty();) {
    const auto [a, b] = open.back();
    open.pop_back();
    if (a == b || !seen.emplace(a, b).second) continue;
    const auto& left = StoredAt(state, a);
    const auto& right = StoredAt(state, b);
    const bool has_same_text = left.schema().type() == right.schema().type() &&
                               left.schema().text() == right.schema().text();
    if (!has_same_text && left.fingerprint() != right.fingerprint()) return false;
    const auto& others = right.schema().references();
    if (left.schema().references_size() != others.size()) return false;
    for (const auto& reference : left.schema().references()) {
      const auto other =
          std::ranges::find(others, reference.name(), &admin::v1::SchemaReference::name);
      if (other == others.end()) return false;
      const auto from_left = Referenced(state, reference, a.context);
      const auto from_right = Referenced(state, *other, b.context);
      if (!from_left || !from_right) return false;
      open.emplace_back(*from_left, *from_right);
    }
  }
  return true;
}

Outcome<void> CheckReadsBack(const State& state, const std::string& topic,
                             const FoundVersion& chosen) {
  std::vector subjects = {schema::DefaultSubjectOf(topic, schema::Part::kKey),
                          schema::DefaultSubjectOf(topic, schema::Part::kValue)};
  const auto is_chosen = [&](const std::string& subject) {
    return PartsOf(Unaliased(state, subject)).name == PartsOf(chosen.key.subject).name;
  };
  if (std::ranges::any_of(subjects, is_chosen)) std::erase_if(subjects, std::not_fn(is_chosen));
  const SchemaKey key = chosen.schema_key();
  for (const std::string& subject : subjects) {
    const auto read = FindSchema(state, key.id, Unaliased(state, subject));
    if (!read || ReadAlike(state, *read, key)) continue;
    return Reject(Code::kInvalidSubject,
                  Concat("in ", Quoted(topic), " the id ", key.id,
                         " is read as a schema of another context: choose a subject there, or set "
                         "confluent.schema.validation.context.name=",
                         key.context.empty() ? "." : key.context, " on the topic"));
  }
  return {};
}

bool IsUnder(const State& state, const SchemaKey& key, std::string_view subject_name) {
  const std::string subject = Canonical(subject_name, key.context);
  const auto at = state.uses.LowerBound({key, {subject, 0}});
  return at != state.uses.end() && at->first.from == key && at->first.to.subject == subject;
}

const node::v1::StoredSchema& StoredAt(const State& state, const SchemaKey& key) {
  const StoredPtr* stored = state.schemas.Find(key);
  return stored != nullptr ? **stored : node::v1::StoredSchema::default_instance();
}

bool AreIdentical(const node::v1::StoredSchema& a, const node::v1::StoredSchema& b) {
  return a.fingerprint() == b.fingerprint() && a.schema().metadata() == b.schema().metadata() &&
         a.schema().rule_set() == b.schema().rule_set();
}

std::optional<FoundVersion> FindRegistered(const State& state, const std::string& subject,
                                           const node::v1::StoredSchema& schema, bool is_annotated,
                                           Deleted deleted) {
  std::optional<FoundVersion> best;
  for (const SchemaKey& key : Linked(state.by_fingerprint, Digest::Of(schema.fingerprint()))) {
    if (is_annotated && !AreIdentical(StoredAt(state, key), schema)) continue;
    ForEachLink(state.uses, key, {subject, 0}, [&](const VersionKey& use) {
      if (use.subject != subject) return false;
      const Version& version = *state.versions.Find(use);
      if (IsShown(version, deleted) && (!best || best->key < use)) best = {use, version};
      return true;
    });
  }
  return best;
}

int64_t UsedIdsEndOf(const State& state, const std::string& context) {
  const int64_t* next = state.next_ids.Find(context);
  return next != nullptr ? *next : 1;
}

int64_t NextIdOf(const State& state, const std::string& context) {
  return std::max(UsedIdsEndOf(state, context), state.first_id);
}

Settings EffectiveSettings(const State& state, const std::string& scope) {
  Settings effective;
  effective.set_compatibility(Settings::COMPATIBILITY_BACKWARD);
  effective.set_compatibility_policy(Settings::POLICY_STRICT);
  effective.set_mode(Settings::MODE_READWRITE);
  // The registry's settings come first, and again as those of the default context.
  for (const std::string& level :
       {std::string(), std::string(kGlobalScope), Canonical("", PartsOf(scope).context), scope}) {
    const Settings* own = state.settings.Find(level);
    if (own == nullptr) continue;
    const bool is_overridden = effective.mode() == Settings::MODE_READONLY_OVERRIDE;
    effective.MergeFrom(*own);
    if (is_overridden) effective.set_mode(Settings::MODE_READONLY_OVERRIDE);
  }
  return effective;
}

std::string Unaliased(const State& state, const std::string& subject) {
  const Settings* own = state.settings.Find(subject);
  if (own == nullptr || own->alias().empty()) return subject;
  return Canonical(own->alias(), PartsOf(subject).context);
}

}  // namespace weir::registry
