// SPDX-License-Identifier: Apache-2.0
#include "common/consent/plan.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <utility>

#include "common/base/concat.h"
#include "proto/node/consent_token.pb.h"

namespace weir::consent {
namespace {

namespace protobuf = google::protobuf;

constexpr int kLossesInMessageMax = 10;

// Should two builds ever hash differently, one only refuses the other's token.
uint64_t HashOf(std::string_view text) { return std::hash<std::string_view>()(text); }

// The text format sorts maps, which the wire format does not.
std::string ContentOf(const protobuf::Message& request) {
  const std::unique_ptr<protobuf::Message> content(request.New());
  content->CopyFrom(request);
  for (const char* name : {"validate_only", "consent_token", "request_id"}) {
    if (const auto* field = request.GetDescriptor()->FindFieldByName(name)) {
      content->GetReflection()->ClearField(content.get(), field);
    }
  }
  return request.GetTypeName() + content->ShortDebugString();
}

std::string SummaryOf(const admin::v1::Effect& effect) {
  if (effect.losses().empty()) return "destroys nothing";
  std::string summary;
  const int shown = std::min(effect.losses_size(), kLossesInMessageMax);
  for (int i = 0; i < shown; ++i) summary += (i == 0 ? "" : "; ") + effect.losses(i).description();
  if (shown == effect.losses_size()) return summary;
  return Concat(summary, "; and ", effect.losses_size() - shown, " more");
}

}  // namespace

Answer<Plan> Plan::For(const protobuf::Message& request, Destroys destroys) {
  const protobuf::Descriptor& fields = *request.GetDescriptor();
  const protobuf::Reflection& values = *request.GetReflection();
  Plan plan;
  plan.destroys_ = destroys;
  plan.is_preview_ = values.GetBool(request, fields.FindFieldByName("validate_only"));
  plan.Bind("request", ContentOf(request));
  const std::string bytes = values.GetString(request, fields.FindFieldByName("consent_token"));
  if (plan.is_preview_ || bytes.empty()) return plan;
  node::v1::ConsentToken token;
  Facts& shown = plan.shown_.emplace();
  if (token.ParseFromString(bytes)) {
    for (const auto& fact : token.facts()) shown[fact.subject()] = fact.value();
  }
  if (std::ranges::includes(shown, plan.facts_)) return plan;
  return Refuse(ErrorCode::kInvalidRequest,
                "consent_token must be the effect's token from the same request with "
                "validate_only");
}

void Plan::Bind(std::string_view subject, int64_t value) { facts_[HashOf(subject)] = value; }

void Plan::Bind(std::string_view subject, std::string_view value) {
  Bind(subject, static_cast<int64_t>(HashOf(value)));
}

void Plan::BindAtMost(std::string_view subject, int64_t value) {
  Bind(subject, std::max(value, Pin(subject, value)));
}

void Plan::BindAtMostDouble(std::string_view subject, int64_t count) {
  const int64_t shown = Pin(subject, count);
  if (count - (count / 2) > shown) Bind(subject, count);
}

int64_t Plan::Pin(std::string_view subject, int64_t now) {
  const uint64_t key = HashOf(subject);
  return facts_[key] = shown_ && shown_->contains(key) ? shown_->at(key) : now;
}

void Plan::Add(Loss loss) {
  const std::string subject = Concat("loss ", loss.kind, ' ', loss.setting, ' ', loss.resource);
  Bind(subject, loss.value);
  if (loss.at_stake) BindAtMostDouble(subject + " at stake", *loss.at_stake);
  admin::v1::Effect::Loss& added = *effect_.add_losses();
  added.set_kind(std::move(loss.kind));
  if (!loss.is_hidden) added.set_resource(std::move(loss.resource));
  if (loss.count) added.set_count(*loss.count);
  added.set_description(std::move(loss.description));
  added.set_setting(std::move(loss.setting));
  added.set_value(std::move(loss.value));
}

void Plan::Add(Dependent dependent) {
  Bind("dependent " + dependent.resource, 0);
  admin::v1::Effect::Dependent& added = *effect_.add_dependents();
  if (!dependent.is_hidden) added.set_resource(std::move(dependent.resource));
  added.set_description(std::move(dependent.description));
}

Answer<admin::v1::Effect> Plan::Settle() const {
  admin::v1::Effect effect = effect_;
  effect.set_is_consent_required(destroys_ == Destroys::kAsSideEffect && !effect.losses().empty());
  if (is_preview_) {
    node::v1::ConsentToken token;
    for (const auto& [subject, value] : facts_) {
      node::v1::ConsentToken::Fact& fact = *token.add_facts();
      fact.set_subject(subject);
      fact.set_value(value);
    }
    effect.set_consent_token(token.SerializeAsString());
    return effect;
  }
  if (shown_ ? std::ranges::includes(*shown_, facts_) : !effect.is_consent_required()) {
    return effect;
  }
  return Refuse(
      ErrorCode::kConsentRequired,
      Concat(shown_ ? "the cluster has changed since the preview, and this now " : "this ",
             SummaryOf(effect),
             ". Nothing was changed. To go ahead, preview the request with "
             "validate_only, and send it with the effect's consent_token"));
}

std::string Counted(int64_t count, std::string_view noun) {
  return Concat(count, ' ', noun, count == 1 ? "" : "s");
}

}  // namespace weir::consent
