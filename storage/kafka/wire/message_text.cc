// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/wire/message_text.h"

#include <cstring>
#include <iomanip>
#include <optional>
#include <sstream>
#include <string_view>

#include "common/base/excerpt.h"
#include "common/base/uuid.h"

namespace weir::kafka {
namespace {

constexpr size_t kShownStringBytesMax = 256;

template <class T>
const T& ValueAt(const std::byte* at) {
  return *reinterpret_cast<const T*>(at);
}

// A field that has no holder is its own single element.
std::vector<const std::byte*> ElementsOf(const Field& field, const std::byte* parent) {
  const std::byte* at = parent + field.offset;
  if (field.holder == nullptr) return {at};
  const Elements elements = field.holder->elements(at);
  std::vector<const std::byte*> all(elements.count);
  for (size_t i = 0; i < all.size(); ++i) {
    all[i] = elements.first + (i * field.holder->element_bytes);
  }
  return all;
}

std::optional<std::string> StringText(const Field& field, const std::byte* at) {
  using Nullable = std::optional<std::string_view>;
  const Nullable value = field.is_optional && !field.is_array
                             ? ValueAt<Nullable>(at)
                             : Nullable(ValueAt<std::string_view>(at));
  if (!value) return std::nullopt;
  std::ostringstream quoted;
  quoted << std::quoted(Excerpt(*value, kShownStringBytesMax));
  return quoted.str();
}

std::optional<std::string> ScalarText(const Field& field, const std::byte* at) {
  switch (field.type) {
    case Type::kBool:
      return ValueAt<bool>(at) ? "true" : "false";
    case Type::kInt8:
      return std::to_string(ValueAt<int8_t>(at));
    case Type::kInt16:
      return std::to_string(ValueAt<int16_t>(at));
    case Type::kInt32:
      return std::to_string(ValueAt<int32_t>(at));
    case Type::kInt64:
      return std::to_string(ValueAt<int64_t>(at));
    case Type::kUuid:
      return ValueAt<Uuid>(at).ToString();
    case Type::kString:
      return StringText(field, at);
    default:
      return std::nullopt;
  }
}

void AppendText(const Layout& layout, const std::byte* value, int version, size_t bytes_max,
                std::string& line) {
  for (const Field& field : layout.fields) {
    if (!field.versions.Has(version)) continue;
    for (const std::byte* element : ElementsOf(field, value)) {
      if (line.size() > bytes_max) return;
      if (field.type == Type::kStruct) {
        line.append(field.name).append(" { ");
        AppendText(*field.layout, element, version, bytes_max, line);
        line.append("} ");
      } else if (const auto text = ScalarText(field, element)) {
        line.append(field.name).append(": ").append(*text).append(" ");
      }
    }
  }
}

void AppendErrorCodes(const Layout& layout, const std::byte* value, std::vector<int16_t>& codes) {
  std::optional<int16_t> own;
  for (const Field& field : layout.fields) {
    if (std::strcmp(field.name, "error_code") == 0) own = ValueAt<int16_t>(value + field.offset);
  }
  const size_t before = codes.size();
  for (const Field& field : layout.fields) {
    if (field.type != Type::kStruct || own.value_or(0) != 0) continue;
    for (const std::byte* element : ElementsOf(field, value)) {
      AppendErrorCodes(*field.layout, element, codes);
    }
  }
  if (own && codes.size() == before) codes.push_back(*own);
}

}  // namespace

std::string TextOf(const Part& part, size_t bytes_max) {
  std::string line;
  AppendText(*part.message->layout, static_cast<const std::byte*>(part.value), part.version,
             bytes_max, line);
  if (!line.empty()) line.pop_back();
  return line;
}

std::vector<int16_t> ErrorCodesOf(const Part& response) {
  std::vector<int16_t> codes;
  AppendErrorCodes(*response.message->layout, static_cast<const std::byte*>(response.value), codes);
  return codes;
}

}  // namespace weir::kafka
