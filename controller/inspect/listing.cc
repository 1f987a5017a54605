// SPDX-License-Identifier: Apache-2.0
#include "controller/inspect/listing.h"

#include <google/protobuf/util/json_util.h>

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/strings.h"
#include "common/metadata/record_text.h"
#include "common/metadata/security_records.h"
#include "common/metadata/snapshot.h"
#include "proto/metadata/records.pb.h"

namespace weir::inspect {
namespace {

namespace v1 = metadata::v1;
using Records = google::protobuf::RepeatedPtrField<v1::Record>;

template <class Message>
bool Parse(std::string_view bytes, Message& message) {
  return message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size()));
}

std::string JsonOf(const v1::Record& record) {
  google::protobuf::util::JsonPrintOptions options;
  options.preserve_proto_field_names = true;
  options.always_print_primitive_fields = true;
  std::string text;
  const v1::Record shown = metadata::WithoutSecrets(record);
  if (!google::protobuf::util::MessageToJsonString(shown, &text, options).ok()) return "null";
  return text;
}

void JsonOfAll(const Records& records, std::ostream& out) {
  out << R"(,"records":[)";
  const char* separator = "";
  for (const v1::Record& record : records) out << std::exchange(separator, ",") << JsonOf(record);
  out << ']';
}

void TextOfAll(const Records& records, std::ostream& out) {
  for (const v1::Record& record : records) out << "  " << metadata::TextOf(record) << '\n';
}

// `known` is null where the payload is no v1::Entry.
void ListAsJson(const quorum::LogEntry& entry, const v1::Entry* known, std::ostream& out) {
  out << R"({"kind":"entry","index":)" << entry.index << R"(,"term":)" << entry.term;
  if (known == nullptr) {
    out << R"(,"payload":")" << LowerHex(entry.payload.view()) << '"';
  } else {
    if (!known->request_id().empty()) {
      out << R"(,"request_id":")" << LowerHex(known->request_id()) << '"';
    }
    JsonOfAll(known->records(), out);
  }
  out << "}\n";
}

void ListAsText(const quorum::LogEntry& entry, const v1::Entry* known, std::ostream& out) {
  out << "entry " << entry.index << " term " << entry.term;
  if (known == nullptr) {
    out << ": no weir.metadata.v1.Entry; " << entry.payload.size() << " bytes\n";
    return;
  }
  if (auto request = Uuid::FromBytes(known->request_id())) {
    out << " request " << request->ToString();
  }
  out << '\n';
  TextOfAll(known->records(), out);
}

void Begin(const quorum::StoredSnapshot& snapshot, Format format, std::ostream& out) {
  const auto& [index, term] = snapshot.last;
  const size_t bytes = snapshot.state.size();
  if (format == Format::kJson) {
    out << R"({"kind":"snapshot","last":{"index":)" << index << R"(,"term":)" << term
        << R"(},"bytes":)" << bytes;
  } else {
    out << "snapshot to " << index << '@' << term << ", " << bytes << " bytes";
  }
}

size_t EndOf(const Part& part, const std::vector<std::string_view>& records) {
  size_t end = part.from;
  size_t bytes = 0;
  while (end < records.size() && end - part.from < part.records_max) {
    bytes += records[end].size();
    if (bytes > part.bytes_max && end > part.from) break;
    ++end;
  }
  return end;
}

// One that cannot be read is shown as one that is not known.
Records Read(const std::vector<std::string_view>& records, size_t from, size_t end) {
  Records read;
  for (size_t number = from; number < end; ++number) {
    v1::Record* record = read.Add();
    if (!Parse(records[number], *record)) record->Clear();
  }
  return read;
}

}  // namespace

void List(const quorum::LogEntry& entry, Format format, std::ostream& out) {
  v1::Entry parsed;
  const v1::Entry* known = Parse(entry.payload.view(), parsed) ? &parsed : nullptr;
  if (format == Format::kJson) {
    ListAsJson(entry, known, out);
  } else {
    ListAsText(entry, known, out);
  }
}

IndexedSnapshot::IndexedSnapshot(quorum::StoredSnapshot snapshot)
    : stored(std::move(snapshot)), records(metadata::RecordsIn(stored.state.view())) {}

std::optional<PartEnd> List(const quorum::StoredSnapshot& snapshot, const Part& part, Format format,
                            std::ostream& out) {
  return List(IndexedSnapshot(snapshot), part, format, out);
}

std::optional<PartEnd> List(const IndexedSnapshot& indexed, const Part& part, Format format,
                            std::ostream& out) {
  const auto& [snapshot, records] = indexed;
  const bool is_json = format == Format::kJson;
  if (is_json || !records || part.from == 0) Begin(snapshot, format, out);
  if (!records) {
    out << (is_json ? "}\n" : ": no weir.metadata.v1.Snapshot\n");
    return std::nullopt;
  }
  const PartEnd end{EndOf(part, *records), records->size()};
  const Records listed = Read(*records, part.from, end.next);
  if (is_json) {
    JsonOfAll(listed, out);
    out << "}\n";
  } else {
    if (part.from == 0) out << ", " << end.records << " records\n";
    TextOfAll(listed, out);
  }
  return end;
}

}  // namespace weir::inspect
