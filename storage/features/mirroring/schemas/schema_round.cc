// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/schemas/schema_round.h"

#include <chrono>
#include <cstddef>

#include "common/base/excerpt.h"
#include "common/base/return_if_error.h"
#include "common/schema/import/source_documents.h"

namespace weir::mirror {
namespace {

using schema::IsConflict;
using schema::SubjectVersion;

constexpr Duration kRoundDurationMax = std::chrono::seconds(10);
constexpr size_t kSubjectsInTurn = 10;
// With more ids to look up, all subjects are read instead.
constexpr int64_t kUnmetIdsMax = 200;
// It holds about 100,000 subjects.
constexpr size_t kLedgerBytesMax = 32 << 20;

std::unexpected<Refusal> TooManySubjects() {
  return Refuse(ErrorCode::kInvalidRequest,
                "the source has more subjects and versions than fit into " +
                    std::to_string(kLedgerBytesMax >> 20) +
                    " MiB: copy them with weir schema import, and mirror without a registry");
}

}  // namespace

host::Task<Answer<int32_t>> SchemaRound::Run() {
  CO_ASSIGN_OR_RETURN(const auto subjects,
                      co_await copier_.ListSubjects(kLedgerBytesMax, TooManySubjects().error()));
  ledger_.SetSubjects(subjects);
  deadline_ = host_.clock.Now() + kRoundDurationMax;
  // While there is a backlog, more turns could keep it from ever ending.
  if (ledger_.due_count() <= kSubjectsInTurn) ledger_.MarkSomeDue(kSubjectsInTurn);
  Answer<void> step = co_await CopyDueSubjects();
  // The ids that those subjects had need no request now.
  for (auto at = ledger_.ids().begin(); step && at != ledger_.ids().end(); ++at) {
    step = co_await FindNewIds(at->first);
  }
  if (step) step = co_await CopyDueSubjects();
  if (!step) co_return std::unexpected(step.error());
  co_return ledger_.Summary();
}

host::Task<Answer<void>> SchemaRound::FindNewIds(std::string context) {
  schema::SchemaLedger::Ids& ids = ledger_.ids().at(context);
  const auto max_id =
      co_await copier_.Get(schema::MaxIdRoute(context, ids.known.value_or(0)), schema::ParseMaxId);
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

host::Task<Answer<bool>> SchemaRound::FindUses(std::string context, int32_t id) {
  CO_RETURN_IF_ERROR(CheckBounds());
  const auto uses = co_await copier_.Get(schema::UsesRoute(context, id), schema::ParseUseList);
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

host::Task<Answer<void>> SchemaRound::CopyDueSubjects() {
  for (auto subject = ledger_.NextDue(); subject; subject = ledger_.NextDue()) {
    Answer<void> step = CheckBounds();
    if (step) step = co_await CopySubject(*subject);
    if (!step) co_return step;
  }
  co_return Answer<void>();
}

host::Task<Answer<void>> SchemaRound::CopySubject(std::string subject) {
  const auto listing = co_await copier_.List(subject);
  if (!listing && !IsConflict(listing.error())) co_return std::unexpected(listing.error());
  if (!listing) {
    ledger_.FinishSubject(
        subject, {}, Excerpt(subject, schema::kShownNameBytesMax) + ": " + listing.error().message);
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
    const Answer<void> copied = co_await copier_.CopyWithReferences(key, &*listing);
    if (!copied && !IsConflict(copied.error())) co_return copied;
    if (!copied && conflict.empty()) conflict = schema::Shown(key) + ": " + copied.error().message;
    // Conflicts are read again in each attempt, so after them the next would get no further.
    if (auto bounded = CheckBounds(); copied && !bounded) co_return bounded;
  }
  ledger_.FinishSubject(subject, listing->all, conflict);
  co_return Answer<void>();
}

Answer<void> SchemaRound::CheckBounds() const {
  if (ledger_.bytes() > kLedgerBytesMax) return TooManySubjects();
  if (host_.clock.Now() < deadline_) return {};
  return Refuse(ErrorCode::kRequestTimedOut, "schemas are still being copied, with " +
                                                 std::to_string(ledger_.due_count()) +
                                                 " subjects left");
}

}  // namespace weir::mirror
