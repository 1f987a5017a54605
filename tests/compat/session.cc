// SPDX-License-Identifier: Apache-2.0
#include "tests/compat/session.h"

#include <glog/logging.h>
#include <google/protobuf/dynamic_message.h>
#include <google/protobuf/util/json_util.h>

#include <algorithm>
#include <fstream>
#include <sstream>

#include "proto/admin/operations.pb.h"
#include "proto/admin/security.pb.h"
#include "proto/node/delegation_tokens.pb.h"
#include "tests/chaos/child.h"

namespace weir::compat {
namespace {

using google::protobuf::DescriptorPool;
using google::protobuf::Message;
using google::protobuf::MethodDescriptor;

std::string Contents(const std::string& path) {
  std::ifstream in(path);
  return {std::istreambuf_iterator<char>(in), {}};
}

// One value, or one a line.
std::vector<Json> ParseOutput(const std::string& output) {
  Json whole = Json::parse(output, nullptr, /*allow_exceptions=*/false);
  if (!whole.is_discarded()) return {whole};
  std::vector<Json> values;
  std::stringstream lines(output);
  for (std::string line; std::getline(lines, line);) {
    Json value = Json::parse(line, nullptr, /*allow_exceptions=*/false);
    // Text, then, which may change.
    if (value.is_discarded()) return {};
    values.push_back(std::move(value));
  }
  return values;
}

// Null if there is none.
const MethodDescriptor* MethodNamed(std::string name) {
  // The linker leaves out a file of which no message is named.
  google::protobuf::LinkMessageReflection<admin::v1::Operation>();
  google::protobuf::LinkMessageReflection<admin::v1::Acl>();
  google::protobuf::LinkMessageReflection<node::v1::TokenResponse>();
  std::ranges::replace(name, '/', '.');
  return DescriptorPool::generated_pool()->FindMethodByName(name);
}

std::unique_ptr<Message> New(const google::protobuf::Descriptor* type) {
  return std::unique_ptr<Message>(
      google::protobuf::MessageFactory::generated_factory()->GetPrototype(type)->New());
}

}  // namespace

std::vector<Step> ParseSession(const std::string& text) {
  std::vector<Step> steps;
  std::stringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("$ ") || line.starts_with("> ")) {
      steps.push_back({line, {}});
    } else if (!line.empty() && !line.starts_with("#")) {
      CHECK(!steps.empty()) << line;
      steps.back().answers.insert(line);
    }
  }
  return steps;
}

Lines Session::Do(const std::string& what) {
  trouble_.clear();
  const std::string rest = what.substr(2);
  return what.starts_with("$ ") ? RunCommand(rest) : CallMethod(rest);
}

Lines Session::RunCommand(const std::string& command) {
  const std::string errors = chaos::NewFolder() + "/errors";
  const chaos::Ended ended =
      chaos::Run({"/bin/bash", "-o", "pipefail", "-c", "{ " + command + "\n} 2> " + errors});
  trouble_ = ended.output + Contents(errors);
  Lines lines = {ended.code ? "exit " + std::to_string(*ended.code) : "does not end"};
  for (const Json& value : ParseOutput(ended.output)) lines.merge(ShapeOf(value));
  return lines;
}

Lines Session::CallMethod(const std::string& call) {
  std::string rest = call;
  host::Endpoint at;
  if (rest.starts_with("at ")) {
    const size_t end = rest.find(' ', 3);
    at = rest.substr(3, end - 3);
    rest = rest.substr(end + 1);
  }
  const std::string name = rest.substr(0, rest.find(' '));
  std::string asked = rest.substr(rest.find(' ') + 1);
  for (const auto& [member, value] : said_) {
    const std::string hole = "<" + member + ">";
    for (size_t found; (found = asked.find(hole)) != std::string::npos;) {
      asked.replace(found, hole.size(), value);
    }
  }
  const MethodDescriptor* method = MethodNamed(name);
  if (method == nullptr) return {"no such method"};
  auto request = New(method->input_type());
  const auto parsed = google::protobuf::util::JsonStringToMessage(asked, request.get());
  trouble_ = asked + ": " + parsed.ToString();
  if (!parsed.ok()) return {"no such request"};
  const bool streams = method->client_streaming() || method->server_streaming();
  const std::string bytes = request->SerializeAsString();
  std::optional<PlainClient> there;
  if (!at.empty()) there.emplace(std::vector{at});
  PlainClient::Answered answered = (there ? *there : client_).Ask(name, bytes, streams);
  trouble_ = answered.status.message;
  if (!answered.status.ok()) {
    return {"status " + std::to_string(static_cast<int>(answered.status.code))};
  }
  auto response = New(method->output_type());
  if (!response->ParseFromString(answered.bytes.ToString())) return {"no such answer"};
  std::string text;
  std::string whole;
  // What is 0 at this moment is there all the same.
  google::protobuf::util::JsonPrintOptions options;
  options.always_print_primitive_fields = true;
  CHECK(google::protobuf::util::MessageToJsonString(*response, &text).ok());
  CHECK(google::protobuf::util::MessageToJsonString(*response, &whole, options).ok());
  Remember("", Json::parse(text));
  Lines lines = ShapeOf(Json::parse(whole));
  lines.insert("ok");
  return lines;
}

void Session::Remember(const std::string& name, const Json& value) {
  if (value.is_object()) {
    for (const auto& [member, held] : value.items()) {
      Remember(name.empty() ? member : name + "." + member, held);
    }
  } else if (value.is_array()) {
    if (!value.empty()) Remember(name + "[]", value.front());
  } else {
    said_[name] = value.is_string() ? value.get<std::string>() : value.dump();
  }
}

}  // namespace weir::compat
