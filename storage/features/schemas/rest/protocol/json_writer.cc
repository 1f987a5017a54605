// SPDX-License-Identifier: Apache-2.0
#include "storage/features/schemas/rest/protocol/json_writer.h"

#include <utility>

#include "common/text/json_string.h"

namespace weir::registry::rest {
namespace {

void AppendString(std::string_view text, std::string& out) {
  // In a schema that is JSON itself, about every fifth byte is a quote.
  out.reserve(out.size() + text.size() + text.size() / 4 + 2);
  AppendJsonString(text, out);
}

}  // namespace

std::string JsonString(std::string_view text) {
  std::string json;
  AppendString(text, json);
  return json;
}

void JsonObject::Begin(std::string_view name) {
  text_.append(text_.size() > 1 ? ",\"" : "\"").append(name).append("\":");
}

JsonObject& JsonObject::String(std::string_view name, std::string_view text) {
  Begin(name);
  AppendString(text, text_);
  return *this;
}

JsonObject& JsonObject::Number(std::string_view name, int64_t number) {
  return Json(name, std::to_string(number));
}

JsonObject& JsonObject::Boolean(std::string_view name, bool boolean) {
  return Json(name, boolean ? "true" : "false");
}

JsonObject& JsonObject::Json(std::string_view name, std::string_view json) {
  if (json.empty()) return *this;
  Begin(name);
  text_ += json;
  return *this;
}

std::string JsonObject::Finish() { return std::move(text_ += '}'); }

void JsonArray::Add(std::string_view json) {
  if (left_.offset > 0) {
    --left_.offset;
  } else if (left_.limit > 0) {
    --left_.limit;
    text_.append(text_.size() > 1 ? "," : "").append(json);
  }
}

std::string JsonArray::Finish() { return std::move(text_ += ']'); }

}  // namespace weir::registry::rest
