// SPDX-License-Identifier: Apache-2.0
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "storage/features/schemas/admin/schema_service.h"
#include "storage/features/schemas/admin/steps.h"
#include "storage/features/schemas/core/candidate.h"
#include "storage/features/schemas/core/digests.h"
#include "storage/features/schemas/core/listings.h"
#include "storage/features/schemas/core/subject.h"
#include "storage/features/schemas/core/version_property.h"

namespace weir::registry {
namespace {

namespace v1 = admin::v1;
using security::Operation;

// A client's schema for a subject on which it has the right that the method needs.
struct Offer {
  Registry* registry;
  const SubjectAccess& access;
  const std::string& subject;
  const v1::Schema& schema;
  Deleted deleted = Deleted::kHidden;
};

Call<std::string> Admit(Registry* registry, const host::Caller& caller, const SubjectAccess& access,
                        Operation operation, const auto& request) {
  const auto charged = co_await Charge(registry, caller, security::QuotaType::kProduce,
                                       request.schema().ByteSizeLong());
  if (!charged) co_return std::unexpected(charged.error());
  Outcome<std::string> subject = co_await ResolveSubject(registry, request.subject());
  if (!subject) co_return subject;
  CO_RETURN_IF_ERROR(access.Authorize(operation, *subject));
  co_return subject;
}

// Whoever may read a schema may read its references, so a reference must not widen the rights.
Call<void> AuthorizeReferences(const Offer& offer, const State& state) {
  for (const auto& reference : offer.schema.references()) {
    const VersionKey target = TargetOf(reference, PartsOf(offer.subject).context);
    CO_RETURN_IF_ERROR(co_await offer.access.AuthorizeVersion(state, target));
  }
  co_return Outcome<void>();
}

// Only a registration has a `version`.
Call<Candidate> PrepareOffer(Offer offer, State state, TextForm form,
                             std::optional<int32_t> version = {}) {
  CO_RETURN_IF_ERROR(co_await AuthorizeReferences(offer, state));
  auto prepare = [state, subject = offer.subject, schema = offer.schema, deleted = offer.deleted,
                  form, version](ParsedSchemas& parsed) mutable {
    Outcome<Candidate> candidate =
        Prepare(state, parsed, subject, std::move(schema), form, deleted);
    if (!candidate || form >= TextForm::kVerbatim) return candidate;
    version ? SetVersionProperty(state, subject, *version, *candidate)
            : MatchVersionProperty(state, subject, *candidate);
    candidate->stored.set_guid(
        UniqueGuidOf(state, PartsOf(subject).context, candidate->stored.schema()));
    return candidate;
  };
  co_return co_await offer.registry->Compute(std::move(prepare));
}

// Each comparison is a job of its own, so that other callers get a turn in between.
host::Task<std::vector<Incompatibility>> CompareWithEach(Registry* registry, State state,
                                                         Settings settings, Candidate candidate,
                                                         std::vector<FoundVersion> versions) {
  const auto shared = std::make_shared<const Candidate>(std::move(candidate));
  for (const FoundVersion& earlier : versions) {
    auto compare = [state, settings, shared, earlier](ParsedSchemas& parsed) {
      return Compare(state, parsed, settings, *shared, earlier);
    };
    std::vector<Incompatibility> found = co_await registry->Compute(std::move(compare));
    if (!found.empty()) co_return found;
  }
  co_return std::vector<Incompatibility>();
}

Call<void> CheckValid(Offer offer, State state, Candidate candidate) {
  return offer.registry->Compute([state = std::move(state), subject = offer.subject,
                                  candidate = std::move(candidate)](ParsedSchemas& parsed) {
    return CheckAsNew(state, parsed, subject, candidate);
  });
}

Call<void> CheckNextVersion(Offer offer, State state, Candidate candidate) {
  CO_RETURN_IF_ERROR(co_await CheckValid(offer, state, candidate));
  const Settings settings = EffectiveSettings(state, offer.subject);
  std::vector<FoundVersion> versions = VersionsToCompare(state, offer.subject, candidate);
  const auto found = co_await CompareWithEach(offer.registry, state, settings, std::move(candidate),
                                              std::move(versions));
  if (found.empty()) co_return Outcome<void>();
  std::string message = "Schema being registered is incompatible with an earlier schema for " +
                        ("subject " + Quoted(offer.subject)) + ", whose compatibility is " +
                        NameOf(settings.compatibility()) + ".";
  for (const Incompatibility& each : found) message += " With " + TextOf(each) + ".";
  co_return Reject(Code::kIncompatible, std::move(message));
}

TextForm FormOf(const v1::RegisterSchemaRequest& request, const Settings& settings) {
  if (request.has_id() && request.force()) return TextForm::kCopied;
  if (request.has_id() && settings.mode() == Settings::MODE_IMPORT) return TextForm::kVerbatim;
  return request.normalize() || settings.normalize() ? TextForm::kNormalized : TextForm::kPrinted;
}

// Records that come with an imported schema may name it by its GUID.
Outcome<void> KeepSourceGuid(const v1::RegisterSchemaRequest& request, Candidate& candidate) {
  if (!request.has_id() || request.guid().empty()) return {};
  const std::optional<Uuid> guid = schema::ParseGuid(request.guid());
  if (!guid) {
    return Reject(
        Code::kInvalidSchema,
        "a GUID is like 8c1a3b52-0f6e-4d27-9b10-5e7a2c4d6f80, not " + Quoted(request.guid()));
  }
  candidate.stored.set_guid(guid->ToBytes());
  return {};
}

Command CommandOf(const Offer& offer, const v1::RegisterSchemaRequest& request, const State& state,
                  const Candidate& candidate) {
  Command command;
  Command::Register& registration = *command.mutable_registration();
  registration.set_subject(offer.subject);
  *registration.mutable_schema() = candidate.stored;
  if (request.has_id()) registration.set_id(request.id());
  registration.set_is_forced(request.force());
  registration.set_replaces(request.replace() && request.has_id());
  registration.set_version(request.version() == kLatest ? 0 : request.version());
  registration.set_is_annotated(candidate.is_annotated);
  registration.set_basis(BasisOf(state, offer.subject, candidate.stored.schema()));
  return command;
}

v1::RegisterSchemaResponse ResponseOf(const State& state, const std::string& subject,
                                      const Candidate& candidate,
                                      const node::v1::SchemaResult& result) {
  const FoundVersion found{{subject, result.version()},
                           {.id = result.id(), .created_at_ms = result.created_at_ms()}};
  // An earlier spelling of the schema may have the id. After a dry run nothing has.
  const node::v1::StoredSchema& stored = StoredAt(state, found.schema_key());
  const bool is_stored = stored.fingerprint() == candidate.stored.fingerprint();
  v1::RegisterSchemaResponse response;
  *response.mutable_version() =
      Described(found, is_stored ? stored : candidate.stored, Detail::kWhole);
  response.set_created(result.is_new());
  response.set_warning(LimitationOf(candidate.parsed));
  return response;
}

// Returns nothing if the subject has changed meanwhile, so that the checks must be repeated.
Call<std::optional<v1::RegisterSchemaResponse>> TryToRegister(
    Offer offer, const v1::RegisterSchemaRequest& request, Instant deadline) {
  const State state = offer.registry->state();
  const TextForm form = FormOf(request, EffectiveSettings(state, offer.subject));
  Outcome<Candidate> candidate = co_await PrepareOffer(offer, state, form, request.version());
  if (!candidate) co_return std::unexpected(candidate.error());
  CO_RETURN_IF_ERROR(KeepSourceGuid(request, *candidate));
  Command command = CommandOf(offer, request, state, *candidate);

  // Most calls are by applications that start, and need neither a check nor the leader.
  State scratch = state;
  node::v1::SchemaResult result = Decide(command, {.bytes_max = SIZE_MAX}, {}, scratch).result;
  if (result.error_code() != 0) {
    co_return Reject(static_cast<Code>(result.error_code()), result.error_message());
  }
  if (result.is_new()) {
    Outcome<void> may;
    if (request.has_id()) {
      may = offer.access.AuthorizeOnCluster(Operation::kAlterConfigs);
    } else {
      may = co_await CheckNextVersion(offer, state, *candidate);
    }
    if (!may) co_return std::unexpected(may.error());
    auto done =
        co_await CarryOut(offer.registry, std::move(command), request.validate_only(), deadline);
    if (!done) co_return std::unexpected(done.error());
    result = *std::move(done);
  }
  if (result.is_outdated()) co_return std::nullopt;
  co_return ResponseOf(offer.registry->state(), offer.subject, *candidate, result);
}

Call<v1::RegisterSchemaResponse> Register(Offer offer, const v1::RegisterSchemaRequest& request) {
  const host::Clock& clock = offer.registry->core().host.clock;
  const Instant deadline = clock.Now() + kWritePatience;
  while (clock.Now() < deadline) {
    auto attempt = co_await TryToRegister(offer, request, deadline);
    if (!attempt) co_return std::unexpected(attempt.error());
    std::optional<v1::RegisterSchemaResponse>& response = *attempt;
    if (response) co_return *std::move(response);
  }
  co_return Reject(Code::kTimeout, "others keep changing " + Quoted(offer.subject) + ": try again");
}

Call<v1::LookUpSchemaResponse> LookUp(Offer offer, Deleted deleted, bool normalizes) {
  const State state = offer.registry->state();
  offer.deleted = deleted;
  normalizes |= EffectiveSettings(state, offer.subject).normalize();
  const auto latest = FindVersion(state, offer.subject, kLatest, deleted);
  if (!latest) co_return std::unexpected(latest.error());
  const Outcome<Candidate> candidate =
      co_await PrepareOffer(offer, state, normalizes ? TextForm::kNormalized : TextForm::kPrinted);
  if (!candidate) co_return std::unexpected(candidate.error());
  const auto found =
      FindRegistered(state, offer.subject, candidate->stored, candidate->is_annotated, deleted);
  if (!found) co_return Missing(Code::kSchemaNotFound, "Schema not found.");
  v1::LookUpSchemaResponse response;
  *response.mutable_version() =
      Described(*found, StoredAt(state, found->schema_key()), Detail::kWhole);
  co_return response;
}

Call<v1::TestCompatibilityResponse> Test(Offer offer, int32_t version) {
  const State state = offer.registry->state();
  const Outcome<Candidate> candidate = co_await PrepareOffer(offer, state, TextForm::kPrinted);
  if (!candidate) co_return std::unexpected(candidate.error());
  std::vector<FoundVersion> versions;
  if (!FindRegistered(state, offer.subject, candidate->stored, candidate->is_annotated,
                      Deleted::kHidden)) {
    const Outcome<void> valid = co_await CheckValid(offer, state, *candidate);
    if (!valid) co_return std::unexpected(valid.error());
    if (version == 0) versions = VersionsToCompare(state, offer.subject, *candidate);
  }
  if (version != 0) {
    const auto named = FindVersion(state, offer.subject, version, Deleted::kHidden);
    if (named) versions = {*named};
    if (!named && version > 0 && named.error().code == Code::kSubjectNotFound)
      co_return Missing(Code::kVersionNotFound, named.error().message);
    if (!named && version != kLatest) co_return std::unexpected(named.error());
  }
  const Settings settings = EffectiveSettings(state, offer.subject);
  const auto found =
      co_await CompareWithEach(offer.registry, state, settings, *candidate, versions);
  v1::TestCompatibilityResponse response;
  response.set_compatible(found.empty());
  response.mutable_incompatibilities()->Assign(found.begin(), found.end());
  response.set_compatibility(settings.compatibility());
  co_return response;
}

template <class Response>
Call<Response> InForm(Offer offer, bool is_serialized, Outcome<Response> response) {
  if (!response || !is_serialized) co_return response;
  const auto serialized =
      co_await Reformat(offer.registry, PartsOf(offer.subject).context, {.is_serialized = true},
                        response->mutable_version()->mutable_schema());
  if (!serialized) co_return std::unexpected(serialized.error());
  co_return response;
}

}  // namespace

Call<v1::RegisterSchemaResponse> RegisterSchema(Registry* registry, host::Caller caller,
                                                v1::RegisterSchemaRequest request) {
  const SubjectAccess access(*registry, caller, v1::Schemas::kRegisterSchema.name);
  const auto subject = co_await Admit(registry, caller, access, Operation::kWrite, request);
  if (!subject) co_return std::unexpected(subject.error());
  const Offer offer{registry, access, *subject, request.schema()};
  auto response = co_await ConfirmingMisses(registry, [&] { return Register(offer, request); });
  co_return co_await InForm(offer, request.serialized(), std::move(response));
}

Call<v1::LookUpSchemaResponse> LookUpSchema(Registry* registry, host::Caller caller,
                                            v1::LookUpSchemaRequest request) {
  const SubjectAccess access(*registry, caller, v1::Schemas::kLookUpSchema.name);
  const auto subject = co_await Admit(registry, caller, access, Operation::kRead, request);
  if (!subject) co_return std::unexpected(subject.error());
  const Offer offer{registry, access, *subject, request.schema()};
  const Deleted deleted = request.include_deleted() ? Deleted::kIncluded : Deleted::kHidden;
  auto response = co_await ConfirmingMisses(
      registry, [&] { return LookUp(offer, deleted, request.normalize()); });
  co_return co_await InForm(offer, request.serialized(), std::move(response));
}

Call<v1::TestCompatibilityResponse> TestCompatibility(Registry* registry, host::Caller caller,
                                                      v1::TestCompatibilityRequest request) {
  const SubjectAccess access(*registry, caller, v1::Schemas::kTestCompatibility.name);
  const auto subject = co_await Admit(registry, caller, access, Operation::kRead, request);
  if (!subject) co_return std::unexpected(subject.error());
  const Offer offer{registry, access, *subject, request.schema()};
  co_return co_await ConfirmingMisses(registry, [&] { return Test(offer, request.version()); });
}

}  // namespace weir::registry
