// SPDX-License-Identifier: Apache-2.0
#include "tests/cluster/consenting_call.h"

#include <glog/logging.h>
#include <google/protobuf/empty.pb.h>

#include "common/api/changes.h"
#include "common/consent/effect_field.h"

namespace weir::cluster {

namespace protobuf = google::protobuf;

void AddConsent(client::Admin& admin, const std::string& method, const std::string& request,
                Callback<void(ConsentedRequest)> done) {
  const protobuf::MethodDescriptor* declared = api::FindMethod("/weir.admin.v1." + method);
  const protobuf::Descriptor* type = declared->input_type();
  std::unique_ptr<protobuf::Message> message(
      protobuf::MessageFactory::generated_factory()->GetPrototype(type)->New());
  CHECK(message->ParseFromString(request));
  const protobuf::Reflection* fields = message->GetReflection();
  fields->SetBool(message.get(), type->FindFieldByName("validate_only"), true);
  const protobuf::Message& preview = *message;
  admin.Call<protobuf::Empty>(
      method, preview,
      [=, message = std::move(message),
       done = std::move(done)](const client::Outcome<protobuf::Empty>& response) mutable {
        if (!response) return done(std::unexpected(response.error()));
        fields->SetBool(message.get(), type->FindFieldByName("validate_only"), false);
        fields->SetString(message.get(), type->FindFieldByName("consent_token"),
                          consent::EffectIn(*declared, *response).consent_token());
        done(std::move(message));
      });
}

}  // namespace weir::cluster
