// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "common/base/strings.h"
#include "common/schema/avro/avro_fixture.h"

namespace weir::schema::avro {
namespace {

struct PayloadCase {
  std::string schema;
  std::string hex;
  std::string expected;
};

const std::string kFixedDecimal =
    "{'type':'fixed','name':'F','size':16,'logicalType':'decimal','precision':38,'scale':3}";

// The payloads are as an encoder writes them, so encoding their JSON gives them back.
TEST(AvroDecoder, GivesPlainJsonThatEncodesToTheSameBytes) {
  const std::vector<PayloadCase> cases = {
      {"'null'", "", "null"},
      {"'boolean'", "01", "true"},
      {"'int'", "ffffffff0f", "-2147483648"},
      {"'long'", "feffffffffffffffff01", "9223372036854775807"},
      {"'long'", "ffffffffffffffffff01", "-9223372036854775808"},
      {"'float'", "cdcccc3d", "0.1"},
      {"'float'", "ffff7f7f", "3.4028235e+38"},
      {"'float'", "000080ff", "'-Infinity'"},
      {"'double'", "0000000000005940", "100.0"},
      {"'double'", "0000000000000080", "-0.0"},
      {"'double'", "0100000000000000", "5e-324"},
      {"'double'", "000000000000f87f", "'NaN'"},
      {"'string'", "1222015c0ac3a9e282ac", "'\\'\\u0001\\\\\\né€'"},
      {"'string'", "223031323334353637383922313233343536", "'0123456789\\'123456'"},
      {"['null','bytes']", "02060061ff", "'\\u0000aÿ'"},
      {"{'type':'fixed','name':'F','size':2}", "6162", "'ab'"},
      {"{'type':'enum','name':'E','symbols':['A','B']}", "02", "'B'"},
      {"{'type':'int','logicalType':'date'}", "c801", "100"},
      {ArrayOf("'long'"), "04063600", "[3,27]"},
      {MapOf("'int'"), "0402610202610400", "{'a':1,'a':2}"},
      {kLinkedList, "0200", "{'next':{'next':null}}"},
      {"[" + Decimal(4, 2) + "]", "0004270f", "99.99"},
      {"[" + Decimal(4, 4) + "]", "000280", "-0.0128"},
      {"[" + Decimal(4, 0) + "]", "00040080", "128"},
      {kFixedDecimal, std::string(32, 'f'), "-0.001"},
      {kFixedDecimal, "4b3b4ca85a86c47a098a223fffffffff", std::string(35, '9') + ".999"},
      {"[" + Decimal(2, 3) + "]", "000261", "'a'"},
  };
  for (const auto& [text, hex, json] : cases) {
    SCOPED_TRACE(text + " " + hex);
    const SchemaPtr schema = Parsed(text);
    EXPECT_EQ(ProblemOf(schema->Validate(*FromHex(hex), {})), "no problem");
    EXPECT_EQ(schema->Decode(*FromHex(hex), {}).value_or("fails"), Json(json));
    EXPECT_EQ(LowerHex(schema->Encode(Json(json), "").value_or(Encoded{"fails"}).payload), hex);
  }
}

TEST(AvroDecoder, ReadsTopLevelBytesWithoutALength) {
  EXPECT_EQ(Parsed("'bytes'")->Decode("abc", {}).value(), Json("'abc'"));
  EXPECT_EQ(Parsed(Decimal(4, 2))->Decode("\x04\xd2", {}).value(), "12.34");
  const std::string bytes(200, 'a');
  EXPECT_EQ(Parsed("'bytes'")->Encode('"' + bytes + '"', "").value().payload, bytes);
}

TEST(AvroDecoder, ReadsWhatOtherWritersMayChoose) {
  const std::vector<PayloadCase> cases = {
      {ArrayOf("'int'"), "03040204020600", "[1,2,3]"},
      {"'int'", "828000", "1"},
      {Decimal(2, 1), "ffffffff", "-0.1"},
      {Decimal(2, 1), "", "0.0"},
  };
  for (const auto& [text, hex, json] : cases) {
    EXPECT_EQ(Parsed(text)->Decode(*FromHex(hex), {}).value_or("fails"), json);
  }
}

TEST(AvroDecoder, SaysWhereAndWhyAPayloadIsInvalid) {
  const std::string order =
      Record("Order", "{'name':'tags','type':" + MapOf(ArrayOf("['null','boolean']")) + "}");
  const std::vector<PayloadCase> cases = {
      {order, "02026b0400020700", "Order.tags['k'][1]: a boolean must be 0 or 1, but is 7"},
      {order, "02026b0204", "Order.tags['k'][0]: the union has no branch with the index 2"},
      {order, "02026b0201", "Order.tags['k'][0]: the union has no branch with the index -1"},
      {order, "0000", "Order: the payload has 1 byte after its end"},
      {"'int'", "8080808010", "an integer has more than 32 bits"},
      {"'long'", "80808080808080808002", "an integer has more than 64 bits"},
      {"'double'", "00000000000000", "the payload ends before this value is complete"},
      {"'string'", "0461", "the length 2 does not fit"},
      {"'string'", "01", "the length -1 does not fit"},
      {"'string'", "04c080", "the string is not UTF-8"},
      {"'string'", "06eda080", "the string is not UTF-8"},
      {"'string'", "08f4908080", "the string is not UTF-8"},
      {"{'type':'enum','name':'E','symbols':['A']}", "02", "E: the enum has no symbol"},
      {ArrayOf("'int'"), "01040200", "a block's items do not take the 2 bytes"},
      {ArrayOf("'int'"), "feffffffffffffffff0102", "[1]: the payload ends"},
      {Decimal(4, 2), "2710", "the decimal has more digits than its precision of 4"},
      {Decimal(4, 2), "d8f0", "the decimal has more digits than its precision of 4"},
      {Decimal(1'000, 0), Repeated("7f", 5'000), "the decimal has more digits"},
  };
  for (const auto& [text, hex, start] : cases) {
    const SchemaPtr schema = Parsed(text);
    const std::string problem = ProblemOf(schema->Validate(*FromHex(hex), {}));
    EXPECT_EQ(problem.substr(0, start.size()), start);
    EXPECT_EQ(ProblemOf(schema->Decode(*FromHex(hex), {})), problem);
  }
}

TEST(AvroDecoder, FindsABadByteAtEachPositionOfAString) {
  const SchemaPtr schema = Parsed("'string'");
  for (int size = 1; size <= 26; ++size) {
    for (int at = 0; at < size; ++at) {
      std::string payload = static_cast<char>(2 * size) + std::string(size, 'a');
      payload[1 + at] = '\xC3';
      EXPECT_FALSE(schema->Validate(payload, {})) << at << " of " << size;
    }
  }
}

TEST(AvroDecoder, BoundsDepth) {
  const SchemaPtr list = Parsed(kLinkedList);
  EXPECT_TRUE(list->Validate(std::string(99, '\2') + '\0', {}));
  EXPECT_EQ(ProblemOf(list->Validate(std::string(100, '\2') + '\0', {})),
            "over limit: List" + Repeated(".next", 8) + "(...)" + Repeated(".next", 8) +
                ": values may be nested at most 100 levels deep");
}

TEST(AvroDecoder, BoundsValuesThatTakeNoBytes) {
  EXPECT_EQ(ProblemOf(Parsed(ArrayOf("'null'"))->Validate(*FromHex("feffffffffffffffff0100"), {})),
            "over limit: a payload of this size may have at most 22200 values");
  EXPECT_TRUE(ProblemOf(Parsed(Doubling(60))->Validate("", {})).ends_with("at most 20000 values"));
}

TEST(AvroDecoder, BoundsItsJson) {
  const std::string payload(3 << 20, '\0');
  EXPECT_TRUE(Parsed("'bytes'")->Validate(payload, {}));
  EXPECT_EQ(ProblemOf(Parsed("'bytes'")->Decode(payload, {})),
            "over limit: a payload may take at most 16777216 bytes as JSON");
}

}  // namespace
}  // namespace weir::schema::avro
