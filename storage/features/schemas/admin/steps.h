// SPDX-License-Identifier: Apache-2.0
// The steps that the registry's methods share. Their arguments outlive the tasks.
#pragma once

#include <string>
#include <string_view>
#include <type_traits>

#include "storage/features/schemas/admin/schema_service.h"
#include "storage/features/schemas/admin/subject_access.h"
#include "storage/features/schemas/core/decide.h"

namespace weir::registry {

// Runs `attempt()`, which returns a Call. After a miss it runs it once more, on a state that has
// every acknowledged change.
template <class Attempt>
std::invoke_result_t<Attempt> ConfirmingMisses(Registry* registry, Attempt attempt) {
  auto outcome = co_await attempt();
  if (outcome || !outcome.error().is_miss) co_return outcome;
  const Outcome<void> confirmed = co_await registry->Confirm();
  if (!confirmed) co_return std::unexpected(confirmed.error());
  co_return co_await attempt();
}

// Refreshes the state, and returns the canonical subject that `subject` stands for.
Call<std::string> ResolveSubject(Registry* registry, std::string_view subject);

// Puts a subject that names no context into that of the topic, if the topic names one.
std::string InContextOfTopic(const Registry& registry, const std::string& topic,
                             const std::string& subject);

// As ResolveSubject, to write a record. An id of another context than the topic's would be misread.
Call<std::string> ResolveSubjectFor(Registry* registry, std::string topic, std::string subject);

// Waits until the caller is within its quota of that type, and then charges `bytes` to it.
Call<void> Charge(Registry* registry, const host::Caller& caller, security::QuotaType type,
                  size_t bytes);

struct WantedForm {
  bool is_serialized = false;
  bool is_resolved = false;
};

// Replaces the text of a schema of `context`, if its type has such a form.
Call<void> Reformat(Registry* registry, std::string_view context, WantedForm form,
                    admin::v1::Schema* schema);

// Submits the command. A dry run decides it on this node's state instead, and has no effect.
Call<node::v1::SchemaResult> CarryOut(Registry* registry, Command command, bool is_dry_run,
                                      Instant deadline);

}  // namespace weir::registry
