// SPDX-License-Identifier: Apache-2.0
// libprotobuf's DynamicMessage judges which payloads are valid, and what they mean.
#include <google/protobuf/descriptor.pb.h>
#include <google/protobuf/dynamic_message.h>
#include <google/protobuf/stubs/logging.h>
#include <google/protobuf/wire_format_lite.h>
#include <gtest/gtest.h>

#include <array>
#include <memory>
#include <random>

#include "common/base/strings.h"
#include "common/codec/varint.h"
#include "common/schema/protobuf/payload/wire.h"
#include "common/schema/protobuf/schemas_fixture.h"

namespace weir::schema::protobuf {
namespace {

namespace pb = google::protobuf;

// Writes fields in any order and any number of times, and now and then makes a mistake.
class PayloadGenerator {
 public:
  explicit PayloadGenerator(uint64_t seed) : random_(seed) {}

  std::string Next(const pb::Descriptor& type) {
    std::string payload = Fields(type, 0);
    if (payload.empty() || !OneIn(3)) return payload;
    const size_t at = Below(payload.size());
    if (OneIn(3)) return payload.erase(at, OneIn(2) ? 1 : payload.size());
    if (OneIn(2)) return payload.insert(at, 1, static_cast<char>(random_()));
    payload[at] = static_cast<char>(payload[at] ^ 1 << Below(8));
    return payload;
  }

 private:
  size_t Below(size_t limit) { return random_() % limit; }
  bool OneIn(size_t times) { return Below(times) == 0; }

  std::string Fields(const pb::Descriptor& type, int depth) {
    std::vector<const pb::FieldDescriptor*> fields;
    type.file()->pool()->FindAllExtensions(&type, &fields);
    std::string out;
    for (int i = 0; i < type.field_count(); ++i) {
      fields.push_back(type.field(i));
      if (type.field(i)->is_required() && !OneIn(5)) out += Field(*type.field(i), depth);
    }
    for (size_t left = depth < 4 ? Below(depth == 0 ? 8 : 3) : 0; left > 0; --left) {
      out += Field(*fields[Below(fields.size())], depth);
    }
    return out;
  }

  std::string Field(const pb::FieldDescriptor& field, int depth) {
    const uint32_t number = OneIn(30) ? Below(40) : field.number();
    WireType type = OneIn(30) ? static_cast<WireType>(Below(8)) : NaturalWireType(field);
    if (field.is_packable() && OneIn(2)) type = WireType::kLength;
    const std::string tag = Varint(TagOf(number, type));
    if (type != WireType::kLength && type != WireType::kStartGroup) return tag + Number(type);
    std::string content;
    if (field.message_type() != nullptr) {
      content = Fields(*field.message_type(), depth + 1);
    } else {
      for (size_t left = Below(6); left > 0; --left) {
        content += field.is_packable() ? Number(NaturalWireType(field)) : Characters();
      }
    }
    if (type == WireType::kLength) return tag + Varint(content.size()) + content;
    return tag + content + Varint(TagOf(number, WireType::kEndGroup));
  }

  static WireType NaturalWireType(const pb::FieldDescriptor& field) {
    using Library = pb::internal::WireFormatLite;
    return static_cast<WireType>(
        Library::WireTypeForFieldType(static_cast<Library::FieldType>(field.type())));
  }

  std::string Number(WireType type) {
    const uint64_t bits = OneIn(3) ? random_() >> Below(64) : Below(3);
    if (type == WireType::kVarint) return Varint(bits);
    std::string out;
    AppendNumber(type, OneIn(2) ? bits : random_(), out);
    return out;
  }

  // Sometimes it is longer than it needs to be, with bits beyond its width.
  std::string Varint(uint64_t value) {
    std::string out;
    codec::AppendUnsignedVarint(value, &out);
    if (!OneIn(40)) return out;
    out.back() = static_cast<char>(out.back() | 0x80);
    return out + std::string(Below(10), '\x80') + (OneIn(2) ? '\x70' : '\0');
  }

  std::string Characters() {
    static constexpr std::array kValid = {"a", "plain text", "\"\n", "é", "€", "\xF4\x8F\xBF\xBF"};
    static constexpr std::array kInvalid = {"\xC1\xBF",         "\xE0\x9F\xBF",     "\xED\xA0\x80",
                                            "\xF0\x8F\xBF\xBF", "\xF4\x90\x80\x80", "\xE2\x82"};
    return (OneIn(40) ? kInvalid : kValid)[Below(kValid.size())];
  }

  std::mt19937_64 random_;
};

class DynamicJudge {
 public:
  explicit DynamicJudge(std::string_view text) : schema_(MustParse(text)) {
    pb::FileDescriptorProto file;
    CHECK(file.ParseFromString(DecodeBase64(schema_->SerializedText()).value()));
    prototype_ = factory_.GetPrototype(pool_.BuildFile(file)->message_type(0));
  }

  const Schema& schema() const { return *schema_; }
  const pb::Descriptor& type() const { return *prototype_->GetDescriptor(); }

  // Null if libprotobuf rejects it.
  std::unique_ptr<pb::Message> Parse(const std::string& payload) const {
    std::unique_ptr<pb::Message> message(prototype_->New());
    if (!message->ParseFromString(payload)) return nullptr;
    message->DiscardUnknownFields();
    return message;
  }

 private:
  const pb::LogSilencer silencer_;
  SchemaPtr schema_;
  pb::DescriptorPool pool_;
  pb::DynamicMessageFactory factory_;
  const pb::Message* prototype_ = nullptr;
};

// Returns how many of the payloads were valid.
int ExpectAgreement(std::string_view text, int payloads) {
  const DynamicJudge judge(text);
  PayloadGenerator generator(1);
  int valid = 0;
  for (int i = 0; i < payloads && !testing::Test::HasFailure(); ++i) {
    const std::string payload = generator.Next(judge.type());
    const std::unique_ptr<pb::Message> message = judge.Parse(payload);
    const Checked<std::string> json = judge.schema().Decode(payload, {});
    EXPECT_EQ(json.has_value(), message != nullptr)
        << ErrorOf(json) << " " << testing::PrintToString(payload);
    if (!json || message == nullptr) continue;
    ++valid;
    // libprotobuf has merged the occurrences, and dropped what does not count.
    // It also rewrites unknown fields, which this style leaves out.
    const auto declared = [&](const std::string& bytes) {
      return judge.schema().Decode(bytes, {}, JsonStyle::kUntagged).value();
    };
    EXPECT_EQ(declared(payload), declared(message->SerializeAsString()))
        << testing::PrintToString(payload);
    const std::unique_ptr<pb::Message> again =
        judge.Parse(judge.schema().Encode(*json, "").value().payload);
    EXPECT_EQ(declared(payload), declared(again->SerializeAsString()));
  }
  return valid;
}

TEST(DynamicMessage, AgreesOnGeneratedAndMutatedPayloads) {
  constexpr int kPayloads = 10'000;
  for (const std::string_view text : {kProto3Schema, kProto2Schema}) {
    const int valid = ExpectAgreement(text, kPayloads);
    EXPECT_GT(valid, kPayloads / 10);
    EXPECT_LT(valid, kPayloads * 9 / 10);
  }
}

TEST(DynamicMessage, AgreesOnTheDepthOfMessagesAndGroups) {
  const DynamicJudge judge(Proto3("message A { A a = 1; }"));
  for (const int groups : {0, 1, 50, 100, 101}) {
    std::string payload = Repeated("\x13", groups) + Repeated("\x14", groups);
    for (int depth = groups; depth <= 102; ++depth) {
      EXPECT_EQ(judge.Parse(payload) != nullptr, depth <= 100);
      EXPECT_EQ(judge.schema().Validate(payload, {}).has_value(), depth <= 100);
      std::string outer;
      AppendLengthDelimited(1, payload, outer);
      payload = outer;
    }
  }
}

}  // namespace
}  // namespace weir::schema::protobuf
