// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/core/decide.h"

#include <glog/logging.h>

#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <utility>

#include "common/base/planted_bug.h"
#include "storage/features/schemas/core/annotations.h"
#include "storage/features/schemas/core/candidate.h"
#include "storage/features/schemas/core/digests.h"
#include "storage/features/schemas/core/foreign_ids.h"
#include "storage/features/schemas/core/queries.h"
#include "storage/features/schemas/core/replacement.h"
#include "storage/features/schemas/core/restoration.h"
#include "storage/features/schemas/core/subject.h"

namespace weir::registry {
namespace {

using UpdateRequest = admin::v1::UpdateSchemaSettingsRequest;

std::string NameOfScope(const std::string& scope) {
  return scope.empty() ? "the registry" : Quoted(scope);
}

std::string NameOfVersion(const VersionKey& key) {
  return "version " + std::to_string(key.version) + " of " + Quoted(key.subject);
}

Outcome<void> CheckWritable(const State& state, const std::string& scope) {
  const Settings::Mode mode = EffectiveSettings(state, scope).mode();
  if (mode != Settings::MODE_READONLY && mode != Settings::MODE_READONLY_OVERRIDE) return {};
  return Reject(Code::kNotPermitted, NameOfScope(scope) + " is in mode " + NameOf(mode) +
                                         ": set the mode to READWRITE first");
}

// Whether the subject's mode allows a new version, with an id of the client's or without one.
Outcome<void> CheckMayRegister(const State& state, const Command::Register& command) {
  const std::string& subject = command.subject();
  RETURN_IF_ERROR(CheckWritable(state, subject));
  if (subject.starts_with(kGlobalScope) && !command.has_id()) {
    return Reject(Code::kInvalidSubject,
                  "the context .__GLOBAL has only settings: use another one");
  }
  if (subject.ends_with(kReplacedSuffix) && !command.has_id()) {
    return Reject(Code::kInvalidSubject,
                  "only an import writes to " + Quoted(subject) + ": leave out its suffix");
  }
  const bool is_import = EffectiveSettings(state, subject).mode() == Settings::MODE_IMPORT;
  if (is_import == command.has_id() || (command.has_id() && command.is_forced())) return {};
  return Reject(Code::kNotPermitted,
                Quoted(subject) + (is_import ? " is in mode IMPORT: give the schema's id, or set "
                                               "the mode to READWRITE"
                                             : " is not in mode IMPORT, so it chooses the id"));
}

// The mirror's source may give the next id or version to another schema at any time. Only a cluster
// administrator can set a context's mode, and so declare that the source does not use it.
Outcome<void> CheckBesideMirror(const State& state, const std::string& subject,
                                const std::string& mirror) {
  const std::string context = Canonical("", PartsOf(subject).context);
  const Settings* own = context.empty() ? nullptr : state.settings.Find(context);
  if (own != nullptr && own->mode() == Settings::MODE_READWRITE) return {};
  return Reject(Code::kNotPermitted,
                "the mirror " + Quoted(mirror) +
                    " copies the schemas of another registry: register it there, or here once the "
                    "whole mirror is promoted, or in a context whose own mode is READWRITE");
}

Decision Registered(const FoundVersion& found) {
  Decision decision;
  decision.result.set_id(found.version.id);
  decision.result.set_version(found.key.version);
  decision.result.set_created_at_ms(found.version.created_at_ms);
  return decision;
}

// The version that makes the command a repeat. An import also repeats one that is soft-deleted.
std::optional<FoundVersion> Repeated(const State& state, const Command::Register& command) {
  if (command.version() > 0) {
    const auto found = FindVersion(state, command.subject(), command.version(),
                                   command.has_id() ? Deleted::kIncluded : Deleted::kHidden);
    if (!found || (command.has_id() && found->version.id != command.id())) return std::nullopt;
    if (!AreIdentical(StoredAt(state, found->schema_key()), command.schema())) return std::nullopt;
    return *found;
  }
  auto found = FindRegistered(state, command.subject(), command.schema(), command.is_annotated(),
                              Deleted::kHidden);
  if (found && command.has_id() && found->version.id != command.id()) return std::nullopt;
  return found;
}

Outcome<int32_t> ChooseId(const State& state, const std::string& context,
                          const Command::Register& command) {
  if (command.has_id()) {
    if (command.id() < 0) return Reject(Code::kIdMismatch, "an id is 0 or more");
    const StoredPtr* taken = state.schemas.Find({context, command.id()});
    if (taken == nullptr || AreIdentical(**taken, command.schema())) return command.id();
    return Reject(Code::kNotPermitted,
                  "the id " + std::to_string(command.id()) +
                      " belongs to another schema: import into a context of its own");
  }
  const Digest fingerprint = Digest::Of(command.schema().fingerprint());
  for (const SchemaKey& key : Linked(state.by_fingerprint, fingerprint)) {
    if (key.context == context && AreIdentical(StoredAt(state, key), command.schema())) {
      return key.id;
    }
  }
  const int64_t next = NextIdOf(state, context);
  if (next <= INT32_MAX) return static_cast<int32_t>(next);
  return Reject(Code::kNotPermitted, "all ids are used: register it in another context");
}

Outcome<int32_t> ChooseVersion(const State& state, const Command::Register& command) {
  const auto all = VersionsOf(state, command.subject(), Deleted::kIncluded);
  const int32_t highest = all.empty() ? 0 : all.back().key.version;
  if (all.size() >= kVersionsMax || (command.version() == 0 && highest == INT32_MAX)) {
    return Reject(Code::kTooLarge, "a subject may have at most " + std::to_string(kVersionsMax) +
                                       " versions: delete old ones permanently");
  }
  if (command.version() == 0) return highest + 1;
  if (command.version() < 0) return Reject(Code::kInvalidVersion, "a version is 1 or more");
  const VersionKey key{command.subject(), command.version()};
  if (const Version* taken = state.versions.Find(key)) {
    return Reject(Code::kNotPermitted,
                  NameOfVersion(key) + " exists already, with the id " + std::to_string(taken->id));
  }
  if (command.has_id() || command.version() - 1 == highest) return command.version();
  return Reject(Code::kInvalidSchema, "the next version of " + Quoted(command.subject()) + " is " +
                                          std::to_string(int64_t{highest} + 1) + ", not " +
                                          std::to_string(command.version()));
}

Outcome<Decision> DecideRegistration(State state, const Command::Register& command,
                                     const std::string& mirror, WallTime now) {
  if (const auto repeated = Repeated(state, command)) return Registered(*repeated);
  const std::string& subject = command.subject();
  auto may = CheckMayRegister(state, command);
  if (may && !mirror.empty() && !command.has_id()) may = CheckBesideMirror(state, subject, mirror);
  if (!may) return std::unexpected(may.error());
  if (BasisOf(state, subject, command.schema().schema()) != command.basis() &&
      !PLANTED_BUG("schemas: an outdated check counts")) {
    Decision outdated;
    outdated.result.set_is_outdated(true);
    return outdated;
  }
  std::vector<Record> records;
  if (command.replaces())
    records = RecordsToReplace(state, {subject, command.version()}, command.id());
  for (const Record& record : records) CHECK(Apply(record, state));
  const std::string context(PartsOf(subject).context);
  const Outcome<int32_t> id = ChooseId(state, context, command);
  if (!id) return std::unexpected(id.error());
  const Outcome<int32_t> version = ChooseVersion(state, command);
  if (!version) return std::unexpected(version.error());

  const FoundVersion added{
      {subject, *version},
      {.id = *id, .created_at_ms = std::max(now.ms, state.registered_until_ms + 1)}};
  Decision decision = Registered(added);
  decision.records = std::move(records);
  decision.result.set_is_new(true);
  if (!state.schemas.Contains(added.schema_key())) {
    const int64_t next_id = std::max(UsedIdsEndOf(state, context), int64_t{*id} + 1);
    decision.records.push_back(NextIdRecord(context, next_id));
    decision.records.push_back(SchemaRecord(added.schema_key(), &command.schema()));
  }
  decision.records.push_back(VersionRecord(added.key, &added.version));
  return decision;
}

using Doomed = std::map<VersionKey, Version>;

// A version that outlasts the deletion, and has that schema. A soft-deleted one can still be read
// by its id, so it counts against a permanent deletion.
std::optional<VersionKey> SurvivingUse(const State& state, const SchemaKey& key,
                                       const Doomed& doomed, bool is_permanent) {
  std::optional<VersionKey> survivor;
  ForEachLink(state.uses, key, {}, [&](const VersionKey& use) {
    if (!doomed.contains(use) && (is_permanent || !state.versions.Find(use)->is_deleted)) {
      survivor = use;
    }
    return !survivor;
  });
  return survivor;
}

Outcome<void> CheckUnreferenced(const State& state, const Doomed& doomed, bool is_permanent) {
  for (const auto& [key, version] : doomed) {
    std::optional<SchemaKey> referrer;
    ForEachLink(state.referrers, key, {}, [&](const SchemaKey& each) {
      if (SurvivingUse(state, each, doomed, is_permanent)) referrer = each;
      return !referrer;
    });
    if (referrer) {
      return Reject(Code::kStillReferenced, NameOfVersion(key) + " is referenced by the schema " +
                                                std::to_string(referrer->id) +
                                                ": delete that one " +
                                                (is_permanent ? "permanently first" : "first"));
    }
  }
  return {};
}

void Destroy(const State& state, const std::string& subject, const Doomed& doomed,
             Decision& decision) {
  std::set<SchemaKey> schemas;
  for (const auto& [key, version] : doomed) {
    decision.records.push_back(VersionRecord(key, nullptr));
    schemas.insert(SchemaKeyOf(key, version));
  }
  for (const SchemaKey& key : schemas) {
    if (SurvivingUse(state, key, doomed, /*is_permanent=*/true)) continue;
    decision.records.push_back(SchemaRecord(key, nullptr));
    decision.result.add_destroyed_ids(key.id);
  }
  const bool is_emptied = VersionsOf(state, subject, Deleted::kIncluded).size() == doomed.size();
  if (is_emptied && state.settings.Contains(subject)) {
    decision.records.push_back(SettingsRecord(subject, nullptr));
  }
}

Outcome<Decision> DecideDeletion(const State& state, const Command::Delete& command) {
  Doomed doomed;
  for (const auto& [number, id] : command.ids()) {
    const VersionKey key{command.subject(), number};
    const Version* version = state.versions.Find(key);
    if (version == nullptr || version->id != id) continue;
    if (version->is_deleted == command.is_permanent()) doomed[key] = *version;
  }
  Decision decision;
  if (doomed.empty()) return decision;
  auto may = CheckWritable(state, command.subject());
  if (may) may = CheckUnreferenced(state, doomed, command.is_permanent());
  if (!may) return std::unexpected(may.error());
  if (command.is_permanent()) {
    Destroy(state, command.subject(), doomed, decision);
    return decision;
  }
  for (auto& [key, version] : doomed) {
    version.is_deleted = true;
    decision.records.push_back(VersionRecord(key, &version));
  }
  return decision;
}

// As in Confluent's registry, the scope of the whole registry has the default context's subjects.
bool HasSubjects(const State& state, const std::string& scope) {
  const SubjectParts parts = PartsOf(scope);
  if (!parts.name.empty()) return !VersionsOf(state, scope, Deleted::kHidden).empty();
  for (auto at = state.versions.LowerBound({scope, 0}); at != state.versions.end(); ++at) {
    if (!at->first.subject.starts_with(scope)) break;
    if (!at->second.is_deleted && PartsOf(at->first.subject).context == parts.context) return true;
  }
  return false;
}

std::string WithoutMode(Settings settings) {
  settings.clear_mode();
  return settings.SerializeAsString();
}

Outcome<Decision> DecideUpdate(const State& state, const UpdateRequest& request) {
  const std::string& scope = request.subject();
  const Settings* found = state.settings.Find(scope);
  const Settings& before = found != nullptr ? *found : Settings::default_instance();
  Settings after = before;
  for (const std::string& name : request.reset()) {
    const auto* field = Settings::descriptor()->FindFieldByName(name);
    if (field != nullptr) Settings::GetReflection()->ClearField(&after, field);
  }
  after.MergeFrom(request.settings());
  if (after.SerializeAsString() == before.SerializeAsString()) return Decision();
  if (WithoutMode(after) != WithoutMode(before)) {
    RETURN_IF_ERROR(CheckWritable(state, scope));
  }
  if (request.settings().mode() == Settings::MODE_IMPORT && !request.force() &&
      EffectiveSettings(state, scope).mode() != Settings::MODE_IMPORT &&
      HasSubjects(state, scope)) {
    return Reject(Code::kNotPermitted,
                  NameOfScope(scope) + " has schemas already: use force to import beside them");
  }
  return Decision{{}, {SettingsRecord(scope, after.ByteSizeLong() > 0 ? &after : nullptr)}};
}

Outcome<Decision> DecideRestoration(const State& state, const SchemaPage& page) {
  auto records = RestoredRecords(state, page);
  if (!records) return std::unexpected(records.error());
  return Decision{{}, *std::move(records)};
}

Outcome<Decision> DecideAny(const State& state, const Command& command,
                            const DecisionLimits& limits, WallTime now) {
  switch (command.kind_case()) {
    case Command::kRegistration:
      if (limits.is_restoring)
        return Reject(Code::kStoreError, "the cluster is being restored: retry");
      return DecideRegistration(state, command.registration(), limits.mirror, now);
    case Command::kDeletion:
      return DecideDeletion(state, command.deletion());
    case Command::kSettings:
      return DecideUpdate(state, command.settings());
    case Command::kRestoration:
      if (!limits.is_restoring) return Reject(Code::kStoreError, "no restore is in progress");
      return DecideRestoration(state, command.restoration());
    case Command::KIND_NOT_SET:
      break;
  }
  return Decision();
}

std::vector<Record> SkipForeignIds(const State& state, const Command& command,
                                   const DecisionLimits& limits) {
  const auto skip = [&](const std::string& subject, int32_t id) {
    return RecordsAfterForeignId(state, std::string(PartsOf(subject).context), std::max(id, 0),
                                 limits.id_salt);
  };
  if (PLANTED_BUG("schemas: foreign ids are given out again")) return {};
  const Command::Register& registration = command.registration();
  if (registration.has_id()) return skip(registration.subject(), registration.id());
  const UpdateRequest& update = command.settings();
  if (update.has_source_max_id()) return skip(update.subject(), update.source_max_id());
  if (!command.has_registration()) return {};
  return RecordsBeforeOwnId(state, limits.has_foreign_records, limits.id_salt);
}

Decision Rejected(const Rejection& rejection) {
  Decision decision;
  decision.result.set_error_code(static_cast<int32_t>(rejection.code));
  decision.result.set_error_message(rejection.message);
  return decision;
}

Outcome<void> CheckEnums(const Settings& settings) {
  if (!Settings::Compatibility_IsValid(settings.compatibility()) ||
      !Settings::Policy_IsValid(settings.compatibility_policy())) {
    return Reject(Code::kInvalidCompatibility, "the compatibility or its policy is not known");
  }
  if (Settings::Mode_IsValid(settings.mode())) return {};
  return Reject(Code::kInvalidMode, "the mode is not known");
}

Outcome<void> CheckNames(const UpdateRequest& request) {
  const Settings& settings = request.settings();
  for (const std::string& name : request.reset()) {
    if (Settings::descriptor()->FindFieldByName(name) != nullptr) continue;
    return Reject(Code::kInvalidCompatibility,
                  Quoted(name) + " is no setting: name a field of SchemaSettings");
  }
  if (settings.compatibility_group().size() > kSubjectBytesMax) {
    return Reject(Code::kTooLarge, "a compatibility group may have at most " +
                                       std::to_string(kSubjectBytesMax) + " bytes");
  }
  if (settings.alias().empty()) return {};
  if (PartsOf(request.subject()).name.empty()) {
    return Reject(Code::kInvalidSubject, "only a subject can be an alias");
  }
  RETURN_IF_ERROR(CheckSubject(settings.alias()));
  return {};
}

Outcome<void> CanonicalizeSettings(Settings& settings) {
  const auto* reflection = Settings::GetReflection();
  for (const auto& [number, kind] :
       {std::pair(int{Settings::kDefaultMetadataFieldNumber}, Annotation::kMetadata),
        std::pair(int{Settings::kOverrideMetadataFieldNumber}, Annotation::kMetadata),
        std::pair(int{Settings::kDefaultRuleSetFieldNumber}, Annotation::kRuleSet),
        std::pair(int{Settings::kOverrideRuleSetFieldNumber}, Annotation::kRuleSet)}) {
    const auto* field = Settings::descriptor()->FindFieldByNumber(number);
    if (!reflection->HasField(settings, field)) continue;
    const auto canonical = CanonicalAnnotation(kind, reflection->GetString(settings, field));
    if (!canonical) return std::unexpected(canonical.error());
    reflection->SetString(&settings, field, *canonical);
  }
  return {};
}

}  // namespace

Decision Decide(const Command& command, const DecisionLimits& limits, WallTime now, State& state) {
  State after = state;
  const std::vector<Record> skips = SkipForeignIds(state, command, limits);
  for (const Record& record : skips) CHECK(Apply(record, after));
  Outcome<Decision> decision = DecideAny(after, command, limits, now);
  if (!decision) return Rejected(decision.error());
  for (const Record& record : decision->records) CHECK(Apply(record, after));
  decision->records.insert(decision->records.begin(), skips.begin(), skips.end());
  if (after.bytes > state.bytes && after.bytes > limits.bytes_max) {
    return Rejected({Code::kTooLarge,
                     "the schema registry has used its " + std::to_string(limits.bytes_max >> 20) +
                         " MiB for schemas: raise --schema_registry_memory_mib on every node, or "
                         "delete schemas permanently"});
  }
  const std::string& subject = command.registration().subject();
  if (decision->result.is_new() && !command.registration().has_id() &&
      BytesOfSubject(state, subject) > limits.bytes_max / 4) {
    return Rejected(
        {Code::kTooLarge,
         "the versions of " + Quoted(subject) +
             " take a quarter of the registry's memory, which is the most for one subject: delete "
             "old ones permanently, and check what keeps changing the schema"});
  }
  state = std::move(after);
  return *std::move(decision);
}

Outcome<Command> PlanDeletion(const State& state, const std::string& subject, int32_t version,
                              bool is_permanent) {
  std::vector<FoundVersion> versions = VersionsOf(state, subject, Deleted::kIncluded);
  if (versions.empty()) return SubjectNotFound(subject);
  if (version != 0) {
    const bool is_live = version == kLatest && !is_permanent;
    const auto one =
        FindVersion(state, subject, version, is_live ? Deleted::kHidden : Deleted::kIncluded);
    if (!one) return std::unexpected(one.error());
    versions = {*one};
  }
  const std::string what = version == 0 ? Quoted(subject) : NameOfVersion(versions.front().key);
  const auto is_deleted = [](const FoundVersion& each) { return each.version.is_deleted; };
  const bool are_deleted = std::ranges::all_of(versions, is_deleted);
  if (is_permanent && !are_deleted) {
    return Reject(version == 0 ? Code::kSubjectNotSoftDeleted : Code::kVersionNotSoftDeleted,
                  what + " must be soft-deleted before it is deleted permanently");
  }
  if (!is_permanent && are_deleted) {
    return Reject(version == 0 ? Code::kSubjectSoftDeleted : Code::kVersionSoftDeleted,
                  what + " is soft-deleted already: delete it permanently to destroy it");
  }
  if (!is_permanent) std::erase_if(versions, is_deleted);
  Command command;
  Command::Delete& deletion = *command.mutable_deletion();
  deletion.set_subject(subject);
  deletion.set_is_permanent(is_permanent);
  for (const auto& each : versions) (*deletion.mutable_ids())[each.key.version] = each.version.id;
  return command;
}

Outcome<Command> PlanUpdate(UpdateRequest request) {
  const Outcome<std::string> scope = CheckScope(request.subject());
  if (!scope) return std::unexpected(scope.error());
  request.set_subject(*scope);
  request.DiscardUnknownFields();
  auto valid = CheckEnums(request.settings());
  if (valid) valid = CheckNames(request);
  if (valid) valid = CanonicalizeSettings(*request.mutable_settings());
  if (!valid) return std::unexpected(valid.error());
  Command command;
  *command.mutable_settings() = std::move(request);
  return command;
}

}  // namespace weir::registry
