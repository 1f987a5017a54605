// SPDX-License-Identifier: Apache-2.0
#include "common/access/grpc/change_audit.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/text_format.h>

#include <algorithm>
#include <memory>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "common/api/changes.h"
#include "common/base/excerpt.h"
#include "common/base/ids.h"
#include "common/base/strings.h"
#include "common/codec/message.h"
#include "common/edge/refusal_status.h"

namespace weir::access {
namespace {

namespace protobuf = google::protobuf;
using protobuf::FieldDescriptor;
using protobuf::Message;

constexpr size_t kLineBytesMax = 60 << 10;
constexpr size_t kValueBytesMax = 256;
constexpr char kRedacted[] = "[redacted]";

// Parts of the name of a field, or of the key of a config, whose value is a secret.
constexpr std::string_view kSecretWords[] = {"password", "secret", "jaas", "keystore",
                                             "private_key"};

bool NamesSecret(std::string_view name) {
  return std::ranges::any_of(kSecretWords, [&](auto word) { return name.contains(word); });
}

bool IsSecret(const Message& message, const FieldDescriptor& field) {
  if (field.cpp_type() != FieldDescriptor::CPPTYPE_STRING) return false;
  // Salts, keys and snapshots are bytes. Of such fields only ids are shown.
  if (field.type() == FieldDescriptor::TYPE_BYTES && !field.name().ends_with("_id")) return true;
  const FieldDescriptor* key = message.GetDescriptor()->FindFieldByName("key");
  if (field.name() == "value" && key != nullptr && key->type() == FieldDescriptor::TYPE_STRING) {
    return NamesSecret(message.GetReflection()->GetString(message, key));
  }
  return NamesSecret(field.name());
}

// A request is recorded even if it is refused, as for a key among certificates or a password in a
// URL.
bool HasMisplacedSecret(const Message& message, const FieldDescriptor& field, int index) {
  if (field.type() != FieldDescriptor::TYPE_STRING) return false;
  if (field.name().ends_with("_pem")) return true;
  if (!field.name().ends_with("_url") && !field.name().ends_with("_servers")) return false;
  const protobuf::Reflection& reflection = *message.GetReflection();
  const std::string address = index < 0 ? reflection.GetString(message, &field)
                                        : reflection.GetRepeatedString(message, &field, index);
  return address.find_first_of("@=") != std::string::npos;
}

// `index` is -1 for a field that is not repeated.
std::string ScalarText(const Message& message, const FieldDescriptor& field, int index) {
  if (IsSecret(message, field) || HasMisplacedSecret(message, field, index)) return kRedacted;
  if (field.type() == FieldDescriptor::TYPE_BYTES && index < 0) {
    const std::string bytes = message.GetReflection()->GetString(message, &field);
    const auto id = RequestId::FromBytes(bytes);
    // As the service's log shows a request id, so that one search finds a change in both logs.
    if (id) return field.name() == "request_id" ? LowerHex(bytes) : id->ToString();
  }
  protobuf::TextFormat::Printer printer;
  printer.SetUseUtf8StringEscaping(true);
  printer.SetTruncateStringFieldLongerThan(kValueBytesMax);
  std::string text;
  printer.PrintFieldValueToString(message, &field, index, &text);
  return text;
}

void AppendFields(const Message& message, std::string& line);

void AppendField(const Message& message, const FieldDescriptor& field, int index,
                 std::string& line) {
  if (field.cpp_type() != FieldDescriptor::CPPTYPE_MESSAGE) {
    line += field.name() + ": " + ScalarText(message, field, index) + " ";
    return;
  }
  const protobuf::Reflection& reflection = *message.GetReflection();
  line += field.name() + " { ";
  AppendFields(index < 0 ? reflection.GetMessage(message, &field)
                         : reflection.GetRepeatedMessage(message, &field, index),
               line);
  line += "} ";
}

void AppendFields(const Message& message, std::string& line) {
  const protobuf::Reflection& reflection = *message.GetReflection();
  std::vector<const FieldDescriptor*> fields;
  reflection.ListFields(message, &fields);
  for (const FieldDescriptor* field : fields) {
    const int count = field->is_repeated() ? reflection.FieldSize(message, field) : 1;
    for (int i = 0; i < count && line.size() <= kLineBytesMax + 1; ++i) {
      AppendField(message, *field, field->is_repeated() ? i : -1, line);
    }
  }
}

// The request type of a method that changes something; else null.
const protobuf::Descriptor* ChangeRequestOf(const std::string& method) {
  const protobuf::MethodDescriptor* declared = api::FindMethod(method);
  return declared != nullptr && api::IsAuditedChange(*declared) ? declared->input_type() : nullptr;
}

// Only the error's name: its message may quote a secret of the request.
std::string FailureOf(const host::CallStatus& status) {
  if (status.ok()) return "";
  std::string reason = edge::ReasonOf(status).reason;
  return reason.empty() ? "gRPC status " + std::to_string(static_cast<int>(status.code)) : reason;
}

host::UnaryMethod Audited(std::string name, const protobuf::Descriptor* type,
                          host::UnaryMethod method, AuditLog& audit) {
  const Message* prototype = protobuf::MessageFactory::generated_factory()->GetPrototype(type);
  return [name = std::move(name), prototype, method = std::move(method), &audit](
             const host::Caller& caller, Bytes bytes, host::Reply reply) {
    const std::unique_ptr<Message> request(prototype->New());
    const bool is_valid = codec::ParseMessage(bytes.view(), request.get());
    if (is_valid && api::IsDryRun(*request)) {
      return method(caller, std::move(bytes), std::move(reply));
    }
    method(caller, std::move(bytes),
           [name, caller, text = is_valid ? AuditTextOf(*request) : "", &audit,
            reply = std::move(reply)](host::CallStatus status, Pieces response) mutable {
             const std::string failure = FailureOf(status);
             if (failure != "NOT_ACTIVE_CONTROLLER") {
               audit.Record(ChangeEvent{caller, name, text, failure});
             }
             reply(std::move(status), std::move(response));
           });
  };
}

}  // namespace

host::Methods WithChangeAudit(host::Methods methods, AuditLog& audit) {
  for (auto& [name, method] : methods) {
    auto* unary = std::get_if<host::UnaryMethod>(&method);
    const protobuf::Descriptor* type = unary ? ChangeRequestOf(name) : nullptr;
    if (type != nullptr) *unary = Audited(name, type, std::move(*unary), audit);
  }
  return methods;
}

std::string AuditTextOf(const Message& request) {
  std::string line;
  AppendFields(request, line);
  if (!line.empty()) line.pop_back();
  return Excerpt(line, kLineBytesMax);
}

}  // namespace weir::access
