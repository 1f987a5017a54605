// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/codec/registry_decoding.h"

#include <algorithm>
#include <optional>
#include <string>

#include "storage/features/schemas/admin/subject_access.h"
#include "storage/features/schemas/core/queries.h"
#include "storage/features/schemas/core/subject.h"

namespace weir::registry {
namespace {

constexpr size_t kConfirmedSchemasMax = 1000;

// The default subject of the decoder's topic that has the schema, if one does.
std::optional<std::string> OwnSubjectOf(const SnapshotDecoder& decoder, const SchemaKey& key) {
  for (const std::string& subject : decoder.subjects()) {
    if (IsUnder(decoder.state(), key, subject)) return Canonical(subject, key.context);
  }
  return std::nullopt;
}

bool DecodeAlike(const State& a, const State& b) {
  return a.schemas == b.schemas && a.uses == b.uses;
}

host::Task<Answer<WallTime>> ConfirmedTime(Registry* registry) {
  const Outcome<void> confirmed = co_await registry->Confirm();
  if (!confirmed) co_return std::unexpected(RefusalOf(confirmed.error()));
  co_return WallTime{registry->state().registered_until_ms};
}

}  // namespace

host::Task<Answer<WallTime>> RegistryDecoding::Confirm() { return ConfirmedTime(&registry_); }

host::Task<Answer<void>> RegistryDecoding::Run(host::Work* work, Job job) {
  return RunUntilSettled(shared_from_this(), work, std::make_shared<const Job>(std::move(job)));
}

host::Task<Answer<void>> RegistryDecoding::RunUntilSettled(std::shared_ptr<RegistryDecoding> self,
                                                           host::Work* work,
                                                           std::shared_ptr<const Job> job) {
  bool is_current = self->has_caught_up_ && !self->reader_.needs_certainty;
  std::set<SchemaKey> denied;
  while (true) {
    const DecoderPtr decoder = co_await self->RunOnce(work, job, denied);
    std::set<SchemaKey> unreadable = co_await self->FindDenied(decoder);
    // The subject that gives the right may be new.
    if (!is_current && (!unreadable.empty() || self->IsInDoubt(*decoder))) {
      const Outcome<void> caught_up = co_await self->CatchUp();
      if (!caught_up) co_return std::unexpected(RefusalOf(caught_up.error()));
      is_current = self->has_caught_up_ = true;
      if (!DecodeAlike(decoder->state(), self->registry_.state())) continue;
    }
    const size_t denied_before = denied.size();
    if (self->confirmed_.size() > kConfirmedSchemasMax) self->confirmed_.clear();
    denied.merge(unreadable);
    if (is_current) self->confirmed_.insert(decoder->named().begin(), decoder->named().end());
    if (denied.size() == denied_before) co_return Answer<void>();
  }
}

host::Task<RegistryDecoding::DecoderPtr> RegistryDecoding::RunOnce(host::Work* work,
                                                                   std::shared_ptr<const Job> job,
                                                                   std::set<SchemaKey> denied) {
  const ParsedSchemas before = registry_.parsed();
  auto decoder =
      std::make_shared<SnapshotDecoder>(registry_.state(), before, reader_, std::move(denied));
  auto run = [job, decoder] {
    (*job)(*decoder);
    return true;
  };
  co_await host::Computed(*work, std::move(run));
  registry_.parsed().Adopt(before, decoder->parsed());
  co_return decoder;
}

host::Task<Outcome<void>> RegistryDecoding::CatchUp() {
  return reader_.needs_certainty ? registry_.Confirm() : registry_.Refresh();
}

bool RegistryDecoding::IsInDoubt(const SnapshotDecoder& decoder) const {
  // The topic's subject may just have got the same id in another context.
  const auto is_doubtful = [&](const SchemaKey& key) {
    return !confirmed_.contains(key) && !OwnSubjectOf(decoder, key);
  };
  const bool has_view = decoder.state().registered_until_ms >= reader_.registered_until.ms;
  return (decoder.miss_count() > 0 && !has_view) ||
         std::ranges::any_of(decoder.named(), is_doubtful);
}

host::Task<std::set<SchemaKey>> RegistryDecoding::FindDenied(DecoderPtr decoder) const {
  const SubjectAccess access(registry_, reader_.caller, /*action=*/{});
  std::set<SchemaKey> denied;
  for (const SchemaKey& key : decoder->named()) {
    // A schema such as "string" can be under thousands of subjects, so the likely one comes first.
    const std::optional<std::string> own = OwnSubjectOf(*decoder, key);
    if (own && access.Shows(security::Operation::kRead, *own)) continue;
    if (!co_await access.ShowsSchema(decoder->state(), key)) denied.insert(key);
  }
  co_return denied;
}

}  // namespace weir::registry
