// SPDX-License-Identifier: Apache-2.0
#include "common/schema/protobuf/compatibility.h"

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "common/schema/limits.h"
#include "common/schema/protobuf/payload/legible.h"
#include "common/schema/protobuf/payload/validator.h"

namespace weir::schema::protobuf {
namespace {

// Types that read each other's bytes have the same one.
FieldType RepresentativeOf(FieldType type) {
  switch (type) {
    using enum FieldType;
    case kInt64:
    case kUint32:
    case kUint64:
    case kBool:
    case kEnum:
      return kInt32;
    case kSint64:
      return kSint32;
    case kBytes:
      return kString;
    case kSfixed32:
      return kFixed32;
    case kSfixed64:
      return kFixed64;
    default:
      return type;
  }
}

bool HaveCompatibleTypes(const Field& a, const Field& b) {
  if (RepresentativeOf(a.type) != RepresentativeOf(b.type) || a.is_map() != b.is_map()) {
    return false;
  }
  if (!a.is_map())
    return a.message == nullptr || a.message->name_in_package == b.message->name_in_package;
  return HaveCompatibleTypes(a.message->fields[0], b.message->fields[0]) &&
         HaveCompatibleTypes(a.message->fields[1], b.message->fields[1]);
}

const MessageType* ValueMessageOf(const Field& field) {
  return field.is_map() ? field.message->fields[1].message : field.message;
}

std::string Numbered(const Field& field) { return "field " + std::to_string(field.number); }
std::string PackageText(const std::string& package) {
  return package.empty() ? "none" : Legible(package);
}
std::string OneofText(const MessageType& type, int32_t oneof) {
  return "the oneof " + Legible(type.oneofs[oneof]);
}

// For each of the reader's oneofs, the writer's that it continues: the one with its name, or else
// that of its first field that was in one. A oneof's name is not on the wire.
std::vector<int32_t> MatchOneofs(const MessageType& reader, const MessageType& writer) {
  std::map<std::string_view, int32_t> by_name;
  for (const std::string& name : writer.oneofs) {
    by_name.emplace(name, static_cast<int32_t>(by_name.size()));
  }
  std::vector<int32_t> matches;
  for (const std::string& name : reader.oneofs) {
    matches.push_back(by_name.contains(name) ? by_name[name] : Field::kNoOneof);
  }
  for (const Field& field : reader.fields) {
    const Field* written = writer.Find(field.number);
    if (field.oneof == Field::kNoOneof || written == nullptr) continue;
    if (matches[field.oneof] == Field::kNoOneof) matches[field.oneof] = written->oneof;
  }
  return matches;
}

struct Wording {
  std::string reason;
  std::string cure;
};

class Comparison {
 public:
  explicit Comparison(bool is_forward) : is_forward_(is_forward) {}

  std::vector<Problem> Run(const TypeTable& reader, const TypeTable& writer);

 private:
  void CompareDeclared(const TypeTable& reader, const NestedMessages& written);
  void Enqueue(const MessageType& reader, const MessageType& writer);
  void CompareFields(const MessageType& reader, const MessageType& writer);
  void CompareField(const MessageType& type, const Field& read, const Field& written);
  void CompareRequired(const MessageType& type, const Field* read, const Field* written);
  void FindJoinedFields(const MessageType& reader, const MessageType& writer,
                        const std::vector<int32_t>& matches);
  void FindLostOneofFields(const MessageType& reader, const MessageType& writer,
                           const std::vector<int32_t>& matches);

  void Report(std::string_view path, const Wording& wording);
  void Report(const MessageType& type, const Field& field, const Wording& wording);
  template <class T>
  T Older(T of_reader, T of_writer) const {
    return is_forward_ ? of_reader : of_writer;
  }
  template <class T>
  T Newer(T of_reader, T of_writer) const {
    return is_forward_ ? of_writer : of_reader;
  }

  const bool is_forward_;
  // The reader's message and the writer's.
  std::vector<std::pair<const MessageType*, const MessageType*>> pairs_;
  std::set<std::pair<const MessageType*, const MessageType*>> enqueued_;
  std::vector<Problem> problems_;
};

std::vector<Problem> Comparison::Run(const TypeTable& reader, const TypeTable& writer) {
  if (reader.package != writer.package) {
    const std::string before = PackageText(Older(reader.package, writer.package));
    const std::string after = PackageText(Newer(reader.package, writer.package));
    Report("package", {"the package changed from " + before + " to " + after,
                       "keep the package, or register the schema under a new subject"});
    return problems_;
  }
  CompareDeclared(reader, writer.top_level);
  int64_t steps = 0;
  for (size_t next = 0; next < pairs_.size() && problems_.size() < kIncompatibilitiesMax; ++next) {
    const auto [read, written] = pairs_[next];
    steps += 1 + std::ssize(read->fields) + std::ssize(written->fields);
    if (steps > kCompatibilityStepsMax)
      return {
          OverLimit("", "the schemas have too many messages of one name to be compared").error()};
    CompareFields(*read, *written);
    const std::vector<int32_t> matches = MatchOneofs(*read, *written);
    FindJoinedFields(*read, *written, matches);
    FindLostOneofFields(*read, *written, matches);
  }
  return problems_;
}

void Comparison::CompareDeclared(const TypeTable& reader, const NestedMessages& written) {
  for (const MessageType* message : written.without_map_entries) {
    const MessageType* read = reader.FindMessage(message->name);
    if (read != nullptr && !read->indexes.empty()) {
      Enqueue(*read, *message);
      CompareDeclared(reader, message->nested);
    } else if (is_forward_) {
      Report(message->name, {"the message was added, so the older schema cannot read its records",
                             "declare it in an imported file, or use the level BACKWARD"});
    } else {
      Report(message->name, {"the message was removed, so its records could not be read",
                             "keep it, and mark it as deprecated"});
    }
  }
}

void Comparison::Enqueue(const MessageType& reader, const MessageType& writer) {
  if (enqueued_.emplace(&reader, &writer).second) pairs_.emplace_back(&reader, &writer);
}

void Comparison::CompareFields(const MessageType& reader, const MessageType& writer) {
  for (const Field& written : writer.fields) {
    const Field* read = reader.Find(written.number);
    if (read != nullptr) CompareField(reader, *read, written);
    CompareRequired(reader, read, &written);
  }
  for (const Field* read : reader.required) {
    if (writer.Find(read->number) == nullptr) CompareRequired(reader, read, nullptr);
  }
}

void Comparison::CompareField(const MessageType& type, const Field& read, const Field& written) {
  const Field& before = *Older(&read, &written);
  const Field& after = *Newer(&read, &written);
  if (!HaveCompatibleTypes(read, written)) {
    Report(type, after,
           {"the type of " + Numbered(after) + " changed from " + Legible(before.TypeName()) +
                " to " + Legible(after.TypeName()),
            "keep the type, or give the field a new number and reserve the old one"});
  } else if (read.is_numeric() && read.is_repeated != written.is_repeated) {
    Report(type, after,
           {Numbered(after) + (after.is_repeated ? " became repeated" : " is no longer repeated") +
                ", and a single number cannot be read from packed ones",
            "keep the label, or give the field a new number and reserve the old one"});
  } else if (ValueMessageOf(read) != nullptr) {
    Enqueue(*ValueMessageOf(read), *ValueMessageOf(written));
  }
}

void Comparison::CompareRequired(const MessageType& type, const Field* read, const Field* written) {
  const Field* before = Older(read, written);
  const Field* after = Newer(read, written);
  const bool was_required = before != nullptr && before->is_required;
  const bool is_required = after != nullptr && after->is_required;
  if (was_required == is_required) return;
  if (is_required) {
    Report(type, *after,
           {Numbered(*after) + (before == nullptr ? " was added as required" : " became required"),
            "make it optional"});
  } else {
    Report(type, after != nullptr ? *after : *before,
           {Numbered(*before) +
                (after == nullptr ? " was required and is removed" : " is no longer required"),
            "keep it as a required field"});
  }
}

// A writer may set two fields that the reader has in one oneof, and the reader then loses one.
void Comparison::FindJoinedFields(const MessageType& reader, const MessageType& writer,
                                  const std::vector<int32_t>& matches) {
  std::set<int32_t> new_oneofs;
  for (const Field& read : reader.fields) {
    const Field* written = writer.Find(read.number);
    if (read.oneof == Field::kNoOneof || written == nullptr) continue;
    const bool is_old = matches[read.oneof] != Field::kNoOneof;
    if (is_old ? written->oneof == matches[read.oneof] : new_oneofs.insert(read.oneof).second) {
      continue;
    }
    const std::string oneof = OneofText(reader, read.oneof);
    if (is_forward_) {
      Report(reader, *written,
             {Numbered(read) + " moved out of " + oneof +
                  ", so the older schema loses a value if two of its fields are set",
              "keep it in the oneof"});
    } else {
      Report(reader, read,
             {Numbered(read) + " moved into " + oneof +
                  (is_old ? ", which existed before" : " together with another field") +
                  ", so a record that has both would lose one",
              "keep it outside, and add a field with a new number to the oneof"});
    }
  }
}

// The reader would take a record with such a field for one in which the oneof is not set.
void Comparison::FindLostOneofFields(const MessageType& reader, const MessageType& writer,
                                     const std::vector<int32_t>& matches) {
  const std::set<int32_t> continued(matches.begin(), matches.end());
  for (const Field& written : writer.fields) {
    if (written.oneof == Field::kNoOneof || !continued.contains(written.oneof)) continue;
    if (reader.Find(written.number) != nullptr) continue;
    const std::string oneof = OneofText(writer, written.oneof);
    if (is_forward_) {
      Report(reader, written,
             {Numbered(written) + " was added to " + oneof +
                  ", which the older schema would take for not set",
              "declare it outside the oneof, or use the level BACKWARD"});
    } else {
      Report(reader, written,
             {Numbered(written) + " was removed from " + oneof +
                  ", which would seem not set in records that have it",
              "keep it in the oneof, and mark it as deprecated"});
    }
  }
}

void Comparison::Report(std::string_view path, const Wording& wording) {
  if (problems_.size() == kIncompatibilitiesMax) return;
  problems_.push_back({ShortenedPath(path), wording.reason, wording.cure});
}

void Comparison::Report(const MessageType& type, const Field& field, const Wording& wording) {
  Report(std::string(type.name) + "." + field.name, wording);
}

}  // namespace

std::vector<Problem> FindIncompatibilities(const TypeTable& reader, const TypeTable& writer,
                                           bool is_forward) {
  return Comparison(is_forward).Run(reader, writer);
}

}  // namespace weir::schema::protobuf
