// SPDX-License-Identifier: Apache-2.0
#include "common/schema_copy/schema_copier.h"

#include <functional>
#include <tuple>
#include <utility>

#include "common/base/excerpt.h"
#include "common/base/return_if_error.h"
#include "common/schema/import/source_documents.h"

namespace weir::schema {
namespace {

using admin::v1::SchemaVersion;

constexpr size_t kReferencedVersionsMax = 1000;

std::unexpected<Refusal> Conflict(std::string reason) {
  return Refuse(ErrorCode::kInvalidRequest, std::move(reason));
}

}  // namespace

Refusal HiddenByAlias() {
  return Conflict("an alias hides its versions at the source: remove the alias there").error();
}

std::string Shown(const SubjectVersion& key) {
  return SubjectVersion{Excerpt(key.subject, kShownNameBytesMax), key.version}.ToString();
}

host::Task<Answer<std::set<std::string>>> SchemaCopier::ListContexts() {
  // Older registries have no contexts.
  const auto named = co_await Get("contexts", ParseNameList);
  if (!named && !IsMiss(named.error())) co_return std::unexpected(named.error());
  std::set<std::string> contexts = {""};
  for (const std::string& name : named.value_or(std::vector<std::string>())) {
    if (name.starts_with('.') && name != ".") contexts.insert(name);
  }
  co_return contexts;
}

host::Task<Answer<std::set<std::string>>> SchemaCopier::ListSubjects(size_t bytes_max,
                                                                     Refusal too_many) {
  CO_ASSIGN_OR_RETURN(const auto contexts, co_await ListContexts());
  std::set<std::string> subjects;
  size_t bytes = 0;
  for (const std::string& context : contexts) {
    // The list of the default context may include the others.
    std::set<std::string> seen;
    for (size_t offset = 0, known = SIZE_MAX; seen.size() != known;) {
      known = seen.size();
      const auto page = co_await Get(SubjectsRoute(context, offset), ParseNameList);
      if (!page) co_return std::unexpected(page.error());
      offset += page->size();
      for (const std::string& name : *page) {
        const auto [subject, is_new] = seen.insert(QualifiedSubject(name));
        if (is_new && !subjects.contains(*subject)) bytes += SchemaLedger::BytesOf(*subject);
        if (bytes > bytes_max) co_return std::unexpected(too_many);
      }
    }
    subjects.merge(seen);
  }
  co_return subjects;
}

host::Task<Answer<SchemaCopier::Listing>> SchemaCopier::List(std::string subject) {
  if (subject.empty() || subject.size() > kSourceNameBytesMax) {
    co_return Conflict("a subject has 1 to " + std::to_string(kSourceNameBytesMax) + " bytes");
  }
  Listing listing;
  // In this order, a version that is registered in between is not taken for a deleted one.
  for (std::set<int32_t>* versions : {&listing.all, &listing.live}) {
    const auto listed =
        co_await Get(VersionsRoute(subject, versions == &listing.all), ParseVersionList);
    if (!listed && !IsMiss(listed.error())) co_return std::unexpected(listed.error());
    if (listed) versions->insert(listed->begin(), listed->end());
  }
  Answer<std::string> alias = co_await local_.AliasOf(MovedSubject(subject, options_.context));
  if (!alias) co_return std::unexpected(alias.error());
  listing.alias_here = *std::move(alias);
  if (!listing.alias_here.empty()) co_return listing;
  const auto here = co_await local_.VersionsOf(MovedSubject(subject, options_.context));
  if (!here && !IsMiss(here.error())) co_return std::unexpected(here.error());
  for (const SchemaVersion& each : here.value_or(std::vector<SchemaVersion>())) {
    listing.here[each.version()] = each;
  }
  co_return listing;
}

// A version is read again after its references, so that only one text is in memory at a time.
host::Task<Answer<void>> SchemaCopier::CopyWithReferences(SubjectVersion key,
                                                          const Listing* listing) {
  std::vector<SubjectVersion> stack = {key};
  std::set<SubjectVersion> expanded;
  // The stack has a version once for each schema on the path that references it.
  std::set<SubjectVersion> referenced_versions;
  while (!stack.empty()) {
    const SubjectVersion next = stack.back();
    Answer<Missing> missing;
    if (!ledger_.IsCopied(next))
      missing = co_await TryToCopy(next, next == key ? listing : nullptr);
    if (!missing) {
      const std::string referenced = next == key ? "" : "it references " + Shown(Here(next)) + ": ";
      co_return Refuse(missing.error().code, referenced + missing.error().message);
    }
    if (missing->empty()) {
      stack.pop_back();
      continue;
    }
    if (!expanded.insert(next).second) co_return Conflict("its references form a cycle");
    referenced_versions.insert(missing->begin(), missing->end());
    if (referenced_versions.size() > kReferencedVersionsMax) {
      co_return Conflict("a schema may reference at most " +
                         std::to_string(kReferencedVersionsMax) + " others");
    }
    stack.insert(stack.end(), missing->begin(), missing->end());
  }
  co_return Answer<void>();
}

// Without a `listing` of the version's subject, it reads one.
host::Task<Answer<SchemaCopier::Missing>> SchemaCopier::TryToCopy(SubjectVersion key,
                                                                  const Listing* listing) {
  Answer<Listing> own;
  if (listing == nullptr) {
    own = co_await List(key.subject);
    if (!own) co_return std::unexpected(own.error());
    listing = &*own;
    if (!own->all.contains(key.version) && !own->here.contains(key.version)) {
      dangling_.insert(key);
      co_return Missing();
    }
  }
  auto wanted = co_await Get(VersionRoute(key), ParseVersionDocument);
  const std::string context = ContextOfSubject(key.subject);
  if (!wanted && IsConflict(wanted.error())) {
    if (const auto id = co_await Get(VersionRoute(key), ParseVersionId))
      ledger_.MeetId(context, *id);
  }
  if (!wanted) co_return std::unexpected(wanted.error());
  if (!wanted->subject().empty() && QualifiedSubject(wanted->subject(), context) != key.subject) {
    co_return std::unexpected(HiddenByAlias());
  }
  ledger_.MeetId(context, wanted->id());
  wanted->set_deleted(!listing->live.contains(key.version));
  const auto here = listing->here.find(key.version);
  const SchemaVersion* present = here == listing->here.end() ? nullptr : &here->second;
  const size_t digest = std::hash<std::string>()(wanted->schema().SerializeAsString());
  if (present != nullptr && present->id() == wanted->id() && ledger_.IsUnchanged(key, digest)) {
    ledger_.MarkCopied(key);
    co_return Missing();
  }
  const bool replaces =
      present != nullptr && present->id() != wanted->id() && local_.IsOwnCopy(*present);
  if (replaces) present = nullptr;
  const auto obstacle = ObstacleTo(*wanted, present, listing->alias_here);
  if (obstacle && (present == nullptr || present->id() == wanted->id()))
    co_return Conflict(*obstacle);
  Missing missing;
  for (const auto& reference : wanted->schema().references()) {
    SubjectVersion target = ReferencedBy(key.subject, reference);
    // The source may have recreated it too, and this schema must not be read with the former one.
    if (present == nullptr && compared_.insert(target).second) ledger_.Doubt(target);
    if (!ledger_.IsCopied(target) && !dangling_.contains(target))
      missing.push_back(std::move(target));
  }
  if (!missing.empty()) co_return missing;
  for (auto& reference : *wanted->mutable_schema()->mutable_references())
    MoveMention(*reference.mutable_subject(), options_.context);
  if (obstacle) {
    const auto aside = RegistrationAsideOf(Here(key), *wanted);
    if (!co_await local_.Register(aside)) co_return Conflict(*obstacle);
    co_return Conflict(*obstacle + ". Meanwhile " + aside.subject() + " serves the source's id");
  }
  const Answer<void> written =
      co_await Write(key, *std::move(wanted), present == nullptr, replaces);
  if (!written) co_return std::unexpected(written.error());
  if (listing->all.upper_bound(key.version) == listing->all.end())
    ledger_.SetLatestDigest(key.subject, digest);
  // Otherwise a version that the source has destroyed could stay the latest.
  for (const auto& [number, version] : listing->here) {
    if (replaces && number > key.version && !listing->all.contains(number))
      std::ignore = co_await local_.SoftDelete(Here({key.subject, number}));
  }
  co_return missing;
}

// Registering a version that is here changes nothing, and fails if its schema is another one.
host::Task<Answer<void>> SchemaCopier::Write(SubjectVersion key, SchemaVersion wanted, bool is_new,
                                             bool replaces) {
  if ((is_new || options_.repeats_soft_deletes) && wanted.deleted()) progress_.to_soft_delete = key;
  admin::v1::RegisterSchemaRequest request = RegistrationOf(Here(key), wanted);
  request.set_replace(replaces);
  Answer<void> step = co_await local_.Register(std::move(request));
  if (step && replaces) ledger_.DoubtAll(key.subject);
  if (step && progress_.to_soft_delete == key) {
    step = co_await local_.SoftDelete(Here(key));
    // After a lost response it is deleted already.
    if (!step && IsMiss(step.error())) step = {};
  }
  const bool is_settled = step || IsConflict(step.error());
  if (is_settled && progress_.to_soft_delete == key) progress_.to_soft_delete.reset();
  if (!step) co_return step;
  ledger_.MarkCopied(key);
  compared_.insert(key);
  co_return step;
}

}  // namespace weir::schema
