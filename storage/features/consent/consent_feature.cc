// SPDX-License-Identifier: Apache-2.0
#include "storage/features/consent/consent_feature.h"

#include <utility>

#include "common/consent/plan.h"
#include "common/edge/methods.h"
#include "common/host/homebound.h"
#include "proto/admin/admin.pb.h"
#include "storage/features/consent/survey.h"

namespace weir::consent {
namespace {

struct Replied {
  host::CallStatus status;
  Pieces response = {};
};

// One client's call of a method that the controller serves.
template <class Request, class Response>
struct ForwardedCall {
  const storage::ShardCore* core;
  host::UnaryMethod forward;
  Destroys destroys;
  host::Caller caller;
  Request request;

  host::Task<Replied> Send(Request sent) const {
    co_return co_await host::Await<Replied>([&](auto done) {
      host::Reply reply = [done = std::move(done)](host::CallStatus status, Pieces bytes) mutable {
        done(Replied{std::move(status), std::move(bytes)});
      };
      forward(caller, Join(edge::Encode(sent)),
              host::Homebound(core->host.strand, std::move(reply)));
    });
  }

  // `risks` is the controller's preview.
  host::Task<Replied> Complete(Response risks) const {
    auto plan = Plan::For(request, destroys);
    if (!plan) co_return Replied{edge::ToStatus(plan.error())};
    const auto surveyed =
        co_await Survey(core, caller, risks.effect(), LogIndex(risks.metadata_index()), &*plan);
    const auto effect = surveyed ? plan->Settle() : std::unexpected(surveyed.error());
    if (!effect) co_return Replied{edge::ToStatus(effect.error())};
    Response response = risks;
    if (!plan->is_preview()) {
      // With this token the controller refuses if the metadata has changed during the survey.
      Request confirmed = request;
      confirmed.set_consent_token(risks.effect().consent_token());
      Replied made = co_await Send(std::move(confirmed));
      if (!made.status.ok() || !edge::Decode(Join(made.response), &response)) co_return made;
    }
    *response.mutable_effect() = *effect;
    co_return Replied{host::CallStatus::Ok(), edge::Encode(response)};
  }

  static host::Task<Replied> Run(ForwardedCall call) {
    const bool is_preview = call.request.validate_only();
    // Most changes risk nothing, and need no survey.
    if (!is_preview && call.request.consent_token().empty()) {
      Replied made = co_await call.Send(call.request);
      if (edge::ToRefusal(made.status).code != ErrorCode::kConsentRequired) co_return made;
    }
    Request probe = call.request;
    probe.set_validate_only(true);
    Replied previewed = co_await call.Send(std::move(probe));
    Response risks;
    if (previewed.status.ok() && edge::Decode(Join(previewed.response), &risks)) {
      co_return co_await call.Complete(std::move(risks));
    }
    if (is_preview || !IsAboutRequest(previewed.status)) co_return previewed;
    // It may be the retry of a change that was made, whose response the controller remembers.
    co_return co_await call.Send(call.request);
  }

  static bool IsAboutRequest(const host::CallStatus& status) {
    return status.code == host::StatusCode::kNotFound ||
           status.code == host::StatusCode::kInvalidArgument;
  }
};

template <class Request, class Response>
void Wrap(const storage::ShardCore* core, rpc::Method<Request, Response> name, Destroys destroys,
          host::Methods& methods) {
  using Call = ForwardedCall<Request, Response>;
  auto& method = std::get<host::UnaryMethod>(methods.at(name.name));
  method = [core, destroys, forward = method](const host::Caller& caller, Bytes bytes,
                                              host::Reply reply) {
    Call call{core, forward, destroys, caller, {}};
    if (!edge::Decode(bytes, &call.request)) {
      return forward(caller, std::move(bytes), std::move(reply));
    }
    host::Spawn<Replied>(Call::Run(std::move(call)),
                         [reply = std::move(reply)](Replied replied) mutable {
                           reply(std::move(replied.status), std::move(replied.response));
                         });
  };
}

}  // namespace

void ConsentFeature::WrapForwarded(host::Methods& methods) {
  Wrap(&core_, admin::v1::Topics::kDeleteTopic, Destroys::kByName, methods);
  Wrap(&core_, admin::v1::Topics::kAddPartitions, Destroys::kAsSideEffect, methods);
  Wrap(&core_, admin::v1::Configs::kUpdateConfigs, Destroys::kAsSideEffect, methods);
}

}  // namespace weir::consent
