// SPDX-License-Identifier: Apache-2.0
#include "cli/consume/record_printer.h"

#include <algorithm>
#include <iostream>
#include <utility>

#include "cli/lines/record_json.h"

namespace weir::cli {
namespace {

constexpr size_t kPrintBufferBytes = 4 << 20;

bool ContainsText(const client::ReadRecord& record, const DecodedTexts& decoded,
                  std::string_view text) {
  const auto in_bytes = [&](const std::optional<Bytes>& bytes) {
    return bytes && bytes->view().contains(text);
  };
  return (decoded.key ? decoded.key->contains(text) : in_bytes(record.key)) ||
         (decoded.value ? decoded.value->contains(text) : in_bytes(record.value)) ||
         std::ranges::any_of(record.headers, in_bytes, &client::Header::value);
}

}  // namespace

RecordPrinter::RecordPrinter(Cluster& cluster, std::string topic, PrintOptions options)
    : topic_(std::move(topic)), options_(std::move(options)), left_(options_.count) {
  if (options_.pattern) matcher_.emplace(*options_.pattern);
  if (options_.is_raw) return;
  const auto style =
      options_.has_iso_times ? schema::JsonStyle::kIsoTimes : schema::JsonStyle::kExact;
  const bool needs_both = options_.is_json || matcher_ || !options_.filter.empty();
  if (options_.key_type == nullptr && (needs_both || options_.format.Prints('k')))
    keys_.emplace(cluster, topic_, schema::Part::kKey, style);
  if (options_.value_type == nullptr && (needs_both || options_.format.Prints('v')))
    values_.emplace(cluster, topic_, schema::Part::kValue, style);
}

bool RecordPrinter::wants_more() const { return left_ != 0 && std::cout.good(); }

host::Task<std::optional<Offset>> RecordPrinter::Print(PartitionIndex partition,
                                                       std::vector<client::ReadRecord> records) {
  std::optional<Offset> next;
  for (const client::ReadRecord& record : records) {
    if (left_ == 0) break;
    for (std::optional<RecordDecoder>* decoder : {&keys_, &values_}) {
      if (!*decoder) continue;
      RecordDecoder& each = **decoder;
      const auto id = each.Lacking(record);
      if (!id) continue;
      Flush();
      co_await each.Fetch(*id);
    }
    Add(partition, record);
    next = record.offset + 1;
  }
  Flush();
  co_return std::cout.good() ? next : std::nullopt;
}

void RecordPrinter::Add(PartitionIndex partition, const client::ReadRecord& record) {
  DecodedTexts decoded{.key = keys_ ? keys_->Decode(record) : std::nullopt,
                       .value = values_ ? values_->Decode(record) : std::nullopt};
  DecodedTexts primitives;
  if (options_.key_type != nullptr)
    primitives.key = DecodePrimitive(*options_.key_type, record.key);
  if (options_.value_type != nullptr)
    primitives.value = DecodePrimitive(*options_.value_type, record.value);
  if (primitives.key) decoded.key = PrimitiveJson(*primitives.key);
  if (primitives.value) decoded.value = PrimitiveJson(*primitives.value);
  if (!Selects(record, decoded)) return;
  if (left_ > 0) --left_;
  if (options_.is_json) {
    AppendRecordJson(buffer_, topic_, partition, record, decoded);
  } else {
    if (primitives.key) decoded.key = primitives.key;
    if (primitives.value) decoded.value = primitives.value;
    if (options_.is_line_per_value && !decoded.value && record.value &&
        record.value->view().contains('\n'))
      WarnOnce("some values have line breaks; to copy or save records, use --format json");
    options_.format.Print(buffer_, topic_, partition, record, decoded);
  }
  // A few records can decode to much.
  if (buffer_.size() > kPrintBufferBytes) Flush();
}

std::optional<std::string> RecordPrinter::DecodePrimitive(const PrimitiveCodec& type,
                                                          const std::optional<Bytes>& bytes) {
  if (!bytes) return std::nullopt;
  auto text = type.decode(bytes->view());
  if (!text) WarnOnce("what is not a valid " + std::string(type.name) + " is printed as bytes");
  return text;
}

bool RecordPrinter::Selects(const client::ReadRecord& record, const DecodedTexts& json) {
  if (!options_.filter.empty() && !ContainsText(record, json, options_.filter)) return false;
  if (!matcher_) return true;
  records::Record view{record.offset,
                       record.timestamp,
                       record.key.transform(&Bytes::view),
                       record.value.transform(&Bytes::view),
                       {}};
  for (const client::Header& each : record.headers)
    view.headers.push_back({each.key, each.value.transform(&Bytes::view)});
  const pattern::Match& match =
      matcher_->Evaluate(view, pattern::JsonSupport::kAll, {json.key, json.value});
  if (match.is_invalid) WarnOnce("some values are not JSON, or too complex for --match");
  return !match.rules.empty();
}

void RecordPrinter::Flush() {
  std::cout << buffer_ << std::flush;
  buffer_.clear();
}

void RecordPrinter::WarnOnce(const std::string& warning) {
  if (warnings_.insert(warning).second) Complain(warning);
}

}  // namespace weir::cli
