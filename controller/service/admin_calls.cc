// SPDX-License-Identifier: Apache-2.0
#include "controller/service/admin_calls.h"

#include "common/access/session/console_login_config.h"
#include "common/security/settings.h"
#include "controller/service/controller_features.h"

namespace weir::service {
namespace {

// Kafka's protocol has no previews. Its listeners have any name but the reserved ones.
bool SpeaksKafka(const host::Caller& caller) {
  const std::string& listener = caller.listener;
  return !listener.empty() && listener != security::kClientListener &&
         listener != security::kInternalListener && listener != access::kConsoleListener;
}

}  // namespace

void AdminCalls::Inquire(std::vector<metadata::Voter> asked, Callback<void(Said)> then) const {
  host::Spawn<Said>(AskFeatures(host_, std::move(asked)), lifetime_.Bind(std::move(then)));
}

host::CallStatus AdminCalls::WhyNot(const Refusal& refusal) const {
  // Whoever leads now may have the entry: the caller asks there, with its request id.
  if (refusal.code == ErrorCode::kNotController) return active_->Redirect();
  return edge::ToStatus(refusal);
}

AdminCalls::Check AdminCalls::ConsentCheck(const host::Caller& caller,
                                           const std::string& request_id,
                                           Answer<consent::Plan> plan, Planner planner,
                                           std::shared_ptr<admin::v1::Effect> effect) const {
  if (SpeaksKafka(caller)) return nullptr;
  return [=, this](const decide::Command& command) mutable -> Answer<void> {
    RETURN_IF_ERROR(plan);
    // A retry gets the first attempt's response, whatever has happened since.
    const auto id = RequestId::FromBytes(request_id);
    if (!plan->is_preview() && id && tip().requests.Find(*id) != nullptr) return {};
    planner(*this, caller, command, *plan);
    const auto settled = plan->Settle();
    RETURN_IF_ERROR(settled);
    *effect = *settled;
    return {};
  };
}

void AdminCalls::Decide(decide::Command command, bool has_id, Check check,
                        MetadataDriver::Done done) const {
  if (has_id) return SubmitChecked(std::move(command), check, std::move(done));
  // A refusal without an id leaves no entry, by which one that was cut off would find out.
  await_readable_([this, command = std::move(command), check = std::move(check),
                   done = std::move(done)](bool is_readable) mutable {
    if (is_readable) return SubmitChecked(std::move(command), check, std::move(done));
    done({Refuse(ErrorCode::kNotController, "this controller does not lead any more"), 0});
  });
}

void AdminCalls::SubmitChecked(decide::Command command, const Check& check,
                               MetadataDriver::Done done) const {
  const Answer<void> passed = check ? check(command) : Answer<void>();
  if (passed) return SubmitWhole(machine_, host_, command, std::move(done));
  // Nobody is asked to consent to what the machine would refuse.
  decide::SetValidateOnly(command);
  SubmitWhole(
      machine_, host_, command,
      [refusal = passed.error(), done = std::move(done)](MetadataDriver::Told told) mutable {
        if (told.answer) told.answer = std::unexpected(std::move(refusal));
        done(std::move(told));
      });
}

}  // namespace weir::service
