// SPDX-License-Identifier: Apache-2.0
// An admin call that consents to whatever it destroys, as a script with --yes does. It sends the
// request as it is first, so a change that needs no consent takes one call.
#pragma once

#include <google/protobuf/message.h>

#include <memory>
#include <string>
#include <utility>

#include "client/driver/admin.h"

namespace weir::cluster {

using ConsentedRequest = client::Outcome<std::unique_ptr<google::protobuf::Message>>;

// Previews a serialized request, and returns it with the effect's token.
void AddConsent(client::Admin& admin, const std::string& method, const std::string& request,
                Callback<void(ConsentedRequest)> done);

// `admin` outlives the call.
template <class Response>
void CallWithConsent(client::Admin& admin, const std::string& method,
                     const google::protobuf::MessageLite& request,
                     client::Admin::Done<Response> done) {
  admin.Call<Response>(
      method, request,
      [&admin, method, bytes = request.SerializeAsString(),
       done = std::move(done)](client::Outcome<Response> outcome) mutable {
        if (outcome || outcome.error().AsRefusal().code != ErrorCode::kConsentRequired) {
          return done(std::move(outcome));
        }
        AddConsent(admin, method, bytes,
                   [&admin, method, done = std::move(done)](ConsentedRequest consented) mutable {
                     if (!consented) return done(std::unexpected(consented.error()));
                     CallWithConsent<Response>(admin, method, **consented, std::move(done));
                   });
      });
}

}  // namespace weir::cluster
