// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "common/base/strings.h"
#include "common/schema/avro/avro_fixture.h"

namespace weir::schema::avro {
namespace {

struct JsonCase {
  std::string schema;
  std::string json;
  std::string expected;
};

// The payload in hexadecimal, or the problem.
std::string Encoding(const std::string& schema, const std::string& json) {
  const Checked<Encoded> encoded = Parsed(schema)->Encode(Json(json), "");
  return encoded ? LowerHex(encoded->payload) : Words(encoded.error());
}

void ExpectEncodings(const std::vector<JsonCase>& cases) {
  for (const auto& [schema, json, expected] : cases) {
    EXPECT_EQ(Encoding(schema, json), expected) << json << " as " << schema;
  }
}

const std::string kPets =
    "[" + Record("a.Cat", "{'name':'age','type':'int'},{'name':'lives','type':'int','default':9}") +
    "," + Record("a.Dog", "{'name':'age','type':'int'}") + "]";

TEST(AvroEncoder, ChoosesTheBranchThatLosesNothing) {
  ExpectEncodings({
      {"['null','string']", "'a'", "020261"},
      {"['int','long']", "2147483648", "028080808010"},
      {"['double','long']", "1", "0202"},
      {"['long','double']", "1.0", "02000000000000f03f"},
      {"['float','double']", "0.5", "000000003f"},
      {"['float','double']", "0.10000000001000", "025a98a4999999b93f"},
      {"['double'," + Decimal(4, 2) + "]", "1.50", "02040096"},
      {"[{'type':'enum','name':'E','symbols':['A']},'string']", "'B'", "020242"},
      {"['bytes','string']", "'€'", "0206e282ac"},
      {kPets, "{'age':1}", "0202"},
      {kPets, "{'lives':2,'age':1}", "000204"},
  });
}

TEST(AvroEncoder, AcceptsAvrosJsonEncoding) {
  ExpectEncodings({
      {"['int','long']", "{'long':1}", "0202"},
      {kPets, "{'a.Cat':{'age':1}}", "000212"},
      {kPets, "{'Cat':{'age':1}}", "000212"},
      {"['null'," + MapOf("'int'") + "]", "{'map':{'a':1}}", "020202610200"},
      {"['int'," + MapOf("'int'") + "]", "{'int':1}", "020206696e740200"},
      {Decimal(4, 2), "'\\u0004\\u00d2'", "04d2"},
  });
}

TEST(AvroEncoder, AcceptsOtherSpellingsOfANumber) {
  ExpectEncodings({
      {"'int'", "1.0e2", "c801"},
      {"'long'", "-0e999999999999999", "00"},
      {"'float'", "1", "0000803f"},
      {Decimal(4, 2), "1", "64"},
      {Decimal(4, 2), "-1234.000e-2", "fb2e"},
  });
}

TEST(AvroEncoder, FillsInDefaults) {
  const auto field = [](const std::string& type, const std::string& value) {
    return Record("R", "{'name':'f','type':" + type + ",'default':" + value + "}");
  };
  const std::string inner = Record("I", "{'name':'x','type':'int','default':2}");
  ExpectEncodings({
      {field("['null','int']", "null"), "{}", "00"},
      {field("['null','double','int']", "1"), "{}", "02000000000000f03f"},
      {field("'float'", "'NaN'"), "{}", "0000c07f"},
      {field(Decimal(4, 2), "'1'"), "{}", "0231"},
      {field(inner, "{'ignored':1}"), "{}", "04"},
      {field("{'type':'enum','name':'E','symbols':['A']}", "'B'"), "{}",
       "R.f: the field's default is not valid: enum E has no symbol 'B'; give the field a value"},
  });
}

TEST(AvroEncoder, SaysWhereAndWhyAValueDoesNotFit) {
  const std::string item = Record("Item", "{'name':'price','aliases':['cost'],'type':'int'}");
  const std::string order =
      Record("Order", "{'name':'items','type':['null'," + ArrayOf(item) + "]}");
  ExpectEncodings({
      {order, "{'items':[{'price':1},{'prize':1}]}",
       "Order.items[1]: record Item has no field 'prize'; did you mean 'price'?"},
      {item, "{'cost':1}", "Item: record Item has no field 'cost'; it is now 'price'"},
      {item, "{'weight':1}", "Item: record Item has no field 'weight'; use one of price"},
      {item, "{}", "Item: the field 'price' is missing, and has no default; add it"},
      {item, "{'price':1,'price':2}", "Item: the field 'price' appears twice; remove one"},
      {order, "{'items':7}",
       "Order.items: the number 7 is not a value of the type [null, array]; write a value of one "
       "of these types"},
      {kPets, "{'age':1,'lives':1.5}",
       "lives: the number 1.5 is not a value of the type int; write a whole number"},
      {MapOf("'int'"), "{'k':2147483648}",
       "['k']: the number 2147483648 is beyond the range of the type int; write a number from "
       "-2147483648 to 2147483647"},
      {"'float'", "1e39",
       "the number 1e39 is beyond the range of the type float; write 0, or a magnitude from 1e-45 "
       "to 3.4e38"},
      {"'bytes'", "'€'",
       "the string '€' is not a value of the type bytes; write a string with one character from "
       "U+0000 to U+00FF for each byte"},
      {"{'type':'fixed','name':'F','size':2}", "'a'",
       "F: the string 'a' does not have the size of fixed F; write 2 characters, one for each "
       "byte"},
      {Decimal(4, 2), "1.234",
       "the number 1.234 does not fit the decimal's scale; write at most 2 digits after the point"},
      {Decimal(4, 2), "100",
       "the number 100 does not fit the decimal's precision; write a number with at most 2 digits "
       "before the point"},
      {Decimal(30, 2), "'12.50'",
       "the string '12.50' would be read as the bytes of a decimal; write the number without "
       "quotes"},
      {"'int'", "1 2",
       "line 1, column 3: this is not valid JSON; check the commas, brackets and double quotes"},
  });
}

// Each level fails as an A only after all levels below it have been written.
TEST(AvroEncoder, DoesNotSearchNestedUnionsAgain) {
  const std::string b =
      Record("B", "{'name':'n','type':['null','A','B']},{'name':'x','type':'long'}");
  const std::string a =
      Record("A", "{'name':'n','type':['null','A'," + b + "]},{'name':'x','type':'int'}");
  const SchemaPtr schema = Parsed("[" + a + ",'B']");
  const std::string json = Json(Repeated("{'n':", 40) + "null" + Repeated(",'x':5000000000}", 40));
  const Checked<Encoded> encoded = schema->Encode(json, "");
  ASSERT_EQ(ProblemOf(encoded), "no problem");
  EXPECT_EQ(schema->Decode(encoded->payload, {}, JsonStyle::kUntagged).value(), json);
}

TEST(AvroEncoder, BoundsDepthStepsAndSize) {
  const auto list = [](int depth) {
    return Repeated("{'next':", depth) + "null" + Repeated("}", depth);
  };
  EXPECT_EQ(Encoding(kLinkedList, list(100)), Repeated("02", 99) + "00");
  EXPECT_EQ(Encoding(kLinkedList, list(101)),
            "over limit: values may be nested at most 100 levels deep");
  EXPECT_TRUE(Encoding(Doubling(60, ",'default':{}"), "{}")
                  .starts_with("over limit: encoding this JSON may take at most"));
  EXPECT_EQ(Encoding("{'type':'fixed','name':'F','size':2000000000,'logicalType':'decimal',"
                     "'precision':1}",
                     "1"),
            "over limit: a payload may have at most 16777216 bytes");
  EXPECT_TRUE(Encoding(ArrayOf("'int'"), "[" + Repeated("0,", 250'000) + "0]")
                  .ends_with("JSON may have at most 250000 values"));
}

}  // namespace
}  // namespace weir::schema::avro
