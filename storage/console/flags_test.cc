// SPDX-License-Identifier: Apache-2.0
#include "storage/console/flags.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <map>
#include <string>

namespace weir::console {
namespace {

using testing::HasSubstr;

Result<Config> Read(std::map<std::string, std::string> values) {
  values.try_emplace("console_listen", ":9295");
  flags::Loaded loaded{.as_written = values};
  for (const auto& [name, value] : values) loaded.flags.push_back({name, value});
  return ReadFlags(loaded);
}

std::string ErrorOf(const std::map<std::string, std::string>& values) {
  const auto config = Read(values);
  return config ? "" : config.error().message;
}

TEST(ConsoleFlags, AreNormalized) {
  const auto config = Read({{"console_url", "https://Example.com/weir"}});
  ASSERT_TRUE(config);
  EXPECT_EQ(config->listen, "0.0.0.0:9295");
  EXPECT_EQ(config->url->ToString(), "https://example.com/weir/");
}

TEST(ConsoleFlags, NameTheFlagThatIsWrong) {
  EXPECT_THAT(ErrorOf({{"console_listen", "9295"}}), HasSubstr("'9295' is not host:port"));
  EXPECT_THAT(ErrorOf({{"console_listen", "http://a:9295"}}), HasSubstr("--console_listen"));
  EXPECT_THAT(ErrorOf({{"console_url", "https://a:hunter2@b/"}}),
              AllOf(HasSubstr("--console_url"), Not(HasSubstr("hunter2"))));
  EXPECT_THAT(ErrorOf({{"console_url", "https://a/api"}}), HasSubstr("choose another"));
  EXPECT_THAT(ErrorOf({{"console_oidc_client_id", "weir"}}), HasSubstr("--oauth_issuer"));
  EXPECT_THAT(ErrorOf({{"console_oidc_client_secret_file", "secret"}}),
              HasSubstr("needs --console_oidc_client_id"));
}

TEST(ConsoleFlags, ReadTheClientSecretWithoutItsLineEnd) {
  const std::string path = testing::TempDir() + "client-secret";
  const std::map<std::string, std::string> values = {{"console_oidc_client_id", "weir"},
                                                     {"oauth_issuer", "https://a"},
                                                     {"console_oidc_client_secret_file", path}};
  EXPECT_THAT(ErrorOf(values), HasSubstr("cannot read"));
  for (const std::string& content : {std::string("\n"), std::string(5000, 'x')}) {
    std::ofstream(path) << content;
    EXPECT_THAT(ErrorOf(values), HasSubstr("must hold 1 to 4096 bytes"));
  }
  std::ofstream(path) << "a b\r\n";
  EXPECT_EQ(Read(values).value_or(Config()).oidc_client_secret, "a b");
}

}  // namespace
}  // namespace weir::console
