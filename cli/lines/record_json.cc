// SPDX-License-Identifier: Apache-2.0
#include "cli/lines/record_json.h"

#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <optional>
#include <span>
#include <utility>

#include "common/base/excerpt.h"
#include "common/base/strings.h"
#include "common/input/json_size.h"
#include "common/records/limits.h"
#include "common/text/json_string.h"
#include "common/text/rfc3339.h"
#include "common/text/utf8.h"

namespace weir::cli {
namespace {

using JsonValue = nlohmann::json;
using OptionalBytes = std::optional<std::string>;

// A header has only the first four.
constexpr auto kRecordFields = std::to_array<std::string_view>(
    {"key", "key_base64", "value", "value_base64", "headers", "timestamp_ms", "partition", "topic",
     "offset", "decoded_key", "decoded_value"});

// A header takes three values, so all headers that `weir consume` prints can be written again.
constexpr input::JsonLimits kRecordJson{4'000'000, 1000, 4'000'000};

bool IsPlainText(std::string_view bytes) {
  const auto is_control = [](unsigned char each) {
    return each < ' ' && each != '\t' && each != '\n' && each != '\r';
  };
  return IsUtf8(bytes) && std::ranges::none_of(bytes, is_control);
}

void AppendBytesField(std::string& out, std::string_view name,
                      std::optional<std::string_view> bytes) {
  out.append("\"").append(name);
  if (!bytes) {
    out += "\":null";
  } else if (IsPlainText(*bytes)) {
    out += "\":";
    AppendJsonString(*bytes, out);
  } else {
    out.append("_base64\":\"").append(EncodeBase64(*bytes)).append("\"");
  }
}

void AppendKeyAndValue(std::string& out, std::optional<std::string_view> key,
                       const std::optional<Bytes>& value) {
  AppendBytesField(out, "key", key);
  out += ',';
  AppendBytesField(out, "value", value.transform(&Bytes::view));
}

// The payload of a JSON schema is as its producer wrote it, which may be on several lines.
void AppendDecoded(std::string& out, std::string_view name, const OptionalBytes& json) {
  if (!json || !JsonValue::accept("[" + *json + "]")) return;
  out.append(",\"").append(name).append("\":");
  for (const char each : *json) out += each == '\n' || each == '\r' ? ' ' : each;
}

std::unexpected<Error> Malformed(std::string why) {
  return Fail(Error::Kind::kInvalid, std::move(why));
}

Result<OptionalBytes> BytesField(const JsonValue& object, const std::string& name) {
  const std::string binary = name + "_base64";
  const bool is_binary = object.contains(binary);
  if (is_binary && object.contains(name))
    return Malformed("give " + name + " or " + binary + ", not both");
  const auto field = object.find(is_binary ? binary : name);
  if (field == object.end() || field->is_null()) return std::nullopt;
  if (!field->is_string())
    return Malformed(field.key() + " must be a string or null; quote JSON, as jq's tojson does");
  if (!is_binary) return field->get<std::string>();
  if (auto bytes = DecodeBase64(field->get_ref<const std::string&>())) return bytes;
  return Malformed(binary + " must be base64, with padding");
}

// A missing or misspelt value must not become a tombstone.
Result<InputRecord> KeyAndValueOf(const JsonValue& object,
                                  std::span<const std::string_view> fields) {
  if (!object.is_object() || (!object.contains("value") && !object.contains("value_base64")))
    return Malformed(
        R"(write a JSON object with a value on one line, such as {"key":"a","value":"b"})");
  for (const auto& each : object.items()) {
    if (std::ranges::count(fields, each.key()) > 0) continue;
    return Malformed("there is no field " + Excerpt(each.key(), 60) + "; see weir produce --help");
  }
  auto key = BytesField(object, "key");
  auto value = BytesField(object, "value");
  if (!key || !value) return std::unexpected(key ? value.error() : key.error());
  return InputRecord{*std::move(key), *std::move(value)};
}

Result<void> ReadHeaders(const JsonValue& list, InputRecord& record) {
  if (!list.is_array() && !list.is_null())
    return Malformed(R"(headers must be a list, such as [{"key":"a","value":"b"}])");
  for (const JsonValue& each : list) {
    auto header = KeyAndValueOf(each, std::span(kRecordFields).first(4));
    if (!header) return std::unexpected(header.error().While("in a header"));
    const OptionalBytes& name = header->key;
    if (!name) return Malformed("a header needs a key");
    if (record.headers.size() == records::kReadHeadersMax)
      return Malformed("a record may have " + std::to_string(records::kReadHeadersMax) +
                       " headers");
    record.headers.push_back({*name, header->value.transform([](std::string& bytes) {
                                return Bytes::FromString(std::move(bytes));
                              })});
  }
  return {};
}

bool IsWithin(const JsonValue& number, uint64_t max) {
  return number.is_number_unsigned() && number.get<uint64_t>() <= max;
}

}  // namespace

void AppendRecordJson(std::string& out, std::string_view topic, PartitionIndex partition,
                      const client::ReadRecord& record, const DecodedTexts& decoded) {
  out += "{\"topic\":";
  AppendJsonString(topic, out);
  out += ",\"partition\":" + std::to_string(partition.value()) +
         ",\"offset\":" + std::to_string(record.offset.value()) +
         ",\"timestamp_ms\":" + std::to_string(record.timestamp.ms) + ",";
  AppendKeyAndValue(out, record.key.transform(&Bytes::view), record.value);
  out += ",\"headers\":[";
  for (const client::Header& header : record.headers) {
    out += &header == record.headers.data() ? "{" : ",{";
    AppendKeyAndValue(out, header.key, header.value);
    out += '}';
  }
  out += ']';
  AppendDecoded(out, "decoded_key", decoded.key);
  AppendDecoded(out, "decoded_value", decoded.value);
  out += "}\n";
}

Result<InputRecord> ParseRecordJson(std::string_view line) {
  if (const auto size = input::CheckJsonSize(line, kRecordJson); !size) {
    return Malformed("it " + size.error().message);
  }
  JsonValue object = JsonValue::parse(line, nullptr, /*allow_exceptions=*/false);
  auto record = KeyAndValueOf(object, kRecordFields);
  if (!record) return record;
  RETURN_IF_ERROR(ReadHeaders(object["headers"], *record));
  record->is_key_encoded = object.contains("decoded_key");
  record->is_value_encoded = object.contains("decoded_value");
  if (const JsonValue& time = object["timestamp_ms"]; !time.is_null()) {
    if (!time.is_number_integer() || (time.is_number_unsigned() && !IsWithin(time, INT64_MAX)))
      return Malformed("timestamp_ms must be a number of milliseconds since 1970");
    // Retention would delete a record of 1970 at once. A consumed record keeps whatever it had.
    if (LooksLikeUnixSeconds(time.get<int64_t>()) && !object.contains("offset"))
      return Malformed("timestamp_ms looks like seconds since 1970: multiply it by 1000");
    record->timestamp = WallTime{time.get<int64_t>()};
  }
  if (const JsonValue& partition = object["partition"]; !partition.is_null()) {
    if (!IsWithin(partition, INT32_MAX)) return Malformed("partition must be a number from 0");
    record->partition = PartitionIndex(partition.get<int32_t>());
  }
  return record;
}

}  // namespace weir::cli
