// SPDX-License-Identifier: Apache-2.0
// Any bytes as a method, a URL and a body. What is accepted must be a valid request of the admin
// API, and whatever a response quotes of it must be valid JSON.
#include <glog/logging.h>

#include <algorithm>
#include <string>
#include <variant>
#include <vector>

#include "common/pattern/json_reader.h"
#include "common/text/utf8.h"
#include "storage/features/schemas/core/subject.h"
#include "storage/features/schemas/rest/protocol/responses.h"
#include "storage/features/schemas/rest/protocol/routes.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

namespace rest = registry::rest;

void CheckJson(const std::string& json) {
  pattern::JsonReader reader(json);
  CHECK(IsUtf8(json));
  CHECK(reader.SkipValue(reader.Next())) << json;
  CHECK(reader.Next() == pattern::JsonReader::Token::kEnd) << json;
}

// Parsing fails on a string that is not UTF-8.
template <class Kind>
void CheckRequest(const Kind& operation) {
  if constexpr (requires { operation.request; }) {
    CHECK(decltype(operation.request)().ParseFromString(operation.request.SerializeAsString()));
  }
}

void CheckEcho(const rest::Registration& registration) {
  admin::v1::RegisterSchemaResponse response;
  response.mutable_version()->set_subject(registration.request.subject());
  *response.mutable_version()->mutable_schema() = registration.request.schema();
  const std::string json = rest::BodyOf(registration, response).value();
  CheckJson(json);
  if (registration.request.schema().type() == admin::v1::Schema::TYPE_UNSPECIFIED) return;
  // Clients send what they have read to another registry.
  const auto again = rest::Translate(
      {"POST", "/subjects/s/versions", "", "application/json", false, Bytes::FromString(json)});
  CHECK_EQ(std::get<rest::Registration>(again.value()).request.schema().SerializeAsString(),
           registration.request.schema().SerializeAsString());
}

std::string TakeUntil(char end, std::string_view& input) {
  std::string taken(input.substr(0, input.find(end)));
  input.remove_prefix(std::min(taken.size() + 1, input.size()));
  return taken;
}

void Feed(std::string_view input) {
  const auto operation = rest::Translate({.method = TakeUntil(' ', input),
                                          .path = TakeUntil('?', input),
                                          .query = TakeUntil(' ', input),
                                          .content_type = "application/json",
                                          .body = Bytes::FromString(std::string(input))});
  if (!operation) {
    return CheckJson(
        rest::ErrorBody(static_cast<int>(operation.error().code), operation.error().message));
  }
  std::visit([](const auto& each) { CheckRequest(each); }, *operation);
  if (const auto* registration = std::get_if<rest::Registration>(&*operation)) {
    CheckEcho(*registration);
  }
  if (const auto* change = std::get_if<rest::SettingsChange>(&*operation)) {
    CheckJson(rest::BodyOf(*change, {}).value_or("{}"));
  }
}

}  // namespace

Target MakeTarget() {
  return {
      .seeds = {R"(POST /contexts/.c/subjects/a%2Fb/versions?normalize=True {"schemaType":"JSON",)"
                R"("schema":"\"\u00e4\ud83d\ude00\n\u0001","id":7,"version":"2","other":[{}],)"
                R"("references":[{"name":"n","subject":"s","version":-1}],"ruleSet":null,)"
                R"("metadata": {"properties":{"a":"b"}} })",
                R"(POST /compatibility/subjects/s/versions/latest?verbose=true {"schema":"1"})",
                R"(PUT /config/:.c:s? {"compatibility":"full","normalize":true,"alias":"a",)"
                R"("compatibilityPolicy":"LENIENT","defaultRuleSet":{"domainRules":[]}})",
                R"(PUT /mode?force=true {"mode":"IMPORT"})",
                "GET /schemas/ids/7/versions?subject=%C3%A4&deleted=TRUE&offset=1&limit=-1 ",
                "GET /subjects/s/metadata?key=a&value=b+c ", "GET /schemas?subjectPrefix=:*: ",
                "DELETE /subjects/s/versions/3?permanent=false ", "DELETE /contexts/:.c:? "},
      .feed = Feed,
      // A reference takes three bytes as "{},", and about a hundred in each of its copies.
      .bytes_per_byte_max = 256,
      .inputs = 20'000};
}

}  // namespace weir::fuzz
