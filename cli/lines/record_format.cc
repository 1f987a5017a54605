// SPDX-License-Identifier: Apache-2.0
#include "cli/lines/record_format.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "cli/lines/escapes.h"

namespace weir::cli {
namespace {

std::string SizeOf(const std::optional<Bytes>& bytes) {
  return bytes ? std::to_string(bytes->size()) : "-1";
}

}  // namespace

Result<RecordFormat> RecordFormat::Parse(std::string_view format, std::string null) {
  RecordFormat parsed;
  parsed.null_ = std::move(null);
  while (!format.empty()) {
    const std::string_view escaped = format.substr(0, format.find('%'));
    auto text = Unescaped(escaped);
    if (!text) return std::unexpected(text.error());
    if (!text->empty()) parsed.parts_.push_back({0, *std::move(text)});
    format.remove_prefix(escaped.size());
    if (format.empty()) break;
    const char field = format.size() > 1 ? format[1] : ' ';
    if (!std::string_view("%tpokvhTsKS").contains(field)) {
      return Fail(Error::Kind::kInvalid,
                  std::string("'%") + field +
                      "' means nothing in a format: there are %t topic, %p partition, %o offset, "
                      "%k key, %v value, %h headers, %T timestamp, %s size, %K and %S sizes of key "
                      "and value (-1: none), %%, \\n, \\t, \\r, \\0 and \\\\");
    }
    parsed.parts_.push_back(field == '%' ? Part{0, "%"} : Part{field, {}});
    format.remove_prefix(2);
  }
  return parsed;
}

bool RecordFormat::Prints(char field) const {
  return std::ranges::count(parts_, field, &Part::field) > 0;
}

void RecordFormat::PrintHeaders(std::string& out, const client::ReadRecord& record) const {
  bool is_first = true;
  for (const client::Header& header : record.headers) {
    if (!std::exchange(is_first, false)) out += ',';
    out += header.key;
    out += '=';
    out += header.value ? header.value->view() : null_;
  }
}

void RecordFormat::Print(std::string& out, std::string_view topic, PartitionIndex partition,
                         const client::ReadRecord& record, const DecodedTexts& decoded) const {
  const auto text_of = [this](const std::optional<std::string>& json,
                              const std::optional<Bytes>& bytes) -> std::string_view {
    if (json) return *json;
    return bytes ? bytes->view() : null_;
  };
  for (const Part& part : parts_) {
    switch (part.field) {
      case 't':
        out += topic;
        break;
      case 'p':
        out += std::to_string(partition.value());
        break;
      case 'o':
        out += std::to_string(record.offset.value());
        break;
      case 'k':
        out += text_of(decoded.key, record.key);
        break;
      case 'v':
        out += text_of(decoded.value, record.value);
        break;
      case 'h':
        PrintHeaders(out, record);
        break;
      case 'T':
        out += std::to_string(record.timestamp.ms);
        break;
      case 's':
        out += std::to_string(record.value ? record.value->size() : 0);
        break;
      case 'K':
        out += SizeOf(record.key);
        break;
      case 'S':
        out += SizeOf(record.value);
        break;
      default:
        out += part.text;
        break;
    }
  }
}

}  // namespace weir::cli
