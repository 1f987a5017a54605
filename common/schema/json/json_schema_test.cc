// SPDX-License-Identifier: Apache-2.0
#include "common/schema/json/json_schema.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/schema/json/compiler/uri.h"
#include "common/schema/json/limits.h"
#include "common/schema/json/schema_fixture.h"
#include "common/schema/limits.h"

namespace weir::schema::json {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

std::string Parsing(const std::string& text, const std::vector<Reference>& references = {}) {
  return Outcome(ParseJsonSchema(Quoted(text), references));
}

TEST(JsonSchema, RejectsAKeywordOfTheWrongTypeWithItsPath) {
  const std::pair<std::string, std::string> cases[] = {
      {"{'type':", "line 1, column 9: this is not valid JSON"},
      {"7", "#: expected a schema, but found 7"},
      {"{'properties':{'a/b':'string'}}", "#/properties/a~1b: expected a schema"},
      {"{'properties':[]}", "#/properties: expected an object"},
      {"{'type':['null','text']}", "#/type/1: expected 'null', 'boolean'"},
      {"{'type':[]}", "#/type: expected 'null'"},
      {"{'items':[{'minLength':-1}]}", "#/items/0/minLength: expected an integer of at least 0"},
      {"{'maxItems':1.5}", "#/maxItems: expected an integer"},
      {"{'multipleOf':0}", "#/multipleOf: expected a number above 0"},
      {"{'required':true}",
       "#/required: expected an array of property names, but found true; list"},
      {"{'required':[1]}", "#/required/0: expected a property name"},
      {"{'anyOf':[]}", "#/anyOf: expected an array of at least one schema"},
      {"{'enum':'a'}", "#/enum: expected an array"},
      {"{'title':1}", "#/title: expected a string"},
      {"{'$ref':{}}", "#/$ref: expected a string"},
      {"{'definitions':{'unused':{'minimum':'1'}}}", "#/definitions/unused/minimum: expected a"},
      {"{'exclusiveMinimum':true}", "#/exclusiveMinimum: expected a number, but found true; write"},
      {"{'pattern':'(a'}", "#/pattern: '(a' is not a regular expression"},
      {"{'patternProperties':{'*':{}}}", "#/patternProperties/*: '*' is not a regular expression"},
      {InDraft("04", "'exclusiveMinimum':1"), "#/exclusiveMinimum: expected true or false"},
      {InDraft("04", "'not':true"), "#/not: expected a schema"},
      {InDraft("2020-12", "'items':[{}]"),
       "#/items: expected a schema, but found [{}]; use prefix"},
      {InDraft("03", "'type':'any'"),
       "#/$schema: 'https://json-schema.org/draft-03/schema' is not"},
  };
  for (const auto& [text, start] : cases) EXPECT_THAT(Parsing(text), StartsWith(start));
}

TEST(JsonSchema, IgnoresTheKeywordsOfOtherDrafts) {
  EXPECT_EQ(Validated("{'prefixItems':7,'connect.index':0,'id':1}", "[1]"), "ok");
  EXPECT_EQ(Validated(InDraft("04", "'const':1"), "2"), "ok");
  EXPECT_EQ(Validated(InDraft("06", "'if':true,'then':false"), "2"), "ok");
  EXPECT_NE(Validated("{'$schema':'http://json-schema.org/schema','if':true,'then':false}", "2"),
            "ok");
}

TEST(JsonSchema, TextIsCompactAndKeepsTheOrder) {
  const SchemaPtr schema = Parsed(
      "\xEF\xBB\xBF { 'type':1, 'title':'\\u00e9\\/\\n\\ud800', 'x-min':1.50,'type':'null'}");
  EXPECT_EQ(schema->Text(), Quoted("{'type':'null','title':'é/\\n\\uD800','x-min':1.50}"));
  EXPECT_EQ(Parsed("{'title':'Order'}")->RecordName({}), "Order");
  EXPECT_EQ(Parsed("true")->RecordName({}), "");
}

TEST(JsonSchema, NormalizedTextSortsKeysAndSets) {
  EXPECT_EQ(
      Parsed("{'type':['object','null'],'required':['b','a','b'],'enum':[2,1]}")->NormalizedText(),
      Quoted("{'enum':[2,1],'required':['a','b'],'type':['null','object']}"));
}

TEST(JsonSchema, NormalizedTextKeepsTheOrderOfListsThatAreData) {
  const std::string text = "{'const':{'type':['b','a']},'default':{'required':['b','a']}}";
  EXPECT_EQ(Parsed(text)->NormalizedText(), Quoted(text));
}

TEST(JsonSchema, NormalizedTextSpellsEqualNumbersAlike) {
  EXPECT_EQ(Parsed("{'enum':[1.0,-0.0,1E2,1e-07,0.00120,12.50e1,-15e30,18446744073709551617]}")
                ->NormalizedText(),
            Quoted("{'enum':[1,0,100,1e-7,0.0012,125,-1.5e31,18446744073709551617]}"));
}

TEST(JsonSchema, ResolvesUris) {
  const std::string base = "http://h/a/b?q";
  EXPECT_EQ(ResolveUri(base, "c"), "http://h/a/c");
  EXPECT_EQ(ResolveUri(base, "../../c/./d/.."), "http://h/c/");
  EXPECT_EQ(ResolveUri(base, "/c"), "http://h/c");
  EXPECT_EQ(ResolveUri(base, "//g"), "http://g");
  EXPECT_EQ(ResolveUri(base, "?r"), "http://h/a/b?r");
  EXPECT_EQ(ResolveUri(base, "urn:x:y"), "urn:x:y");
  EXPECT_EQ(ResolveUri("http://h", "c"), "http://h/c");
  EXPECT_EQ(ResolveUri("a/b", "../../c"), "../c");
}

TEST(JsonSchema, FindsAReferenceByNameOrId) {
  const std::vector<Reference> references = {
      {"money.json", Parsed("{'$id':'urn:money','type':'integer','definitions':{'code':"
                            "{'$id':'#code','maxLength':3}},'x-parts':{'a':{'$ref':'#code'}}}")}};
  const auto validated = [&](const std::string& keywords, const std::string& payload) {
    return Validated(Parsed("{" + keywords + "}", references), payload);
  };
  for (const char* keywords :
       {"'$ref':'money.json'", "'$ref':'./money.json#'", "'$ref':'urn:money'",
        "'$id':'https://shop.example/order.json','$ref':'money.json'"}) {
    EXPECT_EQ(validated(keywords, "1"), "ok");
    EXPECT_THAT(validated(keywords, "'1'"), HasSubstr("expected integer"));
  }
  for (const std::string fragment : {"#code", "#/definitions/code", "#/x-parts/a"}) {
    EXPECT_THAT(validated("'$ref':'money.json" + fragment + "'", "'euro'"), HasSubstr("maxLength"));
  }
}

TEST(JsonSchema, KeepsTheReferencesOfItsReferences) {
  const SchemaPtr schema =
      Parsed("{'items':[{'$ref':'b'},{'$ref':'a'}]}",
             {{"b", Parsed("{'items':{'$ref':'a'}}", {{"a", Parsed("{'type':'null'}")}})}});
  EXPECT_EQ(Validated(schema, "[[null],null]"), "ok");
  EXPECT_THAT(Validated(schema, "[[1]]"), StartsWith("$[0][0]: expected null"));
  EXPECT_THAT(Validated(schema, "[[],1]"), StartsWith("$[1]: expected null"));
}

TEST(JsonSchema, SaysHowToSupplyAnUnknownSchema) {
  EXPECT_EQ(Parsing("{'not':{'$ref':'https://shop.example/a.json#/b'}}"),
            "#/not/$ref: 'https://shop.example/a.json' is unknown, and the registry never fetches "
            "a schema; register it under a subject, and add a reference with this name");
  for (const std::string target : {"#/definitions/a", "#a", "#/$ref"}) {
    EXPECT_THAT(Parsing("{'$ref':'" + target + "'}"), HasSubstr("does not lead to a schema"));
  }
}

TEST(JsonSchema, RejectsCyclesThatConsumeNoInput) {
  for (const char* text :
       {"{'$ref':'#'}", "{'anyOf':[{'type':'null'},{'$ref':'#'}]}", "{'not':{'$ref':'#'}}",
        "{'if':true,'else':{'$ref':'#'}}", "{'dependencies':{'a':{'$ref':'#'}}}",
        "{'definitions':{'a':{'$ref':'#/definitions/b'},'b':{'$ref':'#/definitions/a'}}}"}) {
    EXPECT_THAT(Parsing(text), HasSubstr("refers to itself")) << text;
  }
  EXPECT_EQ(Parsing("{'items':{'$ref':'#'},'propertyNames':{'$ref':'#'}}"), "ok");
}

TEST(JsonSchema, NamesTheLimitThatASchemaExceeds) {
  const auto nested = [](int depth) {
    return Repeated("{'not':", depth) + "true" + Repeated("}", depth);
  };
  EXPECT_EQ(Parsed(nested(kSchemaJsonDepthMax))->Text(), Quoted(nested(kSchemaJsonDepthMax)));
  EXPECT_THAT(Parsing(nested(kSchemaJsonDepthMax + 1)), HasSubstr("at most 200 levels"));
  EXPECT_THAT(Parsing("{'allOf':[{}" + Repeated(",{}", kSubschemasMax) + "]}"),
              HasSubstr("at most 50000 subschemas"));
  EXPECT_THAT(Parsing("{'multipleOf':" + Repeated("7", 37) + "}"),
              StartsWith("LIMIT #/multipleOf"));
}

TEST(JsonSchema, CountsAndBoundsTheMemoryOfPatterns) {
  const size_t one = Parsed("{'pattern':'^a+$'}")->memory_bytes();
  EXPECT_GT(one, Parsed("{'format':'^a+$'}")->memory_bytes() + 256);
  EXPECT_LT(Parsed("{'pattern':'^.{1,2048}$'}")->memory_bytes(), one + 1024);
  EXPECT_LT(Parsed("{'pattern':'^a+$','not':{'pattern':'^a+$'}}")->memory_bytes(), one + 4096);
  std::string patterns = "'a':{}";
  for (int index = 0; index < 4000; ++index)
    patterns += ",'(ab){999}" + std::to_string(index) + "':{}";
  EXPECT_THAT(Parsing("{'patternProperties':{" + patterns + "}}"), HasSubstr("at most 64 MiB"));
}

TEST(JsonSchema, DecodesAnyJsonAndEncodesOnlyWhatIsValid) {
  const SchemaPtr schema = Parsed("{'required':['id']}");
  EXPECT_EQ(*schema->Decode(Quoted(" {'b' : 1.10,\n'a':['é \\' \\\\' , 1e999] } "), {}),
            Quoted("{'b':1.10,'a':['é \\' \\\\',1e999]}"));
  EXPECT_EQ(Outcome(schema->Decode(Repeated("[", 1000) + Repeated("]", 1000), {})), "ok");
  EXPECT_THAT(Outcome(schema->Decode("{} {}", {})), HasSubstr("not valid JSON"));
  EXPECT_THAT(Outcome(schema->Decode("\"\xC0\x80\"", {})), HasSubstr("UTF-8"));
  EXPECT_EQ(schema->Encode(Quoted("{ 'id': 1 }"), "")->payload, Quoted("{'id':1}"));
  EXPECT_EQ(Outcome(schema->Encode("{}", "")), "$: the required property 'id' is missing");
}

}  // namespace
}  // namespace weir::schema::json
