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

// How many items the strand authorizes in one turn.
constexpr int kListedPerTurn = 1'000;

auto& ItemsOf(v1::ListSubjectsResponse& page) { return *page.mutable_subjects(); }
auto& ItemsOf(v1::ListSchemaVersionsResponse& page) { return *page.mutable_versions(); }
VersionKey KeyOf(const v1::SchemaVersion& item) { return {item.subject(), item.version()}; }
VersionKey KeyOf(const v1::ListSubjectsResponse::Subject& item) { return KeyOf(item.latest()); }

// A work thread walks the registry, and the strand leaves out what the caller may not see. The next
// page begins with an item that it may see, because the token names that.
template <class Request, class Response>
Call<Response> ListShown(Registry* registry, const SubjectAccess* access, Operation operation,
                         Request request, Outcome<Response> (*list)(const State&, const Request&)) {
  // NOLINTNEXTLINE(performance-unnecessary-copy-initialization): It changes while this waits.
  const State state = registry->state();
  const int size =
      request.page_size() == 0 ? kPageSizeDefault : std::min(request.page_size(), kPageSizeMax);
  if (size > 0) request.set_page_size(std::min(size + 1, kListedPerTurn));
  Response shown;
  size_t bytes = 0;
  int hidden = 0;
  while (true) {
    auto walk = [state, request, list] { return list(state, request); };
    Outcome<Response> part = co_await host::Computed(registry->core().host.work, std::move(walk));
    if (!part) co_return part;
    for (auto& item : ItemsOf(*part)) {
      if (!access->Shows(operation, KeyOf(item).subject)) {
        ++hidden;
        continue;
      }
      if (ItemsOf(shown).size() == size || bytes >= kPageBytesMax) {
        shown.set_next_page_token(PageTokenOf(KeyOf(item)));
        co_return shown;
      }
      bytes += item.ByteSizeLong();
      ItemsOf(shown).Add(std::move(item));
    }
    if (part->next_page_token().empty()) co_return shown;
    request.set_page_token(part->next_page_token());
    request.set_page_size(std::min(size + 1 - ItemsOf(shown).size() + hidden, kListedPerTurn));
  }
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

void ChooseContext(const Registry* registry, v1::GetSchemaRequest& request) {
  if (const auto topic = TopicOf(request.subject())) {
    const std::string subject = InContextOfTopic(*registry, std::string(*topic), request.subject());
    request.set_subject(PartsOf(subject).is_qualified ? subject
                                                      : Unaliased(registry->state(), subject));
  }
}

// The arguments of these two outlive their tasks.
Call<v1::GetSchemaResponse> ReadSchema(const Registry& registry, const SubjectAccess& access,
                                       const v1::GetSchemaRequest& request) {
  const Outcome<SchemaKey> key = FindSchema(registry.state(), request);
  if (!key) co_return std::unexpected(key.error());
  const node::v1::StoredSchema& stored = StoredAt(registry.state(), *key);
  const schema::SchemaId id =
      request.guid().empty() ? schema::SchemaId(key->id) : Digest::Of(stored.guid()).bits;
  const ContextDoubt doubt = DoubtAbout(registry.state(), id, *key, request.subject());
  if (const auto why = WhyNotDecoded(doubt); why && request.strict_context()) {
    const std::string name = request.guid().empty() ? std::to_string(key->id) : request.guid();
    co_return Missing(Code::kInvalidSubject, "schema " + name + ": " + std::string(*why));
  }
  v1::GetSchemaResponse response;
  response.set_id(key->id);
  response.set_is_ambiguous(doubt != ContextDoubt::kNone);
  response.set_guid(schema::GuidText(Digest::Of(stored.guid()).bits));
  response.set_context(key->context.empty() ? "." : key->context);
  *response.mutable_schema() = stored.schema();
  response.set_max_id(registry.MaxIdOf(key->context));
  Outcome<void> may = co_await access.AuthorizeSchema(registry.state(), *key);
  if (may) co_return response;
  // A denial is confirmed like a miss, because the subject that gives the right may be new.
  may.error().is_miss = may.error().code == Code::kForbidden;
  co_return std::unexpected(may.error());
}

Call<v1::GetSchemaVersionResponse> ReadVersion(State state, const SubjectAccess& access,
                                               const std::string& subject,
                                               const v1::GetSchemaVersionRequest& request) {
  const Outcome<FoundVersion> found = FindVersion(state, subject, request);
  const VersionKey key = found ? found->key : VersionKey{subject};
  if (auto may = co_await access.AuthorizeVersion(state, key); !may) {
    // The version or what references it may be new, and only a confirmed denial is final.
    may.error().is_miss = request.version() > 0;
    co_return std::unexpected(may.error());
  }
  if (!found) co_return std::unexpected(found.error());
  v1::GetSchemaVersionResponse response;
  *response.mutable_version() =
      Described(*found, StoredAt(state, found->schema_key()), Detail::kWhole);
  co_return response;
}

// Authorizes the subject that the request names, and puts it into its canonical spelling.
Call<void> ResolveListed(Registry* registry, const SubjectAccess& access, Operation operation,
                         v1::ListSchemaVersionsRequest* request) {
  if (request->has_schema()) ChooseContext(registry, *request->mutable_schema());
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
  const SubjectAccess access(*registry, caller, v1::Schemas::kGetSchema.name);
  ChooseContext(registry, request);
  // A schema never changes, so a hit needs no refresh.
  auto response =
      co_await ConfirmingMisses(registry, [&] { return ReadSchema(*registry, access, request); });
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
  const SubjectAccess access(*registry, caller, v1::Schemas::kGetSchemaVersion.name);
  const Outcome<std::string> subject =
      co_await ResolveSubjectFor(registry, request.topic(), request.subject());
  if (!subject) co_return std::unexpected(subject.error());
  auto response = co_await ConfirmingMisses(
      registry, [&] { return ReadVersion(registry->state(), access, *subject, request); });
  if (response && !request.topic().empty() &&
      InContextOfTopic(*registry, request.topic(), "").empty()) {
    CO_RETURN_IF_ERROR(CheckReadsBack(registry->state(), request.topic(),
                                      {{*subject}, {response->version().id()}}));
  }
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
  const SubjectAccess access(*registry, caller, v1::Schemas::kListSubjects.name);
  CO_RETURN_IF_ERROR(co_await registry->Refresh());
  auto response =
      co_await ListShown(registry, &access, Operation::kDescribe, request, ListSubjects);
  co_return co_await Delivered(registry, caller, std::move(response));
}

Call<v1::ListSchemaVersionsResponse> ListSchemaVersions(Registry* registry, host::Caller caller,
                                                        v1::ListSchemaVersionsRequest request) {
  const SubjectAccess access(*registry, caller, v1::Schemas::kListSchemaVersions.name);
  const Operation operation = request.include_schemas() ? Operation::kRead : Operation::kDescribe;
  const Outcome<void> resolved = co_await ResolveListed(registry, access, operation, &request);
  if (!resolved) co_return std::unexpected(resolved.error());
  auto response = co_await ConfirmingMisses(
      registry, [&] { return ListShown(registry, &access, operation, request, ListVersions); });
  co_return co_await Delivered(registry, caller, std::move(response));
}

Call<v1::ListSchemaContextsResponse> ListSchemaContexts(Registry* registry, host::Caller caller,
                                                        v1::ListSchemaContextsRequest) {
  const SubjectAccess access(*registry, caller, v1::Schemas::kListSchemaContexts.name);
  CO_RETURN_IF_ERROR(co_await registry->Refresh());
  v1::ListSchemaContextsResponse response;
  response.add_contexts(".");
  v1::ListSubjectsRequest first;
  first.set_deleted(v1::DELETED_SCHEMAS_INCLUDED);
  first.set_page_size(1);
  for (const auto contexts = registry->state().next_ids;
       const auto& [context, next_id] : contexts) {
    if (context.empty()) continue;
    first.set_prefix(Canonical("", context));
    const auto page =
        co_await ListShown(registry, &access, Operation::kDescribe, first, ListSubjects);
    if (page && !page->subjects().empty()) response.add_contexts(context);
  }
  co_return response;
}

Call<v1::GetSchemaSettingsResponse> GetSchemaSettings(Registry* registry, host::Caller caller,
                                                      v1::GetSchemaSettingsRequest request) {
  const SubjectAccess access(*registry, caller, v1::Schemas::kGetSchemaSettings.name);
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
