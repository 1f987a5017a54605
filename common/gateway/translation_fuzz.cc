// SPDX-License-Identifier: Apache-2.0
// Any text, as a body or a query, becomes a message of the method's type or an error.
#include <glog/logging.h>

#include <array>
#include <string>
#include <string_view>

#include "common/api/changes.h"
#include "common/edge/refusal_status.h"
#include "common/gateway/json_response.h"
#include "common/gateway/translation.h"
#include "proto/admin/admin.pb.h"
#include "proto/admin/coordinators.pb.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

void Translate(const google::protobuf::MethodDescriptor& method, std::string_view text) {
  const http::Request request =
      text.starts_with('?')
          ? http::Request{.method = "GET", .query = std::string(text.substr(1))}
          : http::Request{.method = "POST", .body = Bytes::FromString(std::string(text))};
  const auto encoded = gateway::EncodeRequest(method, request);
  if (encoded) return;
  CHECK_EQ(gateway::ErrorResponse(edge::ToStatus(encoded.error())).status, 400);
}

const google::protobuf::MethodDescriptor* MethodOf(const google::protobuf::Descriptor* request,
                                                   const std::string& service) {
  const std::string name = request->name().substr(0, request->name().rfind("Request"));
  return CHECK_NOTNULL(api::FindMethod("/weir.admin.v1." + service + "/" + name));
}

}  // namespace

Target MakeTarget() {
  const std::array methods = {MethodOf(admin::v1::CreateTopicRequest::descriptor(), "Topics"),
                              MethodOf(admin::v1::ListTopicsRequest::descriptor(), "Topics"),
                              MethodOf(admin::v1::SeekGroupRequest::descriptor(), "Groups")};
  return {
      .seeds = {R"({"topic":"a\u00e4","configs":[{"key":"a","value":"1"}],"validateOnly":true})",
                R"({"request_id":"AAECAwQFBgcICQoLDA0ODw==","assignments":[{},null]})",
                R"({"page_size":1e2,"filter":"name:\"a\"","read_mask":"name,partitionCount"})",
                R"({"name":"groups/a","partitions":[1,"2"],"offset":"9223372036854775807"})",
                "?page_size=5&filter=name%3A%22a%22+b&read_mask=name",
                "?name=a&offset=-1&partitions=1&partitions=2&configs.key=a"},
      .feed =
          [methods](std::string_view text) {
            for (const auto* method : methods) Translate(*method, text);
          },
      .bytes_per_byte_max = 256,
      .inputs = 5'000};
}

}  // namespace weir::fuzz
