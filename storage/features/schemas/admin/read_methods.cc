// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <string>
#include <utility>

#include "storage/features/schemas/admin/schema_service.h"
#include "storage/features/schemas/admin/steps.h"
#include "storage/features/schemas/core/listings.h"
#include "storage/features/schemas/core/subject.h"

namespace weir::registry {
namespace {

namespace v1 = admin::v1;
using security::Operation;

template <class Read, class Result = std::invoke_result_t<Read, const State&>>
host::Task<Result> ReadNow(Registry* registry, Read read) {
  co_return read(registry->state());
}

// Runs `read(state)`, and confirms a miss.
template <class Read>
auto Reading(Registry* registry, Read read) {
  return ConfirmingMisses(registry, [registry, read] { return ReadNow(registry, read); });
}

// Charges the response to the caller's quota.
template <class Response>
Call<Response> Delivered(Registry* registry, const host::Caller& caller,
                         Outcome<Response> response) {
  if (!response) co_return response;
  const auto charged =
      co_await Charge(registry, caller, security::QuotaType::kFetch, response->ByteSizeLong());
  if (!charged) co_return std::unexpected(charged.error());
  co_return response;
}

Outcome<v1::GetSchemaResponse> ReadSchema(const Registry& registry, const SubjectAccess& access,
                                          const v1::GetSchemaRequest& request) {
  const State& state = registry.state();
  const Outcome<SchemaKey> key = FindSchema(state, request);
  if (!key) return std::unexpected(key.error());
  if (auto may = access.AuthorizeSchema(state, *key); !may) return std::unexpected(may.error());
  const node::v1::StoredSchema& stored = StoredAt(state, *key);
  v1::GetSchemaResponse response;
  response.set_id(key->id);
  response.set_guid(schema::GuidText(Digest::Of(stored.guid()).bits));
  response.set_context(key->context.empty() ? "." : key->context);
  *response.mutable_schema() = stored.schema();
  response.set_max_id(registry.MaxIdOf(key->context));
  return response;
}

Outcome<v1::GetSchemaVersionResponse> ReadVersion(const State& state, const SubjectAccess& access,
                                                  const std::string& subject,
                                                  const v1::GetSchemaVersionRequest& request) {
  const Outcome<FoundVersion> found = FindVersion(state, subject, request);
  const auto may = access.AuthorizeVersion(state, found ? found->key : VersionKey{subject});
  if (!may) {
    // The version or what references it may be new, and only a confirmed denial is final.
    Rejection denial = may.error();
    denial.is_miss = request.version() > 0;
    return std::unexpected(denial);
  }
  if (!found) return std::unexpected(found.error());
  v1::GetSchemaVersionResponse response;
  *response.mutable_version() =
      Described(*found, StoredAt(state, found->schema_key()), Detail::kWhole);
  return response;
}

// Authorizes the subject that the request names, and puts it into its canonical spelling.
Call<void> ResolveListed(Registry* registry, const SubjectAccess& access, Operation operation,
                         v1::ListSchemaVersionsRequest* request) {
  if (!request->has_subject() && !request->has_referencing()) {
    co_return co_await registry->Refresh();
  }
  std::string* named = request->has_subject() ? request->mutable_subject()
                                              : request->mutable_referencing()->mutable_subject();
  Outcome<std::string> subject = co_await ResolveSubject(registry, *named);
  if (!subject) co_return std::unexpected(subject.error());
  *named = *std::move(subject);
  co_return access.Authorize(operation, *named);
}

}  // namespace

Call<v1::GetSchemaResponse> GetSchema(Registry* registry, host::Caller caller,
                                      v1::GetSchemaRequest request) {
  const SubjectAccess access(*registry->core().access, caller, v1::Schemas::kGetSchema.name);
  if (const auto topic = TopicOf(request.subject())) {
    const std::string subject = InContextOfTopic(*registry, std::string(*topic), request.subject());
    request.set_subject(PartsOf(subject).is_qualified ? subject
                                                      : Unaliased(registry->state(), subject));
  }
  // A schema never changes, so a hit needs no refresh. A denial is confirmed like a miss, because
  // the subject that gives the right may be new.
  auto response = co_await Reading(registry, [&](const State&) {
    auto read = ReadSchema(*registry, access, request);
    if (!read && read.error().code == Code::kForbidden) read.error().is_miss = true;
    return read;
  });
  if (response && (request.serialized() || request.resolved())) {
    const std::string context = response->context() == "." ? "" : response->context();
    const auto serialized = co_await Reformat(
        registry, context, {request.serialized(), request.resolved()}, response->mutable_schema());
    if (!serialized) co_return std::unexpected(serialized.error());
  }
  co_return co_await Delivered(registry, caller, std::move(response));
}

Call<v1::GetSchemaVersionResponse> GetSchemaVersion(Registry* registry, host::Caller caller,
                                                    v1::GetSchemaVersionRequest request) {
  const SubjectAccess access(*registry->core().access, caller, v1::Schemas::kGetSchemaVersion.name);
  const Outcome<std::string> subject = co_await ResolveSubject(
      registry, InContextOfTopic(*registry, request.topic(), request.subject()));
  if (!subject) co_return std::unexpected(subject.error());
  auto response = co_await Reading(
      registry, [&](const State& state) { return ReadVersion(state, access, *subject, request); });
  if (response && (request.serialized() || request.resolved())) {
    const auto serialized = co_await Reformat(registry, PartsOf(*subject).context,
                                              {request.serialized(), request.resolved()},
                                              response->mutable_version()->mutable_schema());
    if (!serialized) co_return std::unexpected(serialized.error());
  }
  co_return co_await Delivered(registry, caller, std::move(response));
}

Call<v1::ListSubjectsResponse> ListSubjects(Registry* registry, host::Caller caller,
                                            v1::ListSubjectsRequest request) {
  const SubjectAccess access(*registry->core().access, caller, v1::Schemas::kListSubjects.name);
  if (auto fresh = co_await registry->Refresh(); !fresh) co_return std::unexpected(fresh.error());
  const Shows shows = [&](const auto& subject) {
    return access.Shows(Operation::kDescribe, subject);
  };
  co_return co_await Delivered(registry, caller, ListSubjects(registry->state(), request, shows));
}

Call<v1::ListSchemaVersionsResponse> ListSchemaVersions(Registry* registry, host::Caller caller,
                                                        v1::ListSchemaVersionsRequest request) {
  const SubjectAccess access(*registry->core().access, caller,
                             v1::Schemas::kListSchemaVersions.name);
  const Operation operation = request.include_schemas() ? Operation::kRead : Operation::kDescribe;
  const Outcome<void> resolved = co_await ResolveListed(registry, access, operation, &request);
  if (!resolved) co_return std::unexpected(resolved.error());
  const Shows shows = [&](const auto& subject) { return access.Shows(operation, subject); };
  auto response = co_await Reading(
      registry, [&](const State& state) { return ListVersions(state, request, shows); });
  co_return co_await Delivered(registry, caller, std::move(response));
}

Call<v1::ListSchemaContextsResponse> ListSchemaContexts(Registry* registry, host::Caller caller,
                                                        v1::ListSchemaContextsRequest) {
  const SubjectAccess access(*registry->core().access, caller,
                             v1::Schemas::kListSchemaContexts.name);
  if (auto fresh = co_await registry->Refresh(); !fresh) co_return std::unexpected(fresh.error());
  co_return ListContexts(registry->state(), [&](const std::string& subject) {
    return access.Shows(Operation::kDescribe, subject);
  });
}

Call<v1::GetSchemaSettingsResponse> GetSchemaSettings(Registry* registry, host::Caller caller,
                                                      v1::GetSchemaSettingsRequest request) {
  const SubjectAccess access(*registry->core().access, caller,
                             v1::Schemas::kGetSchemaSettings.name);
  const Outcome<std::string> scope = CheckScope(request.subject());
  if (!scope) co_return std::unexpected(scope.error());
  Outcome<void> may;
  if (!PartsOf(*scope).name.empty()) may = access.Authorize(Operation::kDescribe, *scope);
  if (may) may = co_await registry->Refresh();
  if (!may) co_return std::unexpected(may.error());
  v1::GetSchemaSettingsResponse response;
  if (const Settings* own = registry->state().settings.Find(*scope)) *response.mutable_own() = *own;
  *response.mutable_effective() = EffectiveSettings(registry->state(), *scope);
  co_return response;
}

}  // namespace weir::registry
