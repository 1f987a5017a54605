// SPDX-License-Identifier: Apache-2.0
#include "common/gateway/openapi.h"

#include <nlohmann/json.hpp>

#include <utility>

#include "common/api/changes.h"
#include "common/gateway/readable_bytes.h"

namespace weir::gateway {
namespace {

using google::protobuf::Descriptor;
using google::protobuf::FieldDescriptor;
using Json = nlohmann::json;

constexpr char kOpenApiSkeleton[] = R"({
  "openapi": "3.0.3",
  "info": {"title": "Weir admin API", "version": "v1"},
  "servers": [{"url": "."}],
  "security": [{}, {"password": []}, {"token": []}],
  "components": {
    "securitySchemes": {
      "password": {"type": "http", "scheme": "basic"},
      "token": {"type": "http", "scheme": "bearer"}
    },
    "schemas": {
      "Error": {
        "type": "object",
        "properties": {
          "code": {"type": "string"},
          "message": {"type": "string"},
          "reason": {"type": "string"},
          "metadata": {"type": "object", "additionalProperties": {"type": "string"}}
        }
      }
    }
  }
})";

Json ReferenceTo(const std::string& name) {
  return Json::object({{"$ref", "#/components/schemas/" + name}});
}

Json Typed(const char* type, const char* format = nullptr) {
  Json schema = Json::object({{"type", type}});
  if (format != nullptr) schema["format"] = format;
  return schema;
}

Json MessageSchema(const Descriptor& type, Json& schemas);

Json ItemSchema(const FieldDescriptor& field, Json& schemas) {
  switch (field.cpp_type()) {
    case FieldDescriptor::CPPTYPE_MESSAGE:
      return MessageSchema(*field.message_type(), schemas);
    case FieldDescriptor::CPPTYPE_BOOL:
      return Typed("boolean");
    case FieldDescriptor::CPPTYPE_INT32:
      return Typed("integer", "int32");
    case FieldDescriptor::CPPTYPE_UINT32:
      return Typed("integer", "int64");
    case FieldDescriptor::CPPTYPE_INT64:
    case FieldDescriptor::CPPTYPE_UINT64:
      return Typed("string", field.cpp_type_name());
    case FieldDescriptor::CPPTYPE_FLOAT:
    case FieldDescriptor::CPPTYPE_DOUBLE:
      return Typed("number", field.cpp_type_name());
    case FieldDescriptor::CPPTYPE_STRING:
      return Typed("string", field.type() == FieldDescriptor::TYPE_BYTES ? "byte" : nullptr);
    case FieldDescriptor::CPPTYPE_ENUM:
      break;
  }
  Json schema = Typed("string");
  for (int i = 0; i < field.enum_type()->value_count(); ++i)
    schema["enum"].push_back(field.enum_type()->value(i)->name());
  return schema;
}

Json FieldSchema(const FieldDescriptor& field, Json& schemas) {
  if (field.is_map())
    return {{"type", "object"},
            {"additionalProperties", ItemSchema(*field.message_type()->map_value(), schemas)}};
  if (field.is_repeated()) return {{"type", "array"}, {"items", ItemSchema(field, schemas)}};
  return ItemSchema(field, schemas);
}

// Adds the message and those that it uses to `schemas`, and returns a reference to it.
Json MessageSchema(const Descriptor& type, Json& schemas) {
  if (type.full_name() == "google.protobuf.FieldMask") return Typed("string");
  if (!schemas.emplace(type.full_name(), Typed("object")).second)
    return ReferenceTo(type.full_name());
  Json properties = Json::object();
  for (int i = 0; i < type.field_count(); ++i)
    properties[type.field(i)->name()] = FieldSchema(*type.field(i), schemas);
  if (HasReadableBytes(type)) {
    properties["key_text"] = properties["value_text"] = {{"type", "string"}, {"writeOnly", true}};
    properties["key_json"] = properties["value_json"] = Json::object({{"writeOnly", true}});
  }
  schemas[type.full_name()]["properties"] = std::move(properties);
  return ReferenceTo(type.full_name());
}

Json BodyOf(const std::string& description, Json schema) {
  Json body = Json::object({{"description", description}});
  body["content"]["application/json"]["schema"] = std::move(schema);
  return body;
}

}  // namespace

std::string OpenApiOf(std::span<const google::protobuf::MethodDescriptor* const> methods) {
  Json document = Json::parse(kOpenApiSkeleton);
  Json& schemas = document["components"]["schemas"];
  for (const auto* method : methods) {
    const auto& service = *method->service();
    Json& post = document["paths"]["/" + service.full_name() + "/" + method->name()]["post"];
    post["operationId"] = service.name() + "_" + method->name();
    post["tags"].push_back(service.name());
    post["description"] = api::IsChange(*method) ? "Changes something." : "Changes nothing.";
    post["requestBody"] = BodyOf("The request", MessageSchema(*method->input_type(), schemas));
    post["responses"]["200"] = BodyOf("Success", MessageSchema(*method->output_type(), schemas));
    post["responses"]["default"] = BodyOf("An error", ReferenceTo("Error"));
  }
  return document.dump();
}

}  // namespace weir::gateway
