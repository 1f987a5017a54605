// SPDX-License-Identifier: Apache-2.0
#include "storage/features/mirroring/sync/quota_sync.h"

#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include "common/base/concat.h"
#include "common/host/work.h"
#include "common/metadata/security_records.h"
#include "storage/features/mirroring/source/core/echoes.h"
#include "storage/features/mirroring/source/quotas.h"
#include "storage/features/mirroring/sync/calls.h"

namespace weir::mirror {
namespace {

Problem OmittedQuotasProblem(const Link& link, std::string reason) {
  return {
      Causes::CAUSE_NOT_COPIED, std::move(reason),
      "correct that, or stop copying quotas with weir mirror update " + link.name + " --no-quotas"};
}

node::v1::ChangeMirrorRequest QuotaChangeOf(const Quotas& quotas,
                                            const std::set<uint64_t>& echoes) {
  node::v1::ChangeMirrorRequest request;
  auto& sync = *request.mutable_sync_quotas();
  for (const auto& [entity, values] : quotas)
    *sync.add_quotas() = metadata::ToRecord(entity, values).security().quota();
  sync.mutable_echoes()->Add(echoes.begin(), echoes.end());
  return request;
}

host::Task<bool> AreQuotasStored(const storage::ShardCore* core, Quotas source,
                                 metadata::Mirror mirror) {
  auto compare = [source = std::move(source), mirror = std::move(mirror),
                  here = core->image().security] {
    const QuotaPlan plan = PlanQuotas(source, mirror, here);
    return plan.changes.empty() && plan.copied.size() == mirror.copied_quotas.size();
  };
  co_return co_await host::Computed(core->host.work, std::move(compare));
}

}  // namespace

host::Task<RoundResult> FollowQuotas(const Scope* scope, SourceSnapshot* snapshot) {
  const Link& link = scope->link();
  const Answer<SourceQuotas> source = co_await scope->Wait(ReadSourceQuotas(link));
  if (!source) co_return RoundResult::Failed(SourceProblem(source.error()));
  snapshot->SetQuotas(*source);
  RoundResult result;
  const metadata::Mirror* mirror = link.mirror();
  // A login that was never allowed to read quotas is no reason for an alert.
  if (mirror == nullptr || (!source->is_listed && mirror->copied_quotas.empty())) co_return result;
  if (!source->is_listed)
    co_return RoundResult::Failed(OmittedQuotasProblem(link, source->left_out.at("")));
  if (const auto& entity = source->removed_here) {
    result.problems.emplace(
        "", OmittedQuotasProblem(
                link, Concat("a quota of ", *entity, " is not copied, because ", kRemovedHere)));
  }
  const Quotas followed = FollowedQuotas(*source, *mirror);
  if (!std::ranges::equal(source->echoes, mirror->quota_echoes) ||
      !co_await scope->Wait(AreQuotasStored(scope->core(), followed, *mirror))) {
    const Answer<Omissions> omissions =
        co_await SubmitChange(scope, QuotaChangeOf(followed, source->echoes));
    if (!omissions) co_return RoundResult::Failed(ControllerProblem(omissions.error()));
    for (const auto& omission : *omissions)
      result.problems.emplace("", OmittedQuotasProblem(link, omission.message()));
  }
  for (const auto& [entity, values] : source->copied) {
    const security::QuotaValues* here = scope->image().security.quotas.Find(entity);
    if (here != nullptr && std::ranges::includes(*here, values)) ++result.count;
  }
  co_return result;
}

}  // namespace weir::mirror
