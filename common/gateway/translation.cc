// SPDX-License-Identifier: Apache-2.0
#include "common/gateway/translation.h"

#include <google/protobuf/util/json_util.h>
#include <google/protobuf/util/type_resolver_util.h>

#include <memory>
#include <string>
#include <utility>

#include "common/api/changes.h"
#include "common/codec/message.h"
#include "common/gateway/json_response.h"
#include "common/gateway/request_json.h"

namespace weir::gateway {
namespace {

namespace protobuf = google::protobuf;

constexpr char kTypeUrlPrefix[] = "type.googleapis.com";

http::Response MalformedResponse(const protobuf::Descriptor& type) {
  return ErrorResponse({host::StatusCode::kInternal, "the response is not a valid " + type.name()});
}

bool IsAttachment(const protobuf::Descriptor& type) {
  return type.field_count() == 1 && type.field(0)->name() == "data" &&
         type.field(0)->type() == protobuf::FieldDescriptor::TYPE_BYTES &&
         !type.field(0)->is_repeated();
}

http::Response AttachmentOf(const protobuf::Descriptor& type, const Bytes& bytes) {
  const MessagePointer message(
      protobuf::MessageFactory::generated_factory()->GetPrototype(&type)->New());
  if (!codec::ParseMessage(bytes.view(), message.get())) return MalformedResponse(type);
  return {.body = Bytes::FromString(message->GetReflection()->GetString(*message, type.field(0))),
          .type = "application/octet-stream",
          .headers = {{"Content-Disposition", "attachment"}}};
}

http::Response JsonOf(const protobuf::Descriptor& type, const Bytes& bytes) {
  const std::unique_ptr<protobuf::util::TypeResolver> resolver(
      protobuf::util::NewTypeResolverForDescriptorPool(kTypeUrlPrefix, type.file()->pool()));
  protobuf::util::JsonPrintOptions options;
  options.always_print_primitive_fields = true;
  options.preserve_proto_field_names = true;
  std::string json;
  const auto status = protobuf::util::BinaryToJsonString(
      resolver.get(), kTypeUrlPrefix + ("/" + type.full_name()), bytes.ToString(), &json, options);
  return status.ok() ? JsonResponse(std::move(json)) : MalformedResponse(type);
}

}  // namespace

Answer<EncodedRequest> EncodeRequest(const protobuf::MethodDescriptor& method,
                                     const http::Request& request) {
  const bool is_get = request.method == "GET";
  // Ignoring "?validate_only=true" would make the change.
  if (!is_get && !request.query.empty()) {
    return Refuse(ErrorCode::kInvalidRequest, "a POST has its fields in the body, not in the URL");
  }
  if (is_get && !request.body.empty()) {
    return Refuse(ErrorCode::kInvalidRequest, "a GET has its fields in the URL, not in a body");
  }
  const auto message = is_get ? RequestFromQuery(*method.input_type(), request.query)
                              : RequestFromJson(*method.input_type(), request.body.view());
  if (!message) return std::unexpected(message.error());
  return EncodedRequest{Bytes::FromString((*message)->SerializeAsString()),
                        api::IsDryRun(**message)};
}

http::Response DecodeResponse(const protobuf::MethodDescriptor& method, const Bytes& message,
                              bool is_get) {
  const protobuf::Descriptor& type = *method.output_type();
  return is_get && IsAttachment(type) ? AttachmentOf(type, message) : JsonOf(type, message);
}

}  // namespace weir::gateway
