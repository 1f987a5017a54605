// SPDX-License-Identifier: Apache-2.0
#include "common/edge/serve.h"

#include <gtest/gtest.h>

#include <optional>

#include "proto/node/load.pb.h"

namespace weir::edge {
namespace {

using node::v1::GetLoadRequest;
using node::v1::GetLoadResponse;
constexpr auto kMethod = node::v1::Load::kGetLoad;

struct Outcome {
  host::CallStatus status;
  GetLoadResponse response;
};

Outcome Call(const host::Methods::value_type& served, const std::string& request = "") {
  Outcome outcome;
  std::get<host::UnaryMethod>(served.second)({.client_id = "abc"}, Bytes::FromString(request),
                                             [&](host::CallStatus status, const Pieces& bytes) {
                                               outcome.status = std::move(status);
                                               EXPECT_TRUE(Decode(Join(bytes), &outcome.response));
                                             });
  return outcome;
}

host::Task<Answer<GetLoadResponse>> Tell(int node, GetLoadRequest) {
  if (node < 0) co_return Refuse(ErrorCode::kBrokerNotAvailable, "it is starting");
  GetLoadResponse response;
  response.set_node_id(node);
  co_return response;
}

struct Service {
  host::Task<Answer<Pieces>> TellEncoded(host::Caller caller, GetLoadRequest) {
    GetLoadResponse response;
    response.set_node_id(base + static_cast<int>(caller.client_id.size()));
    co_return Encode(response);
  }
  int base = 10;
};

TEST(Serve, NamesTheMethodAsItsProtoDoes) {
  EXPECT_EQ(Serve(kMethod, 7, Tell).first, "/weir.node.v1.Load/GetLoad");
}

TEST(Serve, RespondsWithWhatTheCoroutineReturns) {
  EXPECT_EQ(Call(Serve(kMethod, 7, Tell)).response.node_id(), 7);
  EXPECT_EQ(ToRefusal(Call(Serve(kMethod, -1, Tell)).status).code, ErrorCode::kBrokerNotAvailable);
}

TEST(Serve, PassesTheCallerToAMemberAndItsEncodedResponseOn) {
  Service service;
  EXPECT_EQ(Call(Serve(kMethod, &service, &Service::TellEncoded)).response.node_id(), 13);
}

TEST(Serve, RefusesARequestThatDoesNotParse) {
  const Refusal refusal = ToRefusal(Call(Serve(kMethod, 7, Tell), "\xff").status);
  EXPECT_EQ(refusal.code, ErrorCode::kInvalidRequest);
  EXPECT_EQ(refusal.message, "the request is no valid weir.node.v1.GetLoadRequest");
}

}  // namespace
}  // namespace weir::edge
