// SPDX-License-Identifier: Apache-2.0
#include "common/security/sasl/principal_rules.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "common/security/sasl/principal.h"

namespace weir::security {
namespace {

using std::string_literals::operator""s;

std::string BySubject(std::string_view rules, std::string_view subject) {
  const auto parsed = CertificateRules::Parse(rules);
  return parsed ? parsed->PrincipalOf(subject).value_or("rejected") : parsed.error().message;
}

std::string ByKerberosName(std::string_view rules, std::string_view name) {
  const auto parsed = KerberosRules::Parse(rules);
  return parsed ? parsed->PrincipalOf(name, "HOME").value_or("rejected") : parsed.error().message;
}

TEST(Principal, IsNeverAnonymousAWildcardOrUnprintable) {
  EXPECT_EQ(UserPrincipal("zoë o'x"), "User:zoë o'x");
  EXPECT_EQ(GroupPrincipal("ANONYMOUS"), "Group:ANONYMOUS");
  for (const std::string& name : {""s, "ANONYMOUS"s, "*"s, "a\nb"s, "a\0b"s, "a\x7f"s, "\xc2\x85"s,
                                  "\xff"s, "\xc0\x8a"s, "\xed\xa0\x80"s, std::string(1025, 'a')}) {
    EXPECT_FALSE(UserPrincipal(name)) << testing::PrintToString(name);
  }
}

TEST(CertificateRules, ApplyTheFirstRuleThatMatchesTheWholeSubject) {
  const std::string rules =
      "RULE:^CN=(.*?),OU=Services.*$/$1/, RULE:^CN=(.*?),OU=(.*?),O=x$/$1@$2/L,\n"
      "RULE:CN=([^,]*)/$1/U,DEFAULT";
  EXPECT_EQ(BySubject(rules, "CN=Orders,OU=Services,O=x"), "User:Orders");
  EXPECT_EQ(BySubject(rules, "CN=Alice,OU=Ops,O=x"), "User:alice@ops");
  EXPECT_EQ(BySubject(rules, "CN=bob"), "User:BOB");
  EXPECT_EQ(BySubject(rules, "CN=bob,O=y"), "User:CN=bob,O=y");
  EXPECT_EQ(BySubject("RULE:^CN=([^,]*)$/$1/", "CN=bob,O=y"), "rejected");
}

TEST(CertificateRules, ReplaceAsJavaDoes) {
  EXPECT_EQ(BySubject(R"(RULE:^CN=(a)\/(b)$/$2\/$1\$1/)", "CN=a/b"), "User:b/a$1");
  EXPECT_EQ(BySubject("RULE:^CN=(a)$/$12-$4/", "CN=a"), "User:a2-$4");
  EXPECT_EQ(BySubject("RULE:(.*)/<$1>/", "CN=a"), "User:<CN=a><>");
}

TEST(CertificateRules, NeverYieldAReservedName) {
  for (const char* subject : {"CN=ANONYMOUS", "CN=*", "CN="}) {
    EXPECT_EQ(BySubject("RULE:^CN=(.*)$/$1/,DEFAULT", subject), "rejected") << subject;
  }
}

TEST(CertificateRules, SayWhereTheyAreMalformed) {
  for (const char* rules : {"", "default", "DEFAULT DEFAULT", "RULE:a/b", "RULE:a/b/X", ","}) {
    EXPECT_THAT(BySubject(rules, "CN=a"), testing::HasSubstr("no valid rule begins at")) << rules;
  }
  EXPECT_THAT(BySubject("RULE:(?=a)/b/", "a"), testing::HasSubstr("not a regular expression"));
}

TEST(KerberosRules, ByDefaultTakeTheFirstComponentInTheDefaultRealm) {
  EXPECT_EQ(ByKerberosName("DEFAULT", "alice@HOME"), "User:alice");
  EXPECT_EQ(ByKerberosName("DEFAULT", "orders/host@HOME"), "User:orders");
  for (const char* name : {"alice@OTHER", "alice", "a/b/c@HOME", R"(alice\@HOME@OTHER)"}) {
    EXPECT_EQ(ByKerberosName("DEFAULT", name), "rejected") << name;
  }
}

TEST(KerberosRules, FormatFilterAndSubstitute) {
  const std::string rules =
      "RULE:[1:$1@$0](.*@OTHER)s/@.*///L, RULE:[2:$1.$2](app\\..*)s/[.]/-/g/U, RULE:[2:$2]";
  EXPECT_EQ(ByKerberosName(rules, "Alice@OTHER"), "User:alice");
  EXPECT_EQ(ByKerberosName(rules, "app/a.b@X"), "User:APP-A-B");
  EXPECT_EQ(ByKerberosName(rules, "web/a.b@X"), "User:a.b");
  EXPECT_EQ(ByKerberosName(rules, "alice@HOME"), "rejected");
  EXPECT_EQ(ByKerberosName("RULE:[1:$1@$0],DEFAULT", "alice@HOME"), "rejected");
  EXPECT_THAT(ByKerberosName("RULE:[x:$1]", "a@B"), testing::HasSubstr("no valid rule"));
  EXPECT_THAT(ByKerberosName("RULE:[1:$1](*)", "a@B"), testing::HasSubstr("not a regular"));
}

}  // namespace
}  // namespace weir::security
