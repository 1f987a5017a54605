// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/schema/json/schema_fixture.h"
#include "common/schema/limits.h"

namespace weir::schema::json {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;
using testing::StartsWith;

std::vector<std::string> Refusals(const SchemaPtr& writer, const SchemaPtr& reader,
                                  CompatibilityOptions options = {}) {
  std::vector<std::string> refusals;
  for (const Problem& problem : reader->Incompatibilities(*writer, options)) {
    EXPECT_NE(problem.cure, "");
    refusals.push_back(Words(problem));
  }
  return refusals;
}

std::vector<std::string> Refusals(const std::string& writer, const std::string& reader,
                                  CompatibilityOptions options = {}) {
  return Refusals(Parsed(writer), Parsed(reader), options);
}

// `path` is that of the first refusal in the other direction.
void ExpectWidening(const std::string& narrow, const std::string& wide,
                    const std::string& path = "$") {
  SCOPED_TRACE(narrow.substr(0, 300) + " to " + wide.substr(0, 300));
  EXPECT_THAT(Refusals(narrow, wide), IsEmpty());
  const std::vector<std::string> refusals = Refusals(wide, narrow);
  ASSERT_FALSE(refusals.empty());
  EXPECT_THAT(refusals.front(), StartsWith(path + ": "));
}

void ExpectEquivalent(const std::string& a, const std::string& b) {
  EXPECT_THAT(Refusals(a, b), IsEmpty()) << a << " to " << b;
  EXPECT_THAT(Refusals(b, a), IsEmpty()) << b << " to " << a;
}

std::string Open(const std::string& properties, const std::string& more = "") {
  return "{'type':'object','properties':{" + properties + "}" + more + "}";
}

std::string Closed(const std::string& properties, const std::string& more = "") {
  return Open(properties, ",'additionalProperties':false" + more);
}

const std::string kA = "'a':{'type':'string'}";
const std::string kAAndB = kA + ",'b':{'type':'integer'}";

TEST(JsonCompatibility, AReaderMayLoosenOrDropAConstraint) {
  for (const std::string unit : {"Length", "Items", "Properties"}) {
    ExpectWidening("{'max" + unit + "':1}", "{'max" + unit + "':2}");
    ExpectWidening("{'min" + unit + "':2}", "{'min" + unit + "':1}");
    ExpectWidening("{'min" + unit + "':1}", "{}");
  }
  ExpectWidening("{'minimum':1}", "{'minimum':0.5}");
  ExpectWidening("{'maximum':9007199254740992}", "{'maximum':9007199254740993}");
  ExpectWidening(InDraft("04", "'maximum':1,'exclusiveMaximum':true"), "{'maximum':1}");
  ExpectWidening("{'multipleOf':0.1}", "{'multipleOf':0.01}");
  ExpectWidening("{'pattern':'^(?!a)','maxLength':1}", "{'pattern':'^(?!a)'}");
  ExpectWidening("{'pattern':'a'}", "{}");
  ExpectWidening("{'uniqueItems':true}", "{'uniqueItems':false}");
  ExpectWidening("{'contains':{'const':1}}", "{'contains':{'type':'integer'}}");
  ExpectWidening("{'required':['a','b']}", "{'required':['a']}", "$.b");
  ExpectWidening("{'dependencies':{'a':['b','c']}}", "{'dependencies':{'a':['b']}}");
  ExpectWidening("{'not':{'type':'number'}}", "{'not':{'type':'integer'}}");
  ExpectWidening("{'propertyNames':{'maxLength':1}}", "{'propertyNames':{'maxLength':2}}",
                 "$[propertyNames]");
  ExpectWidening("{'if':{'required':['a']},'then':{'required':['b','c']},'else':false}",
                 "{'if':{'required':['a']},'then':{'required':['b']},'else':false}", "$.c");
}

TEST(JsonCompatibility, AReaderMayWidenATypeOrAnEnum) {
  ExpectWidening("{'type':'integer'}", "{'type':'number'}");
  ExpectWidening("{'type':'string'}", "{'type':['string','null']}");
  ExpectWidening("{'const':'a'}", "{'enum':['b','a']}");
  ExpectWidening("{'enum':['a','b']}", "{'type':'string','maxLength':1}");
  ExpectWidening("false", "{'type':'null'}");
  ExpectEquivalent("{'type':'boolean'}", "{'enum':[true,false]}");
  ExpectEquivalent("{'type':'string','title':'A','format':'uri'}", "{'type':['string']}");
}

TEST(JsonCompatibility, AReaderMayWidenAUnion) {
  const std::string null = "{'type':'null'}";
  for (const std::string keyword : {"anyOf", "oneOf"}) {
    const auto either = [&](const std::string& list) {
      return "{'" + keyword + "':[" + list + "]}";
    };
    ExpectWidening(Open(kA), either(null + "," + Open(kA)));
    ExpectWidening(either(null + "," + Closed(kA)), either(Closed(kAAndB) + "," + null), "$.b");
    ExpectWidening(either(Closed(kA) + "," + null),
                   either(Closed(kA) + "," + Closed("'c':{}") + "," + null));
    ExpectEquivalent("{'type':['null','string'],'maxLength':3}",
                     either("{'type':'string','maxLength':3}," + null));
  }
  ExpectWidening("{'oneOf':[{'minimum':1},{'maximum':2}]}",
                 "{'anyOf':[{'minimum':1},{'maximum':3}]}");
}

TEST(JsonCompatibility, AllOfIsTheIntersectionOfItsParts) {
  ExpectEquivalent("{'allOf':[" + Open(kA) + "," + Open("'b':{'type':'integer'}") + "]}",
                   Open(kAAndB));
  ExpectWidening("{'allOf':[{'minimum':1},{'maximum':2}]}", "{'allOf':[{'maximum':2}]}");
}

TEST(JsonCompatibility, ComparesTuplesItemByItem) {
  ExpectWidening("{'items':{'type':'integer'}}", "{'items':{'type':'number'}}", "$[*]");
  ExpectWidening("{'items':[{'type':'null'},{'type':'string'}]}", "{'items':[{'type':'null'}]}",
                 "$[1]");
  ExpectWidening("{'items':[{}],'additionalItems':false}",
                 "{'items':[{},{'type':'null'}],'additionalItems':false}", "$[1]");
  ExpectEquivalent("{'items':[{'type':'null'}],'additionalItems':false}",
                   InDraft("2020-12", "'prefixItems':[{'type':'null'}],'unevaluatedItems':false"));
}

TEST(JsonCompatibility, KnowsOpenClosedAndPartlyOpenObjects) {
  ExpectWidening(Closed(kA), Closed(kAAndB), "$.b");
  ExpectWidening(Open(kAAndB), Open(kA), "$.b");
  ExpectWidening(Closed(kA), Open(kA));
  ExpectEquivalent(Open(kA), Open(kA + ",'b':{'description':'anything'}"));
  const std::string numbers = ",'additionalProperties':{'type':'number'}";
  ExpectWidening(Open(kAAndB, numbers), Open(kA, numbers), "$.b");
  ExpectWidening(Open(kA, numbers), Open(kA), "$.*");
  const std::string b_names = ",'patternProperties':{'^b':{'type':'number'}}";
  ExpectWidening(Closed(kAAndB, b_names), Closed(kA, b_names), "$.b");
  ExpectWidening(Closed(kA, b_names),
                 Closed(kA, ",'patternProperties':{'^b':{'type':'number'},'^c':{'type':'null'}}"));
}

TEST(JsonCompatibility, UnevaluatedPropertiesCloseAnObject) {
  const auto closed = [](const std::string& properties) {
    return InDraft("2020-12", "'allOf':[" + Open(properties) + "],'unevaluatedProperties':false," +
                                  "'oneOf':[{'properties':{'x':{}},'required':['x']},"
                                  "{'properties':{'y':{}},'required':['y']}]");
  };
  ExpectWidening(closed(kA), closed(kAAndB), "$.b");
}

TEST(JsonCompatibility, ANewRequiredPropertyNeedsADefault) {
  EXPECT_THAT(Refusals(Closed(kA), Closed(kAAndB, ",'required':['b']")),
              ElementsAre("$.b: the new schema requires this property, and the earlier schema does "
                          "not; give it a default, or remove it from 'required'"));
  EXPECT_THAT(Refusals(Closed(kA), Closed(kA + ",'b':{'default':0}", ",'required':['b']")),
              IsEmpty());
}

TEST(JsonCompatibility, NamesTheCuresForAPropertyAddedToAnOpenObject) {
  const auto cures = AllOf(HasSubstr("LENIENT"), HasSubstr("'additionalProperties': false"));
  EXPECT_THAT(Refusals(Open(kA), Open(kAAndB)),
              ElementsAre(AllOf(StartsWith("$.b: the new schema adds"), cures)));
  EXPECT_THAT(Refusals(Open(kA), Open(kAAndB), {.is_forward = true}),
              ElementsAre(AllOf(StartsWith("$.b: the new schema drops"), cures)));
}

TEST(JsonCompatibility, LeniencyComparesOnlyDeclaredProperties) {
  const auto lenient = [](const std::string& writer, const std::string& reader) {
    return Refusals(writer, reader, {.is_lenient = true});
  };
  const auto nullable = [](const std::string& x) {
    return "{'oneOf':[{'type':'null'}," + x + "]}";
  };
  EXPECT_THAT(lenient(Open(kA), Open(kAAndB)), IsEmpty());
  EXPECT_THAT(lenient(nullable(Open(kA)), nullable(Open(kAAndB))), IsEmpty());
  EXPECT_THAT(lenient(Open(kA), Open(kAAndB, ",'required':['b']")), SizeIs(1));
  EXPECT_THAT(lenient(Open(kA + ",'b':{}"), Open(kAAndB)), SizeIs(1));
  EXPECT_THAT(lenient(Open(kA, ",'additionalProperties':{'type':'null'}"), Open(kAAndB)),
              IsEmpty());
  EXPECT_THAT(lenient(Open(kAAndB), Open(kA, ",'additionalProperties':false")), IsEmpty());
  EXPECT_THAT(lenient(nullable(Open(kA)), "{'properties':{'a':{'type':'null'}}}"), SizeIs(1));
}

TEST(JsonCompatibility, NoExceptionAppliesUnderANegation) {
  EXPECT_THAT(
      Refusals("{'not':" + Open(kA) + "}", "{'not':" + Open("") + "}", {.is_lenient = true}),
      SizeIs(1));
  EXPECT_THAT(Refusals("{'not':{'oneOf':[{'minimum':1},{'minimum':2}]}}", "{'not':{'minimum':1}}"),
              SizeIs(1));
}

TEST(JsonCompatibility, WordsARefusalForTheNewSchema) {
  EXPECT_THAT(Refusals("{'maxLength':9}", "{'maxLength':5}"),
              ElementsAre("$: the new schema has maxLength 5, and the earlier schema has maxLength "
                          "9; keep the earlier one, or remove it"));
  EXPECT_THAT(Refusals("{'enum':[1,2]}", "{'enum':[1]}", {.is_forward = true}),
              ElementsAre("$: the new schema allows 2, and the earlier schema does not (2 is not "
                          "in the enum [1]); leave this value out"));
}

TEST(JsonCompatibility, FollowsReferencesAndRecursion) {
  const auto list = [](const std::string& type) {
    return Open("'next':{'anyOf':[{'type':'null'},{'$ref':'#'}]},'value':{'type':'" + type + "'}");
  };
  ExpectWidening(list("integer"), list("number"), "$.value");
  EXPECT_THAT(Refusals(list("number"), list("integer")), SizeIs(1));
  const auto wrapping = [](const std::string& text) {
    return Parsed("{'items':{'$ref':'item'}}", {{"item", Parsed(text)}});
  };
  EXPECT_THAT(Refusals(wrapping(Closed(kA)), Parsed("{'items':" + Closed(kAAndB) + "}")),
              IsEmpty());
  EXPECT_THAT(Refusals(wrapping(Closed(kAAndB)), wrapping(Closed(kA))),
              ElementsAre(StartsWith("$[*].b: ")));
}

// Under p, x.a seems compatible as long as x is assumed to be. The union hides that x is not.
TEST(JsonCompatibility, ForgetsWhatItProvedFromAFalseAssumption) {
  const auto cyclic = [](const std::string& p, const std::string& type) {
    return "{'properties':{'p':" + p + ",'q':{'$ref':'#/x/properties/a'}}," +
           "'y':{'items':{'$ref':'#/x'}},'x':" +
           Open("'a':{'items':{'items':{'$ref':'#/y'}}},'b':{'type':'" + type + "'}") + "}";
  };
  const std::string y = "{'$ref':'#/y'}";
  EXPECT_THAT(Refusals(cyclic(y, "number"), cyclic("{'anyOf':[" + y + ",{}]}", "integer")),
              ElementsAre(StartsWith("$.q[*][*][*].b: ")));
}

TEST(JsonCompatibility, RefusesAChangeToAnOverriddenDynamicAnchor) {
  const std::string anchor = "'$dynamicAnchor':'node',";
  const SchemaPtr tree = Parsed(InDraft("2020-12", anchor + "'items':{'$dynamicRef':'#node'}"));
  const auto extended = [&](const std::string& keywords) {
    return Parsed(InDraft("2020-12", keywords + "'$ref':'t','maxItems':1"), {{"t", tree}});
  };
  EXPECT_THAT(Refusals(extended(anchor), extended(anchor)), IsEmpty());
  EXPECT_THAT(Refusals(extended(""), extended(anchor)), ElementsAre(HasSubstr("is overridden")));
}

TEST(JsonCompatibility, ComparesDeepAndSharedDefinitionsOnce) {
  const std::string link = "{'properties':{'a':@,'b':@}}";
  ExpectWidening(Chain(200, link, "{'type':'integer'}"), Chain(200, link, "{'type':'number'}"),
                 "$" + Repeated(".a", 200));
}

TEST(JsonCompatibility, ComparesLongUnionsInLinearTime) {
  const auto without = [](int omitted) {
    std::string list = "{'const':-1}";
    for (int index = 0; index < 2000; ++index) {
      if (index != omitted) list += ",{'const':" + std::to_string(index) + "}";
    }
    return "{'type':'integer','oneOf':[" + list + "]}";
  };
  ExpectWidening(without(1900), without(-1));
}

TEST(JsonCompatibility, BoundsItsStepsAndItsRefusals) {
  const std::string unions = Repeated("{'anyOf':[{'minimum':1},{'minimum':2}]},", 40);
  const std::string last = "{'anyOf':[{'maximum':5},{'maximum':6}]}";
  EXPECT_THAT(Refusals("{'allOf':[" + unions + last + "]}", "{'maximum':6}"),
              ElementsAre(StartsWith("LIMIT $: comparing two schemas may take at most")));
  std::string properties = kA;
  for (int index = 0; index < 50; ++index) properties += ",'p" + std::to_string(index) + "':{}";
  EXPECT_THAT(Refusals(Closed(properties), Closed(kA)), SizeIs(kIncompatibilitiesMax));
}

}  // namespace
}  // namespace weir::schema::json
