// SPDX-License-Identifier: Apache-2.0
// What the judges in tests/schemas/json cannot check: messages, limits, exact numbers, the dialect
// of patterns, and the keywords that Debian's versions of them lack or get wrong.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/schema/json/limits.h"
#include "common/schema/json/schema_fixture.h"
#include "common/schema/limits.h"

namespace weir::schema::json {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

void ExpectVerdicts(const std::string& text, const std::vector<std::string>& valid,
                    const std::vector<std::string>& invalid) {
  SCOPED_TRACE(text);
  const SchemaPtr schema = Parsed(text);
  for (const std::string& each : valid) EXPECT_EQ(Validated(schema, each), "ok") << each;
  for (const std::string& each : invalid) {
    EXPECT_THAT(Validated(schema, each), StartsWith("$")) << each;
  }
}

std::string PatternSchema(const std::string& pattern) {
  std::string escaped;
  for (const char letter : pattern) escaped.append(letter == '\\' ? 2 : 1, letter);
  return "{'pattern':'" + escaped + "'}";
}

TEST(JsonValidation, NamesThePathAndTheRule) {
  EXPECT_EQ(Validated("{'properties':{'items':{'items':{'additionalProperties':{'minimum':0}}}}}",
                      "{'items':[{},{'unit price':-1}]}"),
            "$.items[1]['unit price']: -1 is too small for minimum 0");
  EXPECT_EQ(Validated("{'additionalProperties':false}", "{'a':1}"),
            "$.a: the schema does not declare this property, and allows no others");
  EXPECT_EQ(Validated("{'type':['string','null']}", "[]"),
            "$: expected null or string, but found an array");
  EXPECT_EQ(Validated("{'enum':['a','b']}", "'c'"), "$: 'c' is not in the enum ['a','b']");
  EXPECT_EQ(Validated("{'maxLength':1}", "'éé'"),
            "$: 'éé' has too many characters (2) for maxLength 1");
  EXPECT_THAT(Validated("{'uniqueItems':true}", "[{'a':1,'b':2},3,{'b':2.0,'a':1}]"),
              StartsWith("$[2]: this item equals an earlier one"));
  EXPECT_THAT(Validated("{'propertyNames':{'maxLength':1}}", "{'ab':1}"), StartsWith("$.ab: the"));
}

TEST(JsonValidation, ReportsTheOnlyAlternativeOfTheRightType) {
  const std::string nullable = "{'oneOf':[{'type':'null'},{'type':'object','required':['a']}]}";
  EXPECT_EQ(Validated(nullable, "{}"), "$: the required property 'a' is missing");
  EXPECT_EQ(Validated(nullable, "1"), "$: 1 matches no alternative of oneOf");
}

TEST(JsonValidation, RejectsWhatIsNotOneJsonValue) {
  for (const char* payload : {"", "1 2", "{'a':1,}", "'\xFF'", "'\xED\xA0\x80'", "'\xE2\x82"}) {
    EXPECT_THAT(Validated("true", payload), HasSubstr("this is not valid JSON")) << payload;
  }
}

TEST(JsonValidation, TakesTheLastOfTwoMembersWithOneName) {
  ExpectVerdicts("{'properties':{'a':{'type':'null'}},'maxProperties':1}",
                 {"{'a':1,'\\u0061':null}"}, {"{'a':null,'a':1}"});
}

TEST(JsonValidation, ComparesNumbersExactly) {
  ExpectVerdicts("{'multipleOf':0.01}", {"0.07", "19.99", "-4.10", "1e308", "0"},
                 {"0.075", "1e-3", "19.990000000000001"});
  ExpectVerdicts("{'multipleOf':1024}", {"1e10", "18446744073709551616"}, {"1e9", "512"});
  ExpectVerdicts("{'multipleOf':3}", {"9007199254740993"}, {"9007199254740992", "1e999999999"});
  ExpectVerdicts("{'maximum':9223372036854775807}", {"9223372036854775807", "-1e400"},
                 {"9223372036854775808", "9223372036854775807.1"});
  ExpectVerdicts("{'exclusiveMinimum':-1.5}", {"-1.49", "-0"}, {"-15e-1", "-1.51", "-10"});
  ExpectVerdicts("{'enum':[100]}", {"1e2", "100.0", "0.1E+3"}, {"10", "100.00000000000000001"});
  ExpectVerdicts("{'type':'integer'}", {"1.0", "1.5e1"}, {"1.0000000000000000001", "1e-1"});
  ExpectVerdicts(InDraft("04", "'type':'integer'"), {"1"}, {"1.0"});
}

TEST(JsonValidation, TreatsFormatAsAnAnnotation) {
  EXPECT_EQ(Validated("{'format':'email'}", "'nobody'"), "ok");
}

TEST(JsonValidation, ReadsPatternsAsEcmaScriptDoes) {
  const std::array<const char*, 3> cases[] = {
      {R"(^\u00e9\u{1F600}\uD83D\uDE00$)", "'é😀😀'", "'e😀😀'"},
      {R"(^[\u0041-\u005A]+$)", "'AZ'", "'az'"},
      {"^.$", "'😀'", R"('\r')"},
      {"^a$", "'a'", R"('a\n')"},
      {R"(^\s[\s]$)", R"('\u00a0\ufeff')", "'ab'"},
      {R"(^\S[\S]$)", "'é!'", R"('a\u2003')"},
      {R"(^\d\w$)", "'1a'", "'1é'"},
      {R"(^\cJ[\b]\0\/\x41$)", R"('\n\b\u0000/A')", "'cJ'"},
      {"^[^]$|[]", R"('\n')", "'ab'"},
      {R"(^[\s-x[:]+$)", "'- x[:'", "'a'"},
      {R"(^[a-\d]+$)", "'a-1'", "'b'"},
      {"^(?<year>[0-9]{4}){,$", "'2024{,'", "'24{,'"},
      {R"(^\p{Letter}\p{Script=Greek}$)", "'éπ'", "'πé'"},
      {"^.{1,1000}$", "'a'", "''"},
  };
  for (const auto& [pattern, valid, invalid] : cases) {
    ExpectVerdicts(PatternSchema(pattern), {valid}, {invalid});
  }
}

TEST(JsonValidation, AppliesLookaroundBackreferencesAndHighCounts) {
  const std::array<std::string, 3> cases[] = {
      {"^.{1,2048}$", Repeated("é", 2048), Repeated("a", 2049)},
      {R"(^[\p{L} ]{1,255}$)", Repeated("é ", 100), "a1"},
      {R"(^[a-z]{1,63}(\.[a-z]{1,63}){0,20}$)", "a.b", "a..b"},
      {R"(^(?!\s*$).+)", "a", "  "},
      {"(?<=a)b", "ab", "b"},
      {R"(^(?!.*(.)\1{3}))", Repeated("ab", 2000), "aaaa"},
      {R"(^\P{Script=Han}+$)", "あ、", "漢"},
      {R"(^[^\W\p{Lu}]$)", "a", "€"},
      {R"(^(?<first>.)(.)\2\k<first>$)", "abba", "abab"},
      {"^(a+)+$|c$", Repeated("a", 99) + "c", Repeated("a", 99) + "b"},
      {"^(a|b)*$", Repeated("ab", 200'000), Repeated("ab", 200'000) + "c"}};
  for (const auto& [pattern, valid, invalid] : cases) {
    const SchemaPtr schema = Parsed(PatternSchema(pattern));
    EXPECT_EQ(Validated(schema, "'" + valid + "'"), "ok") << pattern;
    EXPECT_TRUE(Validated(schema, "'" + invalid + "'").contains("does not match")) << pattern;
  }
  EXPECT_THAT(Validated(PatternSchema(R"(^(a+)+\1$)"), "'" + Repeated("a", 99) + "b'"),
              StartsWith("LIMIT"));
}

TEST(JsonValidation, AppliesEverydayPatternsToLongTexts) {
  const std::string words = Repeated("lorem ipsum ", 25'000);
  const std::array<std::string, 3> cases[] = {
      {"^((?!<script>).)*$", words + "é", words + "<script>"},
      {R"(^(?!\s)(.|\n)*$)", words, words + "\\r"},
      {R"(^(?=.*\S)(\w+\s?)*$)", words, words + "!"},
      {R"(^(?=.*\S)(\w+\s?)*$)", Repeated("a", 300'000), Repeated("a", 99) + "!"},
      {R"(^(.(?<!\s\s))*$)", words, words + " "},
      {"^((?!.*secret).)*$", words, words + "secret"},
      {R"((?=.*\d)(?=.*[A-Z]).{8,})", words + "\\nPassword1", words},
      {R"(^(?=.{1,60000}$)(\p{L}+ ?)*$)", Repeated("żółć ", 12'000), Repeated("żółć ", 12'001)},
      {R"(^(.|\n){0,1000}$)", Repeated("a", 1000), Repeated("a", 1001)}};
  for (const auto& [pattern, valid, invalid] : cases) {
    const SchemaPtr schema = Parsed(PatternSchema(pattern));
    EXPECT_EQ(Validated(schema, "'" + valid + "'"), "ok") << pattern;
    EXPECT_TRUE(Validated(schema, "'" + invalid + "'").contains("does not match")) << pattern;
  }
}

TEST(JsonValidation, IsUndecidableOnlyIfItNeedsAnUnsupportedPattern) {
  for (const char* pattern : {"(?<=a+)b", R"(\p{Unheard})", "(?>a)"}) {
    const SchemaPtr schema = Parsed(PatternSchema(pattern));
    EXPECT_THAT(schema->ValidationGap(), StartsWith("the pattern"));
    EXPECT_EQ(Validated(schema, "1"), "ok");
    const Checked<void> valid = schema->Validate("\"a\"", {});
    EXPECT_TRUE(!valid && valid.error().is_undecidable) << pattern;
  }
  EXPECT_THAT(Validated("{'items':{'type':'string','oneOf':[{'pattern':'(?>a)'},{}]}}", "['a',1]"),
              StartsWith("$[1]: expected string"));
  const SchemaPtr names = Parsed("{'patternProperties':{'(?>a)':{}}}");
  EXPECT_EQ(Validated(names, "{}"), "ok");
  EXPECT_THAT(Validated(names, "{'a':1}"), StartsWith("LIMIT $.a: the pattern"));
}

TEST(JsonValidation, CountsOnlyValidSubschemasAsEvaluating) {
  ExpectVerdicts(InDraft("2019-09",
                         "'unevaluatedProperties':false,'allOf':[{'properties':{'a':true}}],"
                         "'anyOf':[true,{'properties':{'b':{'const':1}}}],"
                         "'not':{'not':{'properties':{'c':true}}}"),
                 {"{'a':1,'b':1}"}, {"{'b':2}", "{'c':1}", "{'a':{'b':1},'d':1}"});
  const std::string contains = "'contains':{'const':1},'unevaluatedItems':{'const':2}";
  ExpectVerdicts(InDraft("2020-12", contains), {"[1,2" + Repeated(",1", 70) + "]"},
                 {"[1" + Repeated(",1", 70) + ",3]"});
  ExpectVerdicts(InDraft("2019-09", contains), {}, {"[1,2]"});
}

TEST(JsonValidation, FollowsADynamicReferenceToTheOutermostAnchor) {
  const auto expect_strict = [](const std::string& draft, const std::string& anchor,
                                const std::string& reference) {
    const SchemaPtr tree = Parsed(InDraft(draft, anchor + ",'items':{" + reference + "}"));
    const SchemaPtr narrow =
        Parsed(InDraft(draft, anchor + ",'$ref':'tree','maxItems':1"), {{"tree", tree}});
    EXPECT_EQ(Validated(tree, "[[1,2]]"), "ok");
    EXPECT_THAT(Validated(narrow, "[[1,2]]"), StartsWith("$[0]: the array has too many items"));
  };
  expect_strict("2019-09", "'$recursiveAnchor':true", "'$recursiveRef':'#'");
  expect_strict("2020-12", "'$dynamicAnchor':'node'", "'$dynamicRef':'#node'");
}

TEST(JsonValidation, BoundsDepthValuesAndSteps) {
  const auto nested = [](int depth) { return Repeated("[", depth) + Repeated("]", depth); };
  const SchemaPtr tree = Parsed("{'oneOf':[{'type':'null'},{'items':{'allOf':[{'$ref':'#'}]}}]}");
  EXPECT_EQ(Validated(tree, nested(kPayloadDepthMax)), "ok");
  EXPECT_THAT(Validated(tree, nested(kPayloadDepthMax + 1)), HasSubstr("at most 100 levels"));
  EXPECT_THAT(Validated("true", "[0" + Repeated(",0", kValuesMax) + "]"), StartsWith("LIMIT"));
  EXPECT_THAT(Validated("true", "1e" + Repeated("9", 16)), HasSubstr("an exponent may have"));
  EXPECT_THAT(Validated(Chain(kEvaluationDepthMax, "@", "{}"), "1"), HasSubstr("512 subschemas"));
  EXPECT_THAT(Validated(Chain(60, "{'allOf':[@,@]}", "{}"), "1"),
              StartsWith("LIMIT $: validating a payload may take at most"));
}

TEST(JsonValidation, ChecksLongListsWithinItsSteps) {
  std::string numbers = "[0";
  for (int index = 1; index < 20'000; ++index) numbers += "," + std::to_string(index);
  numbers += "]";
  EXPECT_EQ(Validated("{'uniqueItems':true,'items':{'enum':" + numbers + "}}", numbers), "ok");
}

}  // namespace
}  // namespace weir::schema::json
