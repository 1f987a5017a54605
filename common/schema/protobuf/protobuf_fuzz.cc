// SPDX-License-Identifier: Apache-2.0
// The first byte says what the rest is: source text, a descriptor, or a payload or JSON for one of
// the seed schemas.
#include <glog/logging.h>

#include <array>

#include "common/base/strings.h"
#include "common/schema/protobuf/payload/legible.h"
#include "common/schema/protobuf/schemas_fixture.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

using schema::MustParse;
using schema::SchemaPtr;

enum Kind : uint8_t { kSource, kDescriptor, kPayload, kJson, kKinds };

constexpr std::array kSeedSchemas = {schema::kProto3Schema, schema::kProto2Schema,
                                     schema::kWellKnownSchema};
constexpr std::array kSeedRecords = {
    R"({"i32":-1,"u64":"7","s64":-9,"f32":1,"ratio":0.1,"total":"NaN","note":"é\n","blob":"AQ==",
        "state":"SENT","parent":{"items":[{"sku":"a"}]},"counts":[1,-1],"prices":[1e300],
        "by_name":{"k":{}},"by_flag":{"true":1},"voucher":{"unitPrice":2},"rank":0})",
    R"({"id":1,"name":"x","pairs":[{"a":1,"b":2}],"part":{"color":"RED","inner":{"id":2}},
        "row":[{"cell":2}],"colors":[1,2],"paint":2,"sizes":{"a":1},"[old.marks]":[5]})",
    R"({"at":"2024-02-29T12:00:00.5+01:00","took":"-1.5s","mask":"a.bC,d","count":1,"RAW":"AA",
        "labels":{"a":[1,null,"x",true,{}]},"value":[],
        "detail":{"@type":"t/known.Event",
                  "detail":{"@type":"t/google.protobuf.Value","value":1}}})",
};
constexpr std::string_view kOptionsSchema = R"(import "google/protobuf/descriptor.proto";
  message O { optional float f = 1; repeated O o = 2; optional group G = 3 { optional E e = 1; }
              map<int32, bytes> m = 4; extensions 9 to 10; }
  enum E { A = 1 [deprecated = true]; reserved -2 to -1; }
  extend O { optional sint64 x = 9; }
  extend google.protobuf.FileOptions { optional O o = 5000; repeated double d = 5001; }
  option (o) = { f: 1e9 o < G { e: A } [x]: -1 > m { key: 1 value: "\0" } };
  option (d) = 1; option (d) = -0.5;)";

template <class T>
bool IsAccepted(const schema::Checked<T>& checked) {
  CHECK(checked || IsUtf8(checked.error().ToString()));
  return checked.has_value();
}

void FeedPayload(const schema::Schema& type, std::string_view payload) {
  const auto json = type.Decode(payload, {});
  if (!json && json.error().is_over_limit) return;
  CHECK_EQ(IsAccepted(json), type.Validate(payload, {}).has_value());
  if (!json) return;
  CHECK(IsUtf8(*json));
  const auto encoded = type.Encode(*json, "");
  // The default value of a map's entry may be one level too deep.
  if (!encoded && encoded.error().is_over_limit) return;
  CHECK(encoded.has_value()) << encoded.error().ToString() << "\n" << *json;
  CHECK_EQ(type.Decode(encoded->payload, {}).value(), *json);
}

void FeedJson(const schema::Schema& type, std::string_view json) {
  const auto encoded = type.Encode(json, "");
  if (!IsAccepted(encoded)) return;
  CHECK(type.Validate(encoded->payload, {}).has_value());
  FeedPayload(type, encoded->payload);
}

void FeedSchema(const schema::Schema& other, std::string_view text) {
  const auto parsed = schema::ParseProtobuf(text, {});
  if (!IsAccepted(parsed)) return;
  const schema::Schema& first = **parsed;
  CHECK_EQ(MustParse(first.Text())->Text(), first.Text());
  // Its descriptor lacks the options that could not be resolved.
  if (!first.CheckAsNew()) return FeedPayload(first, "");
  for (const std::string& form : {first.NormalizedText(), first.SerializedText()}) {
    const SchemaPtr again = MustParse(form);
    CHECK_EQ(again->NormalizedText(), first.NormalizedText());
    CHECK(again->Incompatibilities(first, {}).empty());
  }
  CHECK_EQ(first.Incompatibilities(other, {}).size(),
           first.Incompatibilities(other, {.is_forward = true}).size());
  FeedPayload(first, "");
}

std::string Seed(Kind kind, size_t schema_index, std::string_view bytes) {
  return static_cast<char>(schema_index * kKinds + kind) + std::string(bytes);
}

std::string DescriptorBytes(std::string_view text) {
  return DecodeBase64(MustParse(text)->SerializedText()).value();
}

}  // namespace

Target MakeTarget() {
  std::vector<SchemaPtr> schemas;
  std::vector<std::string> seeds = {Seed(kSource, 0, kOptionsSchema),
                                    Seed(kDescriptor, 0, DescriptorBytes(kOptionsSchema))};
  for (size_t i = 0; i < kSeedSchemas.size(); ++i) {
    schemas.push_back(MustParse(kSeedSchemas[i]));
    seeds.push_back(Seed(kSource, i, kSeedSchemas[i]));
    seeds.push_back(Seed(kDescriptor, i, DescriptorBytes(kSeedSchemas[i])));
    seeds.push_back(Seed(kPayload, i, schemas[i]->Encode(kSeedRecords[i], "").value().payload));
    seeds.push_back(Seed(kJson, i, kSeedRecords[i]));
  }
  const auto feed = [schemas](std::string_view input) {
    if (input.empty()) return;
    const auto choice = static_cast<uint8_t>(input[0]);
    const schema::Schema& type = *schemas[choice / kKinds % schemas.size()];
    input.remove_prefix(1);
    if (choice % kKinds == kSource) FeedSchema(type, input);
    if (choice % kKinds == kDescriptor) FeedSchema(type, EncodeBase64(input));
    if (choice % kKinds == kPayload) FeedPayload(type, input);
    if (choice % kKinds == kJson) FeedJson(type, input);
  };
  return {.seeds = seeds, .feed = feed, .bytes_per_byte_max = 1024, .inputs = 10'000};
}

}  // namespace weir::fuzz
