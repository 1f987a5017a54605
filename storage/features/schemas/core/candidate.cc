// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/core/candidate.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>
#include <sstream>
#include <utility>

#include "common/schema/limits.h"
#include "common/schema/parse.h"
#include "common/schema/schema_json.h"
#include "common/text/utf8.h"
#include "storage/features/schemas/core/annotations.h"
#include "storage/features/schemas/core/digests.h"
#include "storage/features/schemas/core/subject.h"

namespace weir::registry {
namespace {

using admin::v1::Schema;

std::unexpected<Rejection> Invalid(const schema::Problem& problem) {
  return Reject(problem.is_over_limit ? Code::kTooLarge : Code::kInvalidSchema,
                "Invalid schema: " + problem.ToString());
}

// It measures all that a schema references, directly or not.
class ReferenceWalk {
 public:
  explicit ReferenceWalk(const State& state) : state_(state) {}

  Outcome<void> Check(const Schema& schema, const std::string& context) {
    const int depth = DepthOf(schema, context, 0);
    if (depth <= schema::kReferenceDepthMax && depths_.size() <= schema::kReferencesMax &&
        bytes_ <= schema::kReferencedBytesMax) {
      return {};
    }
    return Reject(Code::kTooLarge, "a schema may reference at most " +
                                       std::to_string(schema::kReferencesMax) + " others, " +
                                       std::to_string(schema::kReferenceDepthMax) +
                                       " levels deep and with " +
                                       std::to_string(schema::kReferencedBytesMax) + " bytes");
  }

 private:
  int DepthOf(const Schema& schema, const std::string& context, int above) {
    int depth = 0;
    for (const auto& reference : schema.references()) {
      if (above > schema::kReferenceDepthMax || depths_.size() > schema::kReferencesMax) break;
      const VersionKey target = TargetOf(reference, context);
      const Version* version = state_.versions.Find(target);
      if (version == nullptr) continue;
      const SchemaKey key = SchemaKeyOf(target, *version);
      if (depths_.try_emplace(key, 0).second) {
        const Schema& referenced = StoredAt(state_, key).schema();
        bytes_ += referenced.text().size();
        depths_[key] = DepthOf(referenced, key.context, above + 1);
      }
      depth = std::max(depth, 1 + depths_[key]);
    }
    return depth;
  }

  const State& state_;
  std::map<SchemaKey, int> depths_;
  size_t bytes_ = 0;
};

// Replaces -1 by the latest version.
Outcome<void> ResolveReferences(const State& state, const std::string& context, Deleted deleted,
                                Schema& schema) {
  if (static_cast<size_t>(schema.references_size()) > schema::kReferencesMax) {
    return Reject(Code::kTooLarge, "a schema may have at most " +
                                       std::to_string(schema::kReferencesMax) + " references");
  }
  std::set<std::string_view> names;
  for (auto& reference : *schema.mutable_references()) {
    const std::string& name = reference.name();
    if (name.empty() || name.size() > kSubjectBytesMax || !names.insert(name).second) {
      return Reject(Code::kInvalidSchema, "each reference needs a name of its own, of at most " +
                                              std::to_string(kSubjectBytesMax) + " bytes, unlike " +
                                              Quoted(name));
    }
    if (auto valid = CheckSubject(reference.subject()); !valid) {
      return Reject(Code::kInvalidSchema,
                    "the reference " + Quoted(name) + ": " + valid.error().message);
    }
    const VersionKey target = TargetOf(reference, context);
    const auto found = FindVersion(state, target.subject, target.version, deleted);
    if (!found) {
      return Missing(Code::kInvalidSchema,
                     "the reference " + Quoted(name) + ": " + found.error().message);
    }
    reference.set_version(found->key.version);
  }
  return ReferenceWalk(state).Check(schema, context);
}

Outcome<void> CanonicalizeAnnotations(Schema& schema) {
  auto metadata = CanonicalAnnotation(Annotation::kMetadata, schema.metadata());
  if (!metadata) return std::unexpected(metadata.error());
  auto rule_set = CanonicalAnnotation(Annotation::kRuleSet, schema.rule_set());
  if (!rule_set) return std::unexpected(rule_set.error());
  schema.set_metadata(*std::move(metadata));
  schema.set_rule_set(*std::move(rule_set));
  return {};
}

// An empty object is given on purpose, and so inherits nothing.
void Inherit(const Schema& latest, Schema& schema) {
  if (schema.metadata().empty()) schema.set_metadata(latest.metadata());
  if (schema.rule_set().empty()) schema.set_rule_set(latest.rule_set());
  if (!schema.text().empty()) return;
  schema.set_type(latest.type());
  schema.set_text(latest.text());
  *schema.mutable_references() = latest.references();
}

void AddConfigured(const Settings& settings, Schema& schema) {
  schema.set_metadata(
      Merged(Merged(settings.default_metadata(), schema.metadata()), settings.override_metadata()));
  schema.set_rule_set(
      Merged(Merged(settings.default_rule_set(), schema.rule_set()), settings.override_rule_set()));
}

// It lets a client find a schema that Weir cannot parse, despite other white space or another order
// of members.
std::string RoughlyNormalized(const Schema& schema) {
  if (const auto json = schema::ParseJson(schema.text())) return nlohmann::json(*json).dump();
  std::string text;
  std::istringstream words(schema.text());
  for (std::string word; words >> word;) text += word + ' ';
  return text;
}

// Parses the schema, and replaces its text by the one to store.
Outcome<Candidate> Parsed(const State& state, ParsedSchemas& parsed, const std::string& context,
                          Schema schema, TextForm form) {
  Candidate candidate{.stored = {}, .parsed = parsed.Parse(state, schema, context)};
  if (!candidate.parsed && schema.text().size() > schema::kSchemaBytesMax)
    return Invalid(candidate.parsed.error());
  const schema::SchemaPtr made = candidate.parsed.value_or(nullptr);
  const std::string normalized = made ? made->NormalizedText() : RoughlyNormalized(schema);
  if (made && form == TextForm::kNormalized) {
    schema.set_text(normalized);
  } else if (made && (form == TextForm::kPrinted || schema.type() == Schema::TYPE_PROTOBUF)) {
    schema.set_text(made->Text());
  }
  // Printing can make a text longer, and what is stored must parse again.
  if (schema.text().size() > schema::kSchemaBytesMax) {
    return Reject(Code::kTooLarge, "as it is stored, the schema would have more than " +
                                       std::to_string(schema::kSchemaBytesMax) + " bytes");
  }
  if (!IsUtf8(schema.text())) return Reject(Code::kInvalidSchema, "the schema must be UTF-8");
  candidate.stored.set_fingerprint(FingerprintOf(schema, normalized));
  candidate.stored.set_guid(GuidOf(schema));
  *candidate.stored.mutable_schema() = std::move(schema);
  return candidate;
}

// Only these can be equivalent with different fingerprints.
bool MayBeEquivalent(const Schema& offered, const Schema& stored) {
  if (offered.type() != stored.type()) return false;
  if (offered.type() == Schema::TYPE_AVRO)
    return offered.references().empty() && !stored.references().empty();
  return offered.type() == Schema::TYPE_PROTOBUF && offered.text().contains("map") &&
         FingerprintOf(offered, "") == FingerprintOf(stored, "");
}

// Gives the candidate the spelling of a version that has the same schema.
void AdoptEquivalent(const State& state, ParsedSchemas& parsed,
                     const std::vector<FoundVersion>& versions, Candidate& candidate) {
  constexpr int kComparedMax = 100;
  Schema& offered = *candidate.stored.mutable_schema();
  for (const FoundVersion& each : versions | std::views::reverse | std::views::take(kComparedMax)) {
    const node::v1::StoredSchema& stored = StoredAt(state, each.schema_key());
    if (!MayBeEquivalent(offered, stored.schema())) continue;
    const auto earlier = parsed.Get(state, each.schema_key());
    if (!earlier || !(*earlier)->StandsFor(**candidate.parsed)) continue;
    offered.set_text(stored.schema().text());
    *offered.mutable_references() = stored.schema().references();
    candidate.stored.set_fingerprint(stored.fingerprint());
    return;
  }
}

bool IsOneOf(Settings::Compatibility level, std::initializer_list<Settings::Compatibility> levels) {
  return std::ranges::count(levels, level) > 0;
}

std::vector<schema::Problem> ProblemsBetween(const Settings& settings, const schema::Schema& newer,
                                             const schema::Schema& older) {
  if (newer.format() != older.format()) {
    return {{"",
             "the type changes from " + std::string(NameOf(older.format())) + " to " +
                 std::string(NameOf(newer.format())),
             "use another subject, or set its compatibility to NONE"}};
  }
  const Settings::Compatibility level = settings.compatibility();
  const bool is_lenient = settings.compatibility_policy() == Settings::POLICY_LENIENT;
  std::vector<schema::Problem> problems;
  if (!IsOneOf(level,
               {Settings::COMPATIBILITY_FORWARD, Settings::COMPATIBILITY_FORWARD_TRANSITIVE})) {
    problems = newer.Incompatibilities(older, {.is_lenient = is_lenient});
  }
  if (!IsOneOf(level,
               {Settings::COMPATIBILITY_BACKWARD, Settings::COMPATIBILITY_BACKWARD_TRANSITIVE})) {
    const auto more =
        older.Incompatibilities(newer, {.is_lenient = is_lenient, .is_forward = true});
    problems.insert(problems.end(), more.begin(), more.end());
  }
  return problems;
}

std::string WithoutPrefix(const std::string& name) { return name.substr(name.find('_') + 1); }

}  // namespace

Outcome<Candidate> Prepare(const State& state, ParsedSchemas& parsed, const std::string& subject,
                           Schema schema, TextForm form, Deleted deleted) {
  const bool is_import = form >= TextForm::kVerbatim;
  const bool is_annotated = !schema.metadata().empty() || !schema.rule_set().empty();
  const auto latest = FindVersion(state, subject, kLatest, Deleted::kHidden);
  if (schema.text().empty() && form != TextForm::kCopied &&
      (!latest || !is_annotated || is_import)) {
    return Reject(Code::kInvalidSchema, "Invalid schema: it is empty");
  }
  if (!Schema::Type_IsValid(schema.type())) {
    return Reject(Code::kInvalidSchema, "the schema's type must be AVRO, PROTOBUF or JSON");
  }
  if (latest && !is_import) Inherit(StoredAt(state, latest->schema_key()).schema(), schema);
  if (schema.type() == Schema::TYPE_UNSPECIFIED) schema.set_type(Schema::TYPE_AVRO);
  schema.DiscardUnknownFields();
  RETURN_IF_ERROR(CanonicalizeAnnotations(schema));
  if (!is_import) AddConfigured(EffectiveSettings(state, subject), schema);

  const std::string context(PartsOf(subject).context);
  const auto resolved =
      form == TextForm::kCopied
          ? ReferenceWalk(state).Check(schema, context)
          : ResolveReferences(state, context, is_import ? Deleted::kIncluded : Deleted::kHidden,
                              schema);
  if (!resolved) return std::unexpected(resolved.error());
  Outcome<Candidate> candidate = Parsed(state, parsed, context, std::move(schema), form);
  if (!candidate) return candidate;
  candidate->is_annotated = is_annotated;
  if (is_import ||
      FindRegistered(state, subject, candidate->stored, /*is_annotated=*/false, Deleted::kIncluded))
    return candidate;
  if (!candidate->parsed) return Invalid(candidate->parsed.error());
  // Only a client that normalizes is prepared for other indexes of its nested messages.
  if (form == TextForm::kNormalized || (*candidate->parsed)->format() == schema::Format::kAvro)
    AdoptEquivalent(state, parsed, VersionsOf(state, subject, deleted), *candidate);
  return candidate;
}

Outcome<void> CheckAsNew(const State& state, ParsedSchemas& parsed, const std::string& subject,
                         const Candidate& candidate) {
  const auto check = [](const schema::Checked<schema::SchemaPtr>& each) {
    return each ? (*each)->CheckAsNew() : std::unexpected(each.error());
  };
  const schema::Checked<void> valid = check(candidate.parsed);
  if (valid) return {};
  if (const auto latest = FindVersion(state, subject, kLatest, Deleted::kHidden)) {
    const schema::Checked<void> earlier = check(parsed.Get(state, latest->schema_key()));
    if (!earlier && earlier.error().reason == valid.error().reason) return {};
  }
  return Invalid(valid.error());
}

std::string LimitationOf(const schema::Checked<schema::SchemaPtr>& parsed) {
  if (!parsed)
    return "Weir cannot parse the schema, so it neither decodes nor validates its records: " +
           parsed.error().ToString();
  const std::string gap = (*parsed)->ValidationGap();
  return gap.empty() ? "" : "payload validation lets some records pass unchecked, because " + gap;
}

std::vector<FoundVersion> VersionsToCompare(const State& state, const std::string& subject,
                                            const Candidate& candidate) {
  const Settings settings = EffectiveSettings(state, subject);
  if (settings.compatibility() == Settings::COMPATIBILITY_NONE) return {};
  std::vector<FoundVersion> versions = VersionsOf(state, subject, Deleted::kHidden);
  std::ranges::reverse(versions);
  if (const std::string& name = settings.compatibility_group(); !name.empty()) {
    const auto group = PropertyOf(candidate.stored.schema().metadata(), name);
    std::erase_if(versions, [&](const FoundVersion& each) {
      return group &&
             PropertyOf(StoredAt(state, each.schema_key()).schema().metadata(), name) != group;
    });
  }
  const bool is_transitive = NameOf(settings.compatibility()).ends_with("_TRANSITIVE");
  if (!is_transitive && versions.size() > 1) versions.resize(1);
  return versions;
}

std::vector<Incompatibility> Compare(const State& state, ParsedSchemas& parsed,
                                     const Settings& settings, const Candidate& candidate,
                                     const FoundVersion& earlier) {
  if (settings.compatibility() == Settings::COMPATIBILITY_NONE) return {};
  const auto older = parsed.Get(state, earlier.schema_key());
  std::vector<schema::Problem> problems;
  if (older && candidate.parsed) {
    problems = ProblemsBetween(settings, **candidate.parsed, **older);
  } else if (StoredAt(state, earlier.schema_key()).fingerprint() !=
             candidate.stored.fingerprint()) {
    problems.push_back({"",
                        "Weir cannot compare a schema that it cannot parse: " +
                            (older ? candidate.parsed : older).error().ToString(),
                        "set the subject's compatibility to NONE for this change"});
  }
  std::vector<Incompatibility> found;
  for (const schema::Problem& problem : problems) {
    Incompatibility& added = found.emplace_back();
    added.set_version(earlier.key.version);
    added.set_path(problem.path);
    added.set_reason(problem.reason);
    added.set_cure(problem.cure);
  }
  return found;
}

std::string TextOf(const Incompatibility& incompatibility) {
  const schema::Problem problem{incompatibility.path(), incompatibility.reason(),
                                incompatibility.cure()};
  return "version " + std::to_string(incompatibility.version()) + ": " + problem.ToString();
}

std::string NameOf(Settings::Compatibility compatibility) {
  return WithoutPrefix(Settings::Compatibility_Name(compatibility));
}

std::string NameOf(Settings::Mode mode) { return WithoutPrefix(Settings::Mode_Name(mode)); }

}  // namespace weir::registry
