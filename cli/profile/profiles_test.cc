// SPDX-License-Identifier: Apache-2.0
#include "cli/profile/profiles.h"

#include <gtest/gtest.h>

namespace weir::cli {
namespace {

TEST(Profiles, AreReadAsTheyWereWritten) {
  const Profiles profiles{{{"null", {"[::1]:1,b:2", "Zürich: #1"}}, {"007", {"c:3", ""}}}, "null"};
  EXPECT_EQ(ParseProfiles(ToText(profiles)), profiles);
  EXPECT_EQ(ParseProfiles(ToText(Profiles())), Profiles());
  EXPECT_EQ(ParseProfiles(""), Profiles());
}

TEST(Profiles, KeepPathsAndNeverAPassword) {
  Profiles profiles{
      {{"a", {"a:1", "", {.tls = true, .tls_ca = "/ca", .user = "007", .password_file = "/p"}}}}};
  const std::string text = ToText(profiles);
  EXPECT_EQ(ParseProfiles(text), profiles);
  profiles.by_name["a"].credentials.password = "hidden";
  EXPECT_EQ(ToText(profiles), text);
}

TEST(Profiles, AreReadAsEditorsSaveThem) {
  EXPECT_EQ(ParseProfiles("\xEF\xBB\xBF"
                          "current: a\r\n# Ours.\r\nprofiles:\r\n  a:\r\n    bootstrap: a:1\r\n"),
            (Profiles{{{"a", {"a:1", ""}}}, "a"}));
}

TEST(Profiles, NameTheLineThatIsWrong) {
  for (auto [text, words] :
       {std::pair("profiles:\n  a:\n    botstrap: a:1\n", "line 3: write 'bootstrap:'"),
        std::pair("profiles:\n  a:\n    bootstrap: a\n", "line 2: 'a' is no endpoint"),
        std::pair("profiles:\n  a: {bootstrap: a:1}\n  a: {bootstrap: b:1}", "line 3: a is there"),
        std::pair("profiles:\n  a:\n    bootstrap: x://a:1", "line 2: 'x://a:1' is a URL"),
        std::pair("profiles:\n  a:\n    password: x\n", "line 3: a profile holds no secret"),
        std::pair("profiles:\n  a:\n    tls: ca.crt\n", "line 3: write 'tls: true'"),
        std::pair("profiles: [a]", "line 1: write 'NAME:'"),
        std::pair("current: [", "line 1: that is no YAML")}) {
    const auto profiles = ParseProfiles(text);
    ASSERT_FALSE(profiles) << text;
    EXPECT_TRUE(profiles.error().message.starts_with(words)) << profiles.error();
  }
}

}  // namespace
}  // namespace weir::cli
