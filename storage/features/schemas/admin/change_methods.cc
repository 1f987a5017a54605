// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <string>
#include <utility>

#include "common/base/concat.h"
#include "common/base/strings.h"
#include "common/consent/plan.h"
#include "storage/features/schemas/admin/schema_service.h"
#include "storage/features/schemas/admin/steps.h"
#include "storage/features/schemas/core/queries.h"
#include "storage/features/schemas/core/subject.h"

namespace weir::registry {
namespace {

namespace v1 = admin::v1;
using security::Operation;

Instant WriteDeadline(const Registry& registry) {
  return registry.core().host.clock.Now() + kWritePatience;
}

// An import chooses ids, which all subjects of a context share.
Outcome<void> AuthorizeUpdate(const SubjectAccess& access,
                              const v1::UpdateSchemaSettingsRequest& request) {
  if (const std::string& alias = request.settings().alias(); !alias.empty()) {
    auto may =
        access.Authorize(Operation::kRead, Canonical(alias, PartsOf(request.subject()).context));
    if (!may) return may;
  }
  const bool is_shared = PartsOf(request.subject()).name.empty() || request.has_source_max_id() ||
                         request.settings().mode() == Settings::MODE_IMPORT;
  return is_shared ? access.AuthorizeOnCluster(Operation::kAlterConfigs)
                   : access.Authorize(Operation::kAlterConfigs, request.subject());
}

std::string Listed(const google::protobuf::RepeatedField<int32_t>& numbers) {
  return Joined(numbers, ",", Concat<int32_t>);
}

Answer<v1::Effect> EffectOf(const v1::DeleteSchemasRequest& request, const Command& command,
                            const v1::DeleteSchemasResponse& planned) {
  auto plan = consent::Plan::For(request, consent::Destroys::kByName);
  if (!plan) return std::unexpected(plan.error());
  for (const auto& [version, id] : command.deletion().ids())
    plan->Bind(Concat("version ", version), id);
  for (const int32_t id : planned.destroyed_ids()) plan->Bind(Concat("id ", id), 0);
  std::string description =
      Concat(request.permanent() ? "permanently deletes" : "soft-deletes", " the versions ",
             Listed(planned.versions()), " of ", request.subject());
  if (!planned.destroyed_ids().empty()) {
    description += ", and destroys the ids " + Listed(planned.destroyed_ids()) +
                   ", so records that carry one of them can no longer be decoded, or are misread "
                   "if an import or a mirror brings the same id";
  } else if (request.permanent()) {
    description += ", and destroys no id, because other versions have the same schemas";
  }
  plan->Add(consent::Loss{.kind = consent::kSchemas,
                          .resource = "subjects/" + request.subject(),
                          .count = planned.versions_size(),
                          .description = std::move(description)});
  return plan->Settle();
}

}  // namespace

Call<v1::DeleteSchemasResponse> DeleteSchemas(Registry* registry, host::Caller caller,
                                              v1::DeleteSchemasRequest request) {
  const SubjectAccess access(*registry, caller, v1::Schemas::kDeleteSchemas.name);
  // An alias is not followed, so that a deletion destroys only what it names.
  const Outcome<std::string> subject = CheckSubject(request.subject());
  if (!subject) co_return std::unexpected(subject.error());
  Outcome<void> may = access.Authorize(Operation::kDelete, *subject);
  if (may) may = co_await registry->Confirm();
  if (!may) co_return std::unexpected(may.error());
  const Outcome<Command> command =
      PlanDeletion(registry->state(), *subject, request.version(), request.permanent());
  if (!command) co_return std::unexpected(command.error());
  // A repeated command destroys nothing more, so the response comes from a dry run.
  auto result = co_await CarryOut(registry, *command, /*is_dry_run=*/true, {});
  if (!result) co_return std::unexpected(result.error());
  v1::DeleteSchemasResponse response;
  *response.mutable_destroyed_ids() = result->destroyed_ids();
  for (const auto& [version, id] : command->deletion().ids()) response.add_versions(version);
  std::ranges::sort(*response.mutable_versions());
  const auto effect = EffectOf(request, *command, response);
  if (!effect) {
    const bool has_changed = effect.error().code == ErrorCode::kConsentRequired;
    co_return Reject(has_changed ? Code::kConsentRequired : Code::kBadRequest,
                     effect.error().message);
  }
  *response.mutable_effect() = *effect;
  if (request.validate_only()) co_return response;
  result = co_await registry->Submit(*command, WriteDeadline(*registry));
  if (!result) co_return std::unexpected(result.error());
  co_return response;
}

Call<v1::UpdateSchemaSettingsResponse> UpdateSchemaSettings(
    Registry* registry, host::Caller caller, v1::UpdateSchemaSettingsRequest request) {
  const SubjectAccess access(*registry, caller, v1::Schemas::kUpdateSchemaSettings.name);
  const Outcome<Command> command = PlanUpdate(request);
  if (!command) co_return std::unexpected(command.error());
  const std::string& scope = command->settings().subject();
  Outcome<void> may = AuthorizeUpdate(access, command->settings());
  if (may) may = co_await registry->Refresh();
  if (!may) co_return std::unexpected(may.error());
  v1::UpdateSchemaSettingsResponse response;
  State state = registry->state();
  if (request.has_source_max_id() && state.first_id <= 1)
    response.set_own_max_id(registry->MaxIdOf(std::string(PartsOf(scope).context)));
  if (const Settings* own = state.settings.Find(scope)) *response.mutable_previous() = *own;
  const auto result =
      co_await CarryOut(registry, *command, request.validate_only(), WriteDeadline(*registry));
  if (!result) co_return std::unexpected(result.error());
  Decide(*command, {.bytes_max = SIZE_MAX}, {}, state);
  *response.mutable_effective() = EffectiveSettings(state, scope);
  co_return response;
}

}  // namespace weir::registry
