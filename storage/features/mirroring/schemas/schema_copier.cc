// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/schemas/schema_copier.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "common/base/excerpt.h"
#include "common/host/work.h"
#include "common/schema/import/source_documents.h"

namespace weir::mirror {
namespace {

using admin::v1::SchemaVersion;
using schema::SubjectVersion;

constexpr Duration kRoundDurationMax = std::chrono::seconds(10);
constexpr size_t kSubjectsInTurn = 10;
// With more ids to look up, all subjects are read instead.
constexpr int64_t kUnmetIdsMax = 200;
// It holds about 100,000 subjects.
constexpr size_t kLedgerBytesMax = 32 << 20;
constexpr size_t kReferencedVersionsMax = 1000;
constexpr size_t kShownNameBytesMax = 100;

bool IsMiss(const Refusal& refusal) { return refusal.code == ErrorCode::kResourceNotFound; }

// Such an error concerns one item, and the round goes on.
bool IsConflict(const Refusal& refusal) {
  return IsMiss(refusal) || refusal.code == ErrorCode::kInvalidRequest ||
         refusal.code == ErrorCode::kOperationNotAttempted;
}

std::unexpected<Refusal> Conflict(std::string reason) {
  return Refuse(ErrorCode::kInvalidRequest, std::move(reason));
}

std::unexpected<Refusal> TooManySubjects() {
  return Conflict("the source has more subjects and versions than fit into " +
                  std::to_string(kLedgerBytesMax >> 20) +
                  " MiB: copy them with weir schema import, and mirror without a registry");
}

std::string Shown(const SubjectVersion& key) {
  return SubjectVersion{Excerpt(key.subject, kShownNameBytesMax), key.version}.ToString();
}

}  // namespace

host::Task<Answer<int32_t>> SchemaCopier::Run() {
  Answer<void> step = co_await ListSubjects();
  deadline_ = host_.clock.Now() + kRoundDurationMax;
  // While there is a backlog, more turns could keep it from ever ending.
  if (ledger_.due_count() <= kSubjectsInTurn) ledger_.MarkSomeDue(kSubjectsInTurn);
  if (step) step = co_await CopyDueSubjects();
  // The ids that those subjects had need no request now.
  for (auto at = ledger_.ids().begin(); step && at != ledger_.ids().end(); ++at) {
    step = co_await FindNewIds(at->first);
  }
  if (step) step = co_await CopyDueSubjects();
  if (!step) co_return std::unexpected(step.error());
  co_return ledger_.Summary();
}

template <class Document>
host::Task<Answer<Document>> SchemaCopier::Get(std::string route,
                                               Result<Document> (*parse)(std::string_view)) {
  const std::string request = "GET /" + Excerpt(route, kShownNameBytesMax) + ": ";
  Answer<std::string> body = co_await source_.Get(std::move(route));
  if (!body) co_return Refuse(body.error().code, request + body.error().message);
  auto job = [parse, text = *std::move(body)] { return parse(text); };
  Result<Document> document = co_await host::Computed(host_.work, std::move(job));
  if (!document) co_return Conflict(request + document.error().message);
  co_return *std::move(document);
}

host::Task<Answer<void>> SchemaCopier::ListSubjects() {
  // Older registries have no contexts.
  const auto named = co_await Get("contexts", schema::ParseNameList);
  if (!named && !IsMiss(named.error())) co_return std::unexpected(named.error());
  std::set<std::string> contexts = {""};
  for (const std::string& name : named.value_or(std::vector<std::string>())) {
    if (name.starts_with('.') && name != ".") contexts.insert(name);
  }
  std::set<std::string> subjects;
  size_t bytes = 0;
  for (const std::string& context : contexts) {
    // The list of the default context may include the others.
    std::set<std::string> seen;
    for (size_t offset = 0, known = SIZE_MAX; seen.size() != known;) {
      known = seen.size();
      const auto page = co_await Get(schema::SubjectsRoute(context, offset), schema::ParseNameList);
      if (!page) co_return std::unexpected(page.error());
      offset += page->size();
      for (const std::string& name : *page) {
        const auto [subject, is_new] = seen.insert(schema::QualifiedSubject(name));
        if (is_new && !subjects.contains(*subject)) bytes += SchemaLedger::BytesOf(*subject);
        if (bytes > kLedgerBytesMax) co_return TooManySubjects();
      }
    }
    subjects.merge(seen);
  }
  ledger_.SetSubjects(subjects);
  co_return Answer<void>();
}

host::Task<Answer<void>> SchemaCopier::FindNewIds(std::string context) {
  SchemaLedger::Ids& ids = ledger_.ids().at(context);
  const auto max_id =
      co_await Get(schema::MaxIdRoute(context, ids.known.value_or(0)), schema::ParseMaxId);
  if (!max_id && !IsConflict(max_id.error())) co_return std::unexpected(max_id.error());
  const int32_t last = max_id.value_or(ids.met.empty() ? ids.checked_to : *ids.met.rbegin());
  if (last > ids.reserved_to) {
    const Answer<void> reserved = co_await local_.ReserveIds(context, last);
    if (!reserved && !IsConflict(reserved.error())) co_return reserved;
    ids.reserved_to = last;
  }
  if (int64_t{last} - ids.checked_to - std::ssize(ids.met) > kUnmetIdsMax) {
    ledger_.MarkAllDue();
    ids.checked_to = last;
  }
  // A source that does not tell its highest id is asked for the next ones, until it lacks one.
  while (ids.checked_to < (max_id ? last : INT32_MAX)) {
    const int32_t id = ids.checked_to + 1;
    if (!ids.met.contains(id)) {
      const Answer<bool> exists = co_await FindUses(context, id);
      if (!exists) co_return std::unexpected(exists.error());
      if (!*exists && id > last) break;
    }
    ids.checked_to = id;
  }
  // A source that was restored may give out ids again.
  if (max_id) ids.checked_to = last;
  std::erase_if(ids.met, [&](int32_t id) { return id <= ids.checked_to; });
  co_return Answer<void>();
}

host::Task<Answer<bool>> SchemaCopier::FindUses(std::string context, int32_t id) {
  CO_RETURN_IF_ERROR(CheckBounds());
  const auto uses = co_await Get(schema::UsesRoute(context, id), schema::ParseUseList);
  if (!uses && IsConflict(uses.error())) co_return false;
  if (!uses) co_return std::unexpected(uses.error());
  for (const SubjectVersion& use : *uses) {
    if (ledger_.bytes() > kLedgerBytesMax) co_return TooManySubjects();
    // The subject may have been destroyed and begun again, with the same version numbers.
    const SubjectVersion key{schema::QualifiedSubject(use.subject, context), use.version};
    ledger_.Doubt(key);
    ledger_.MarkDue(key.subject);
  }
  co_return !uses->empty();
}

host::Task<Answer<void>> SchemaCopier::CopyDueSubjects() {
  for (auto subject = ledger_.NextDue(); subject; subject = ledger_.NextDue()) {
    Answer<void> step = CheckBounds();
    if (step) step = co_await CopySubject(*subject);
    if (!step) co_return step;
  }
  co_return Answer<void>();
}

host::Task<Answer<void>> SchemaCopier::CopySubject(std::string subject) {
  const Answer<Listing> listing = co_await List(subject);
  if (!listing && !IsConflict(listing.error())) co_return std::unexpected(listing.error());
  if (!listing) {
    ledger_.FinishSubject(subject, {},
                          Excerpt(subject, kShownNameBytesMax) + ": " + listing.error().message);
    co_return Answer<void>();
  }
  const int32_t latest = listing->all.empty() ? 0 : *listing->all.rbegin();
  if (ledger_.HasShrunk({subject, latest})) ledger_.Doubt({subject, latest});
  std::string conflict;
  for (const int32_t version : listing->all) {
    if (!listing->here.contains(version)) ledger_.Doubt({subject, version});
  }
  for (const int32_t version : listing->all) {
    const SubjectVersion key{subject, version};
    if (ledger_.IsCopied(key)) continue;
    const Answer<void> copied = co_await CopyWithReferences(key, &*listing);
    if (!copied && !IsConflict(copied.error())) co_return copied;
    if (!copied && conflict.empty()) conflict = Shown(key) + ": " + copied.error().message;
    // Conflicts are read again in each attempt, so after them the next would get no further.
    if (auto bounded = CheckBounds(); copied && !bounded) co_return bounded;
  }
  ledger_.FinishSubject(subject, listing->all, conflict);
  co_return Answer<void>();
}

host::Task<Answer<SchemaCopier::Listing>> SchemaCopier::List(std::string subject) {
  if (subject.empty() || subject.size() > schema::kSourceNameBytesMax) {
    co_return Conflict("a subject has 1 to " + std::to_string(schema::kSourceNameBytesMax) +
                       " bytes");
  }
  Listing listing;
  // In this order, a version that is registered in between is not taken for a deleted one.
  for (std::set<int32_t>* versions : {&listing.all, &listing.live}) {
    const auto listed = co_await Get(schema::VersionsRoute(subject, versions == &listing.all),
                                     schema::ParseVersionList);
    if (!listed && !IsMiss(listed.error())) co_return std::unexpected(listed.error());
    if (listed) versions->insert(listed->begin(), listed->end());
  }
  Answer<std::string> alias = co_await local_.AliasOf(subject);
  if (!alias) co_return std::unexpected(alias.error());
  listing.alias_here = *std::move(alias);
  if (!listing.alias_here.empty()) co_return listing;
  const auto here = co_await local_.VersionsOf(subject);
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
  while (!stack.empty()) {
    const SubjectVersion next = stack.back();
    Answer<Missing> missing;
    if (!ledger_.IsCopied(next))
      missing = co_await TryToCopy(next, next == key ? listing : nullptr);
    if (!missing) {
      const std::string referenced = next == key ? "" : "it references " + Shown(next) + ": ";
      co_return Refuse(missing.error().code, referenced + missing.error().message);
    }
    if (missing->empty()) {
      stack.pop_back();
      continue;
    }
    if (!expanded.insert(next).second) co_return Conflict("its references form a cycle");
    if (expanded.size() + stack.size() + missing->size() > 2 * kReferencedVersionsMax) {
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
  auto wanted = co_await Get(schema::VersionRoute(key), schema::ParseVersionDocument);
  const std::string context = schema::ContextOfSubject(key.subject);
  if (!wanted && IsConflict(wanted.error())) {
    if (const auto id = co_await Get(schema::VersionRoute(key), schema::ParseVersionId))
      ledger_.MeetId(context, *id);
  }
  if (!wanted) co_return std::unexpected(wanted.error());
  if (!wanted->subject().empty() &&
      schema::QualifiedSubject(wanted->subject(), context) != key.subject) {
    co_return Conflict("an alias hides its versions at the source: remove the alias there");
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
  const auto obstacle = schema::ObstacleTo(*wanted, present, listing->alias_here);
  if (obstacle && (present == nullptr || present->id() == wanted->id()))
    co_return Conflict(*obstacle);
  Missing missing;
  for (const auto& reference : wanted->schema().references()) {
    SubjectVersion target = schema::ReferencedBy(key.subject, reference);
    // The source may have recreated it too, and this schema must not be read with the former one.
    if (present == nullptr && compared_.insert(target).second) ledger_.Doubt(target);
    if (!ledger_.IsCopied(target) && !dangling_.contains(target))
      missing.push_back(std::move(target));
  }
  if (!missing.empty()) co_return missing;
  if (obstacle) {
    std::ignore = co_await local_.Register(schema::RegistrationAsideOf(key, *wanted));
    co_return Conflict(*obstacle);
  }
  const Answer<void> written =
      co_await Write(key, *std::move(wanted), present == nullptr, replaces);
  if (!written) co_return std::unexpected(written.error());
  if (listing->all.upper_bound(key.version) == listing->all.end())
    ledger_.SetLatestDigest(key.subject, digest);
  // Otherwise a version that the source has destroyed could stay the latest.
  for (const auto& [number, version] : listing->here) {
    if (replaces && number > key.version && !listing->all.contains(number))
      std::ignore = co_await local_.SoftDelete({key.subject, number});
  }
  co_return missing;
}

// Registering a version that is here changes nothing, and fails if its schema is another one. A
// version that was copied before the source deleted it stays as it is.
host::Task<Answer<void>> SchemaCopier::Write(SubjectVersion key, SchemaVersion wanted, bool is_new,
                                             bool replaces) {
  if (is_new && wanted.deleted()) progress_.to_soft_delete = key;
  admin::v1::RegisterSchemaRequest request = schema::RegistrationOf(key, wanted);
  request.set_replace(replaces);
  Answer<void> step = co_await local_.Register(std::move(request));
  if (step && replaces) ledger_.DoubtAll(key.subject);
  if (step && progress_.to_soft_delete == key) {
    step = co_await local_.SoftDelete(key);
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

Answer<void> SchemaCopier::CheckBounds() const {
  if (ledger_.bytes() > kLedgerBytesMax) return TooManySubjects();
  if (host_.clock.Now() < deadline_) return {};
  return Refuse(ErrorCode::kRequestTimedOut, "schemas are still being copied, with " +
                                                 std::to_string(ledger_.due_count()) +
                                                 " subjects left");
}

}  // namespace weir::mirror
