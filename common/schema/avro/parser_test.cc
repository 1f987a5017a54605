// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

#include "common/schema/avro/avro_fixture.h"

namespace weir::schema::avro {
namespace {

using Pairs = std::vector<std::pair<std::string, std::string>>;

std::string Refusal(const std::string& text, const std::vector<Reference>& references = {}) {
  const Checked<SchemaPtr> schema = ParseAvro(Json(text), references);
  return schema ? ProblemOf((*schema)->CheckAsNew()) : ProblemOf(schema);
}

std::string WithDefault(const std::string& type, const std::string& value) {
  return Record("R", "{'name':'f','type':" + type + ",'default':" + value + "}");
}

TEST(AvroParser, PrintsAsAvroJavaDoes) {
  const Pairs cases = {
      {" {'type': 'string', 'doc': 'dropped'} ", "'string'"},
      {"/* a */ ['int', // b\n {'type':'string','url':'http://c'}]",
       "['int',{'type':'string','url':'http://c'}]"},
      {"{'x':[1e7,1.50,-0,0.0001,123456789012345678901234567890],'y':1,'type':'int','y':'\\u001f'}",
       "{'type':'int','x':[1.0E7,1.5,0,1.0E-4,123456789012345678901234567890],'y':'\\u001F'}"},
      {"{'aliases':['a.X','b.Y','X'],'p':1,'size':2,'doc':'d','name':'a.F','type':'fixed'}",
       "{'type':'fixed','name':'F','namespace':'a','doc':'d','size':2,'p':1,'aliases':['X','b.Y']"
       "}"},
      {"{'default':'B','symbols':['A','B'],'name':'E','type':'enum'}",
       "{'type':'enum','name':'E','symbols':['A','B'],'default':'B'}"},
      {"{'type':'error','name':'a.R','fields':[{'p':1,'aliases':['g'],'order':'IGNORE',"
       "'default':null,'doc':'d','type':['null',{'type':'a.R'}],'name':'f'}]}",
       "{'type':'error','name':'R','namespace':'a','fields':[{'name':'f','type':['null','R'],"
       "'doc':'d','default':null,'order':'ignore','aliases':['g'],'p':1}]}"},
      {Record("a.R",
              "{'name':'f','type':{'type':'fixed','name':'F','namespace':'','size':1}},"
              "{'name':'g','type':'F'}"),
       "{'type':'record','name':'R','namespace':'a','fields':[{'name':'f','type':{'type':'fixed',"
       "'name':'F','namespace':'','size':1}},{'name':'g','type':'F'}]}"},
      {WithDefault("'float'", "'15'"), WithDefault("'float'", "15.0")},
      {WithDefault("'double'", "'NaN'"), WithDefault("'double'", "'NaN'")},
      {Record("Größe", ""), Record("Größe", "")},
  };
  for (const auto& [text, printed] : cases) {
    EXPECT_EQ(Parsed(text)->Text(), Json(printed));
    EXPECT_EQ(Parsed(printed)->Text(), Json(printed));
  }
}

TEST(AvroParser, DefinesATypeWhereItIsFirstUsed) {
  const std::string fixed = "{'type':'fixed','name':'F','size':1}";
  const auto both = [](const std::string& a, const std::string& b) {
    return Record("R", "{'name':'a','type':" + a + "},{'name':'b','type':" + b + "}");
  };
  EXPECT_EQ(Parsed(both("'F'", fixed))->Text(), Json(both(fixed, "'F'")));
  EXPECT_EQ(Parsed(both(fixed, fixed))->Text(), Json(both(fixed, "'F'")));
  EXPECT_EQ(Refusal(both(fixed, "{'type':'fixed','name':'F','size':2}")),
            "F: the type 'F' is defined in two ways; rename one, or define it once and use its "
            "name elsewhere");
}

// Java prints this alias without its dot, which moves it into the namespace.
TEST(AvroParser, KeepsAnAliasOutOfTheNamespace) {
  const std::string text = "{'type':'fixed','name':'F','namespace':'a','size':1,'aliases':['.G']}";
  EXPECT_EQ(Parsed(text)->Text(), Json(text));
}

TEST(AvroParser, SaysWhereAndWhyASchemaIsInvalid) {
  const Pairs cases = {
      {"{'type':\n 'int',}", "line 2, column 8: this is not valid JSON"},
      {"'\\ud800'", "line 1, column 9: this string is not Unicode; save it as UTF-8"},
      {"{'type':'int','p':1e999}", "the number 1e999 is beyond the range of a double"},
      {"[null]", "null is not a type; write 'null' in quotes"},
      {"{'name':'R'}", "the object has no 'type'"},
      {"{'type':['int']}", "the 'type' of an object must be a string, not an array"},
      {"{'type':'map'}", "a map needs 'values'"},
      {"['int',{'type':'int','p':1}]", "the union has 'int' twice"},
      {"[['int']]", "a union cannot directly contain a union"},
      {"{'type':'record','name':'R'}", "R: a record needs 'fields'"},
      {Record("a-b.R", ""), "'a-b' is not a valid name"},
      {Record("1R", ""), "'1R' is not a valid name"},
      {Record("a€", ""), "'a€' is not a valid name"},
      {Record("int", ""), "'int' is the name of a primitive type"},
      {Record("R", "{'name':'f'}"), "R.f: the field needs a 'type'"},
      {Record("a.R", "{'name':'f','type':'strnig'}"),
       "R.f: the type 'a.strnig' is not defined; did you mean 'string'?"},
      {Record("R", "{'name':'f','type':'array','items':'int'}"),
       "R.f: the type 'array' is not defined; write it as an object of its own"},
      {Record("R", "{'name':'f','type':'int'},{'name':'f','type':'int'}"),
       "R: the field 'f' appears twice"},
      {Record("R", "{'name':'f','type':'int','order':'up'}"), "R.f: the order is the string 'up'"},
      {Record("R", "{'name':'f','type':'int','aliases':'g'}"), "R.f: 'aliases' must be an array"},
      {"{'type':'enum','name':'E','symbols':['A','A']}", "E: the symbol 'A' appears twice"},
      {"{'type':'enum','name':'E','symbols':['RED'],'default':'REd'}",
       "E: the default 'REd' is not a symbol of the enum; did you mean 'RED'?"},
      {"{'type':'fixed','name':'F','size':-1}", "F: a fixed needs a 'size'"},
      {WithDefault("'string'", "null"),
       "R.f: the default null is not a value of the type string; to allow null, make the type a "
       "union with 'null'"},
      {Record("a.R",
              "{'name':'f','type':{'type':'fixed','name':'a.F','size':1}},"
              "{'name':'g','type':{'type':'fixed','name':'.F','size':2}},"
              "{'name':'h','type':{'type':'fixed','name':'.F','size':2}}"),
       "a type without a namespace is hidden by another of the same name"},
  };
  for (const auto& [text, start] : cases) EXPECT_EQ(Refusal(text).substr(0, start.size()), start);
}

TEST(AvroParser, ChecksDefaultsAgainstTheirTypes) {
  const std::string point =
      Record("P", "{'name':'x','type':'int'},{'name':'y','type':'int','default':0}");
  const Pairs valid = {{"'int'", "-2147483648"},
                       {"'long'", "9223372036854775807"},
                       {"'float'", "1"},
                       {"['null','string']", "'second branch'"},
                       {ArrayOf("'int'"), "[1,2]"},
                       {point, "{'x':1,'other':2}"}};
  for (const auto& [type, value] : valid) {
    EXPECT_EQ(Refusal(WithDefault(type, value)), "no problem");
  }
  const Pairs invalid = {{"'int'", "2147483648"},      {"'long'", "1.0"},
                         {"'boolean'", "'true'"},      {"'double'", "'many'"},
                         {"['null','int']", "'a'"},    {ArrayOf("'int'"), "[1,'a']"},
                         {MapOf("'int'"), "{'a':[]}"}, {point, "{'y':1}"}};
  for (const auto& [type, value] : invalid) {
    EXPECT_TRUE(Refusal(WithDefault(type, value)).starts_with("R.f: the default")) << value;
  }
}

TEST(AvroParser, NormalizesSpellingsOfOneSchemaAlike) {
  const Pairs cases = {
      {"{'type':'record','name':'R','namespace':'a','aliases':['Y','X'],'fields':["
       "{'name':'f','type':['null','R'],'order':'ascending','doc':''}]}",
       "{'name':'a.R','aliases':['a.X','a.Y'],'type':'record','fields':["
       "{'name':'f','aliases':[],'type':[{'type':'null'},'a.R']}]}"},
      {"{'type':'int','a':1.0,'b':{'c':1e20,'d':'\\u00e9'}}",
       "{'b':{'d':'é','c':100000000000000000000},'a':1,'type':'int'}"},
      {"{'type':'bytes','precision':4,'logicalType':'decimal'}", Decimal(4, 0)},
      {WithDefault("['double','null']", "0.0"), WithDefault("['double','null']", "0")},
      {WithDefault(MapOf("'float'"), "{'a':1.0,'b':2}"),
       WithDefault(MapOf("'float'"), "{'b':2.0,'a':1}")},
  };
  for (const auto& [a, b] : cases) {
    const std::string normalized = Parsed(a)->NormalizedText();
    EXPECT_EQ(Parsed(b)->NormalizedText(), normalized);
    EXPECT_EQ(Parsed(normalized)->NormalizedText(), normalized);
  }
}

TEST(AvroParser, NormalizesDifferentMeaningsApart) {
  const Pairs cases = {
      {"['int','null']", "['null','int']"},
      {Record("a.R", ""), Record("b.R", "")},
      {Record("R", "{'name':'f','type':'int','doc':'d'}"),
       Record("R", "{'name':'f','type':'int'}")},
      {WithDefault("'long'", "9007199254740993"), WithDefault("'long'", "9007199254740992")},
      {WithDefault("['int','double']", "1"), WithDefault("['int','double']", "1.0")},
      {WithDefault("'double'", "0.0"), WithDefault("'double'", "-0.0")},
      {"{'type':'string','avro.java.string':'String'}", "'string'"},
  };
  for (const auto& [a, b] : cases) {
    EXPECT_NE(Parsed(a)->NormalizedText(), Parsed(b)->NormalizedText());
  }
}

TEST(AvroParser, PrintsReferencedTypesByNameAndKeepsThemAlive) {
  SchemaPtr events;
  {
    const SchemaPtr money = Parsed(Record("pay.Money", "{'name':'cents','type':'long'}"));
    const SchemaPtr order =
        Parsed(Record("shop.Order", "{'name':'total','type':'pay.Money'}"), {{"pay.Money", money}});
    EXPECT_EQ(order->RecordName({}), "shop.Order");
    events = Parsed("['shop.Order', 'pay.Money']", {{"shop.Order", order}});
  }
  EXPECT_EQ(events->Text(), Json("['shop.Order','pay.Money']"));
  EXPECT_EQ(events->RecordName({}), "");
  EXPECT_EQ(events->Decode(std::string("\0\4", 2), {}).value(),
            Json("{'@type':'shop.Order','total':{'cents':2}}"));
}

TEST(AvroParser, RejectsReferencesThatDisagree) {
  const SchemaPtr one = Parsed("{'type':'fixed','name':'a.F','size':1}");
  const SchemaPtr same = Parsed("{'type':'fixed','name':'a.F','size':1,'doc':'again'}");
  const SchemaPtr other = Parsed("{'type':'fixed','name':'a.F','size':2}");
  EXPECT_EQ(Refusal("'a.F'", {{"one", one}, {"same", same}}), "no problem");
  EXPECT_EQ(Refusal("'a.F'", {{"one", one}, {"other", other}}),
            "the references define 'a.F' in two ways; make them all use the same version of it");
  EXPECT_EQ(Refusal("'F'", {{"one", one}}), "the type 'F' is not defined; did you mean 'a.F'?");
}

TEST(AvroParser, VisitsASharedReferenceOnce) {
  SchemaPtr schema = Parsed(Record("R", ""));
  for (int i = 0; i < 50; ++i) schema = Parsed("'R'", {{"a", schema}, {"b", schema}});
  EXPECT_EQ(schema->RecordName({}), "R");
}

TEST(AvroParser, BoundsNesting) {
  const auto nested = [](int depth) {
    return Repeated("{'type':'array','items':", depth) + "'int'" + Repeated("}", depth);
  };
  EXPECT_EQ(Parsed(nested(200))->Text(), Json(nested(200)));
  EXPECT_TRUE(Refusal(nested(201)).ends_with("JSON may have at most 200 levels of nesting"));

  std::string chain = "[";
  for (int i = 0; i < 1'000; ++i) {
    const std::string next = "R" + std::to_string(i + 1);
    chain += Record("R" + std::to_string(i), "{'name':'f','type':'" + next + "'}") + ",";
  }
  EXPECT_EQ(Refusal(chain + Record("R1000", "") + "]"),
            "over limit: with each type defined where it is first used, JSON may have at most 200 "
            "levels of nesting");
}

TEST(AvroParser, BoundsNames) {
  EXPECT_EQ(Refusal(Record(std::string(1'001, 'a'), "")),
            "over limit: a name may have at most 1000 bytes");
  EXPECT_EQ(Refusal("{'type':'fixed','size':1,'name':'" + std::string(990, 'a') +
                    ".F','aliases':[" + Repeated("'A',", 9'000) + "'A']}"),
            "over limit: F: the full names of a schema may take at most 8388608 bytes together");
}

TEST(AvroParser, BoundsTheSearchForADefaultsBranch) {
  const std::string b = Record("B", "{'name':'f','type':['A','B']}");
  const std::string a = Record("A", "{'name':'f','type':['A'," + b + "]}");
  EXPECT_EQ(Refusal(WithDefault(a, Repeated("{'f':", 60) + "1" + Repeated("}", 60))),
            "over limit: R.f: checking the defaults may take at most 2000000 steps");
}

TEST(AvroParser, CountsTheMemoryOfItsOwnTypes) {
  const SchemaPtr large =
      Parsed(Record("R", "{'name':'f','type':'int','doc':'" + std::string(50'000, 'd') + "'}"));
  EXPECT_GT(large->memory_bytes(), 50'000u);
  EXPECT_LT(Parsed("['null','R']", {{"R", large}})->memory_bytes(), 1'000u);
}

}  // namespace
}  // namespace weir::schema::avro
