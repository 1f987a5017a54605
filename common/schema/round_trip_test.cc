// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <numeric>
#include <random>
#include <string>
#include <vector>

#include "common/codec/varint.h"
#include "common/schema/framing.h"
#include "common/schema/parse.h"

namespace weir::schema {
namespace {

std::string WithQuotes(std::string text) {
  std::ranges::replace(text, '\'', '"');
  return text;
}

std::string Long(int64_t value) {
  std::string bytes;
  codec::AppendVarlong(value, &bytes);
  return bytes;
}

std::string Text(const std::string& text) { return Long(std::ssize(text)) + text; }

// The payloads are written here and not by the encoder, which could avoid what it cannot express.
struct Sample {
  std::string type;
  std::vector<std::string> payloads;
};

class RoundTrip : public testing::Test {
 protected:
  static void Check(const SchemaPtr& schema, const Encoded& record) {
    for (const JsonStyle style : {JsonStyle::kExact, JsonStyle::kIsoTimes}) {
      const auto json = schema->Decode(record.payload, record.indexes, style);
      ASSERT_TRUE(json) << json.error().ToString();
      const auto again = schema->Encode(*json, "");
      ASSERT_TRUE(again) << *json << ": " << again.error().ToString();
      ASSERT_EQ(Framed(1, schema->format(), *again), Framed(1, schema->format(), record))
          << *json << " of " << schema->Text();
    }
  }

  std::string OneOf(const std::vector<std::string>& all) { return all[random_() % all.size()]; }
  std::string Named(const std::string& kind) {
    return "{'type':'" + kind + "','name':'n" + std::to_string(names_++) + "',";
  }

  // Their values are chosen to look alike in JSON.
  std::vector<Sample> Scalars() {
    const std::vector texts = {Text("NaN"), Text("A"), Text("1970-01-02"), Text("1")};
    const auto timed = [&](const std::string& type, const std::vector<std::string>& logical) {
      return "{'type':'" + type + "','logicalType':'" + OneOf(logical) + "'}";
    };
    return {{"'null'", {""}},
            {"'string'", texts},
            {"'bytes'", texts},
            {timed("int", {"none", "date", "time-millis"}), {Long(1), Long(-1), Long(INT32_MAX)}},
            {timed("long", {"none", "time-micros", "timestamp-millis", "local-timestamp-nanos"}),
             {Long(1), Long(-1), Long(INT64_MIN)}},
            {"'float'", {{"\0\0\x80\x3f", 4}, {"\0\0\xc0\x7f", 4}}},
            {"'double'", {{"\0\0\0\0\0\0\xf0\x3f", 8}, {"\0\0\0\0\0\0\xf8\x7f", 8}}},
            {Named("enum") + "'symbols':['A','NaN']}", {Long(0), Long(1)}},
            {Named("fixed") + "'size':1}", {"A"}},
            {Named("fixed") + "'size':1,'logicalType':'decimal','precision':2,'scale':" +
                 OneOf({"0", "1"}) + "}",
             {"\x01", "\x0a"}}};
  }

  Sample Container(int kind, int depth) {
    Sample inner = Union(depth - 1);
    const std::string name = OneOf({"long", "double", "string", "map", "x"});
    if (kind > 1)
      return {Named("record") + "'fields':[{'name':'" + name + "','type':" + inner.type + "}]}",
              inner.payloads};
    for (std::string& each : inner.payloads)
      each = Long(1) + (kind == 0 ? Text(name == "x" ? "@type" : name) : "") + each + Long(0);
    return {(kind == 0 ? "{'type':'map','values':" : "{'type':'array','items':") + inner.type + "}",
            inner.payloads};
  }

  Sample Union(int depth) {
    std::vector<Sample> branches = Scalars();
    for (int kind = 0; kind < 4 && depth > 0; ++kind) branches.push_back(Container(kind, depth));
    std::ranges::shuffle(branches, random_);
    branches.resize(1 + (random_() % 5));
    Sample all;
    for (int i = 0; i < std::ssize(branches); ++i) {
      all.type += (i == 0 ? "[" : ",") + branches[i].type;
      for (const std::string& each : branches[i].payloads) all.payloads.push_back(Long(i) + each);
    }
    all.type += "]";
    return all;
  }

  std::string Message(int depth) {
    const std::string inner = depth > 0 ? Message(depth - 1) : "";
    return OneOf({"", "\x08\x07"}) + OneOf({"", "\x12\x01z", "\x12\x01\xff"}) +
           OneOf({"", "\x1a" + std::string(1, static_cast<char>(inner.size())) + inner}) +
           OneOf({"", "\x78\x01"});
  }

  std::string Document(int depth) {
    if (depth == 0)
      return OneOf({"1.10", "1e400", "-0", "99999999999999999999", "null", R"("\ud800 \/é")"});
    const std::string a = Document(depth - 1);
    const std::string b = Document(depth - 1);
    return OneOf(
        {a, "[" + a + "," + b + "]", "{\"b\":" + a + OneOf({",\"a\":", ",\"b\":"}) + b + "}"});
  }

  std::mt19937 random_{61};
  int names_ = 0;
};

TEST_F(RoundTrip, AvroKeepsEveryBranch) {
  for (int i = 0; i < 2000 && !HasFailure(); ++i) {
    const Sample sample = Union(2);
    const SchemaPtr schema = Parse(Format::kAvro, WithQuotes(sample.type), {}).value();
    for (const std::string& payload : sample.payloads) Check(schema, {payload});
  }
}

TEST_F(RoundTrip, ProtobufKeepsTheMessageAndItsUndeclaredFields) {
  const std::string fields = "{ optional int32 id = 1; optional string s = 2; optional A a = 3; ";
  const SchemaPtr schema =
      Parse(Format::kProtobuf,
            "message A " + fields + "} message B " + fields + "message C " + fields + "}}", {})
          .value();
  for (int i = 0; i < 300 && !HasFailure(); ++i) {
    for (const auto& indexes : {std::vector{0}, {1}, {1, 0}}) Check(schema, {Message(3), indexes});
  }
}

TEST_F(RoundTrip, JsonKeepsEveryToken) {
  const SchemaPtr schema = Parse(Format::kJson, "{}", {}).value();
  for (int i = 0; i < 300 && !HasFailure(); ++i) Check(schema, {Document(3)});
}

TEST_F(RoundTrip, TagsOnlyAmbiguousUnionsAndNoneForStoredRoutes) {
  const auto shown = [](const char* type, JsonStyle style) {
    return Parse(Format::kAvro, WithQuotes(type), {})
        .value()
        ->Decode("\x02\x01", {}, style)
        .value();
  };
  EXPECT_EQ(shown("['null','long','string']", JsonStyle::kExact), "-1");
  EXPECT_EQ(shown("['int','long']", JsonStyle::kExact), R"({"long":-1})");
  EXPECT_EQ(shown("['int','long']", JsonStyle::kUntagged), "-1");
  EXPECT_EQ(
      shown("['null',{'type':'long','logicalType':'timestamp-millis'}]", JsonStyle::kIsoTimes),
      R"("1969-12-31T23:59:59.999Z")");
}

}  // namespace
}  // namespace weir::schema
