// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/schema/protobuf/schemas_fixture.h"

namespace weir::schema {
namespace {

using std::string_literals::operator""s;
using testing::HasSubstr;
using testing::StartsWith;

const Schema& Orders() {
  static const SchemaPtr kSchema = MustParse(kProto3Schema);
  return *kSchema;
}

const Schema& Records() {
  static const SchemaPtr kSchema = MustParse(kProto2Schema);
  return *kSchema;
}

const Schema& Events() {
  static const SchemaPtr kSchema = MustParse(kWellKnownSchema);
  return *kSchema;
}

std::string JsonOf(const Schema& schema, std::string_view payload) {
  const Checked<std::string> json = schema.Decode(payload, {});
  return json ? *json : json.error().ToString();
}

std::string RoundTrip(const Schema& schema, std::string_view json) {
  const Checked<Encoded> encoded = schema.Encode(json, "");
  return encoded ? JsonOf(schema, encoded->payload) : encoded.error().ToString();
}

TEST(ProtobufPayload, NamesTheFieldThatIsWrong) {
  EXPECT_THAT(ErrorOf(Orders().Validate("\x92\x01\x00\x08\x01\x92\x01\x03\x0A\x01\xFF"s, {})),
              StartsWith("Order.items[1].sku: the string is not valid UTF-8 (at byte 10)"));
  EXPECT_THAT(ErrorOf(Orders().Validate("\x8A\x01\x02\x10\x80", {})),
              StartsWith("Order.parent.i64: the varint is cut off"));
  EXPECT_THAT(ErrorOf(Orders().Validate("\xAA\x01\x03xyz", {})),
              StartsWith("Order.codes: the packed numbers"));
  EXPECT_THAT(ErrorOf(Orders().Validate("\xC2\x02\x05x", {})), StartsWith("Order.#40: the length"));
  EXPECT_THAT(ErrorOf(Records().Validate("\x08\x01\x22\x02\x08\x01", {})),
              StartsWith("Record.pairs[0].b: the required field is missing"));
  EXPECT_THAT(ErrorOf(Orders().Validate("", std::vector{0, 9})), HasSubstr("indexes [0, 9]"));
}

TEST(ProtobufPayload, RequiredFieldsCountAfterMerging) {
  EXPECT_EQ(JsonOf(Records(), "\x1A\x02\x08\x01\x08\x07\x1A\x02\x10\x02"),
            R"({"id":7,"pair":{"a":1,"b":2},"pairs":[],"row":[],"colors":[],"sizes":{}})");
  std::string fields;
  std::string json;
  for (int i = 1; i <= 70; ++i) {
    fields += "required bool f" + std::to_string(i) + " = " + std::to_string(i) + ";";
    json += (i == 1 ? "{\"f" : ",\"f") + std::to_string(i) + "\":true";
  }
  const SchemaPtr wide = MustParse("message A {" + fields + "}");
  const std::string payload = wide->Encode(json + "}", "").value().payload;
  EXPECT_TRUE(wide->Validate(payload, {}));
  EXPECT_THAT(ErrorOf(wide->Validate(payload.substr(0, payload.size() - 3), {})),
              StartsWith("A.f70: "));
}

TEST(ProtobufPayload, NestsOneHundredLevelsDeep) {
  const SchemaPtr schema = MustParse(Proto3("message A { repeated A a = 1; }"));
  const auto nested = [](int depth) {
    return Repeated(R"({"a":[)", depth) + R"({"a":[]})" + Repeated("]}", depth);
  };
  EXPECT_EQ(RoundTrip(*schema, nested(100)), nested(100));
  EXPECT_TRUE(schema->Encode(nested(101), "").error().is_over_limit);
  const Problem problem = schema->Validate(std::string(100'000, '\x13'), {}).error();
  EXPECT_TRUE(problem.is_over_limit);
  EXPECT_THAT(problem.reason, HasSubstr("100 levels"));
  EXPECT_LT(problem.path.size(), 250U);
}

TEST(ProtobufPayload, DecodesDefaultsButNotAbsentFields) {
  EXPECT_EQ(JsonOf(Orders(), {}),
            R"({"i32":0,"i64":0,"u32":0,"u64":0,"s32":0,"s64":0,"f32":0,"f64":0,"sf32":0,"sf64":0,)"
            R"("ratio":0,"total":0,"is_paid":false,"note":"","blob":"","state":"NEW","items":[],)"
            R"("counts":[],"prices":[],"codes":[],"tags":[],"by_name":{},"by_number":{},)"
            R"("by_flag":{}})");
}

TEST(ProtobufPayload, KeepsEveryValueThroughJson) {
  for (const std::string member : {R"("i32":-2147483648)",
                                   R"("i64":-9223372036854775808)",
                                   R"("u64":18446744073709551615)",
                                   R"("s64":9007199254740993)",
                                   R"("ratio":0.1)",
                                   R"("ratio":3.4028235e+38)",
                                   R"("ratio":"NaN")",
                                   R"("total":100000)",
                                   R"("total":-0)",
                                   R"("total":5e-324)",
                                   R"("total":"-Infinity")",
                                   R"("note":"\"é\n\u0001")",
                                   R"("blob":"/+8=")",
                                   R"("state":"LOST")",
                                   R"("state":7)",
                                   R"("counts":[-1,0,1])",
                                   R"("by_number":{"-5":"x"})",
                                   R"("by_flag":{"false":"NEW"})",
                                   R"("cash":0)",
                                   R"("rank":0)"}) {
    EXPECT_THAT(RoundTrip(Orders(), "{" + member + "}"), HasSubstr(member));
  }
  const std::string record = R"({"id":1,"pairs":[],"part":{"color":"RED"},"row":[{"cell":1.5},{}],)"
                             R"("colors":["BLUE"],"sizes":{},"[old.more]":{"a":1,"b":2}})";
  EXPECT_EQ(RoundTrip(Records(), record), record);
}

TEST(ProtobufPayload, EncodesStandardJsonAsASerializerWould) {
  const std::string json = R"({"counts":[1,"-1"],"isPaid":true,"i64":"1e2","i32":0,"note":null,
                               "blob":"_w","state":1})";
  EXPECT_EQ(Orders().Encode(json, "").value().payload,
            "\x10\x64\x68\x01\x7A\x01\xFF\x80\x01\x01\x9A\x01\x02\x02\x01");
}

TEST(ProtobufPayload, EncodesTheNamedMessage) {
  EXPECT_THAT(Orders().Encode("{}", "shop.Order").value().indexes, testing::IsEmpty());
  for (const std::string name : {"Order.Item", "shop.Order.Item", ".shop.Order.Item"}) {
    EXPECT_THAT(Orders().Encode("{}", name).value().indexes, testing::ElementsAre(0, 3));
  }
  EXPECT_THAT(ErrorOf(Events().Encode("{}", "google.protobuf.Any")), HasSubstr("known.Event"));
  EXPECT_THAT(ErrorOf(MustParse("enum E { A = 1; }")->Encode("{}", "")), HasSubstr("no message"));
}

TEST(ProtobufPayload, SaysWhatIsWrongInJson) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"{\n \"a\" 1}", "line 2, column 6: this is not valid JSON"},
      {"[]", "Order: expected an object, but found an array"},
      {R"({"totl":1})", R"(Order: shop.Order has no field "totl"; did you mean "total"?)"},
      {R"({"items":[{},{"unitPrice":1.5}]})",
       "Order.items[1].unit_price: expected a number that fits int32, but found 1.5"},
      {R"({"i32":2147483648})", "Order.i32: expected a number"},
      {R"({"u64":-1})", "Order.u64: expected a number"},
      {R"({"ratio":1e39})", "Order.ratio: expected a number"},
      {R"({"is_paid":"true"})", "Order.is_paid: expected true or false"},
      {R"({"note":"\ud800"})", "Order.note: expected a Unicode string"},
      {R"({"state":"OLD"})", "Order.state: expected a value of the enum shop.Order.State"},
      {R"({"by_number":{"x":""}})", "Order.by_number[x]: expected a key"},
      {R"({"tags":[null]})", "Order.tags[0]: expected a Unicode string, but found null"},
      {R"({"is_paid":true,"isPaid":true})", "Order.is_paid: the field is given twice"},
      {R"({"card":"","cash":1})", "Order.cash: it is in one oneof with card"},
  };
  for (const auto& [json, error] : cases) EXPECT_THAT(RoundTrip(Orders(), json), StartsWith(error));
  EXPECT_THAT(RoundTrip(Records(), "{}"), StartsWith("Record.id: the required field is missing"));
  EXPECT_THAT(RoundTrip(Records(), R"({"id":1,"color":3})"), StartsWith("Record.color: "));
}

TEST(ProtobufPayload, WellKnownTypesHaveTheirOwnForm) {
  for (const std::string json : {
           R"({"at":"0001-01-01T00:00:00Z","took":"-0.000000001s","mask":"a.displayName,b"})",
           R"({"at":"1969-12-31T23:59:59.500Z","took":"315576000000s","mask":""})",
           R"({"labels":{"a":[1.5,null,"x",true,{}],"b":{"c":[]}},"value":null})",
           R"({"count":0,"raw":"AA=="})",
           R"({"detail":{}})",
           R"({"detail":{"@type":"type.googleapis.com/known.Cause","code":0}})",
           R"({"detail":{"@type":"t/google.protobuf.Duration","value":"1s"}})",
       }) {
    EXPECT_EQ(RoundTrip(Events(), json), json);
  }
  EXPECT_EQ(Events().Encode(R"({"at":"1970-01-01T01:00:01.000000002+01:00"})", "").value().payload,
            "\x0A\x04\x08\x01\x10\x02");
  EXPECT_EQ(RoundTrip(Events(), R"({"detail":{"code":1,"@type":"t/known.Cause"}})"),
            R"({"detail":{"@type":"t/known.Cause","code":1}})");
  EXPECT_EQ(RoundTrip(Events(), R"({"at":"2024-05-01 15:45:00.25+0200"})"),
            R"({"at":"2024-05-01T13:45:00.250Z"})");
  EXPECT_THAT(RoundTrip(Events(), R"({"at":"2023-02-29T00:00:00Z"})"), HasSubstr("a time such as"));
  EXPECT_THAT(RoundTrip(Events(), R"({"detail":{"@type":"t/X"}})"), HasSubstr("names no message"));
}

TEST(ProtobufPayload, DecodesWhatStandardJsonCannotSay) {
  for (const std::string json : {
           R"({"at":{"seconds":0,"nanos":-1},"took":{"seconds":1,"nanos":-1}})",
           R"({"mask":{"paths":["Upper"]}})",
           R"({"detail":{"@type":"t/other.Unknown","@value":"CAE="}})",
           R"({"detail":{"@type":"t/known.Cause","@value":"/w=="}})",
       }) {
    EXPECT_EQ(RoundTrip(Events(), json), json);
  }
  EXPECT_THAT(JsonOf(Records(), "\x08\x01\x12\x02x\xFF"), HasSubstr(R"("name":{"@value":"eP8="})"));
}

TEST(ProtobufPayload, BoundsTheJsonOfManyEmptyMessages) {
  const SchemaPtr schema =
      MustParse(Proto3("message A { repeated A a = 1; bool " + Repeated("b", 500) + " = 2; }"));
  const std::string payload = Repeated("\x0A\x00"s, 40'000);
  EXPECT_TRUE(schema->Validate(payload, {}));
  EXPECT_TRUE(schema->Decode(payload, {}).error().is_over_limit);
}

}  // namespace
}  // namespace weir::schema
