// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/admin/steps.h"

#include <utility>

#include "common/metadata/schema_prefix.h"
#include "common/schema/protobuf/protobuf_schema.h"
#include "storage/features/schemas/core/queries.h"
#include "storage/features/schemas/core/subject.h"

namespace weir::registry {

Call<std::string> ResolveSubject(Registry* registry, std::string_view subject) {
  const Outcome<std::string> canonical = CheckSubject(subject);
  if (!canonical) co_return canonical;
  const Outcome<void> fresh = co_await registry->Refresh();
  if (!fresh) co_return std::unexpected(fresh.error());
  co_return Unaliased(registry->state(), *canonical);
}

std::string InContextOfTopic(const Registry& registry, const std::string& topic,
                             const std::string& subject) {
  if (topic.empty() || PartsOf(subject).is_qualified) return subject;
  return metadata::SchemaContextOf(registry.core().image(), topic) + subject;
}

Call<std::string> ResolveSubjectFor(Registry* registry, std::string topic, std::string subject) {
  subject = InContextOfTopic(*registry, topic, subject);
  const Outcome<std::string> resolved = co_await ResolveSubject(registry, subject);
  const std::string own = InContextOfTopic(*registry, topic, "");
  if (!resolved || own.empty() || PartsOf(own).context == PartsOf(*resolved).context)
    co_return resolved;
  co_return Reject(Code::kInvalidSubject,
                   "the records of " + Quoted(topic) + " carry the ids of the context " +
                       Quoted(own) + ": choose a subject there, unlike " + Quoted(*resolved));
}

Call<void> Charge(Registry* registry, const host::Caller& caller, security::QuotaType type,
                  size_t bytes) {
  const storage::InternalClient client = registry->core().client.As({caller});
  const auto quota = co_await client.AwaitQuota(type);
  if (!quota) co_return Reject(Code::kThrottled, quota.error().message);
  client.Charge(*quota, bytes);
  co_return Outcome<void>();
}

Call<void> Reformat(Registry* registry, std::string_view context, WantedForm form,
                    admin::v1::Schema* schema) {
  const bool serializes = form.is_serialized && schema->type() == admin::v1::Schema::TYPE_PROTOBUF;
  const bool resolves = form.is_resolved && schema->type() == admin::v1::Schema::TYPE_AVRO &&
                        !schema->references().empty();
  if (!serializes && !resolves) co_return Outcome<void>();
  auto print = [state = registry->state(), context = std::string(context), source = *schema,
                resolves](ParsedSchemas& parsed) -> Outcome<std::string> {
    const auto made = parsed.Parse(state, source, context);
    if (made) return resolves ? (*made)->ResolvedText() : (*made)->SerializedText();
    if (auto unlinked = schema::SerializeUnlinked(source.text()); unlinked && !resolves)
      return *std::move(unlinked);
    return Reject(
        Code::kInvalidSchema,
        "Weir cannot parse the schema, so it serves only its text: " + made.error().ToString());
  };
  Outcome<std::string> text = co_await registry->Compute(std::move(print));
  if (!text) co_return std::unexpected(text.error());
  schema->set_text(*std::move(text));
  co_return Outcome<void>();
}

Call<node::v1::SchemaResult> CarryOut(Registry* registry, Command command, bool is_dry_run,
                                      Instant deadline) {
  if (!is_dry_run) co_return co_await registry->Submit(std::move(command), deadline);
  State state = registry->state();
  const node::v1::SchemaResult result =
      Decide(command, registry->limits(), registry->core().host.clock.WallNow(), state).result;
  if (result.error_code() == 0) co_return result;
  co_return Reject(static_cast<Code>(result.error_code()), result.error_message());
}

}  // namespace weir::registry
