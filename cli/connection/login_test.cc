// SPDX-License-Identifier: Apache-2.0
#include "cli/connection/login.h"

#include <gtest/gtest.h>

#include "cli/connection/secret_input.h"

namespace weir::cli {
namespace {

TEST(Login, SendsAPasswordAsRfc7617Shows) {
  const auto login = LoadLogin({.user = "Aladdin", .password = "open sesame"});
  ASSERT_TRUE(login) << login.error();
  EXPECT_EQ(login->transport.authorization, "Basic QWxhZGRpbjpvcGVuIHNlc2FtZQ==");
  EXPECT_FALSE(login->uses_tls());
  EXPECT_FALSE(LoadLogin({})->sends_secret());
}

TEST(SecretInput, ReadsFilesAsEditorsSaveThem) {
  for (const char* content : {" a b ", " a b \n", " a b \n\n"}) {
    EXPECT_EQ(SecretIn(content), " a b ");
  }
}

TEST(SecretInput, RefusesWhatIsNotOneLineOfText) {
  EXPECT_FALSE(SecretIn("\n"));
  EXPECT_FALSE(SecretIn("alice\nsecret\n"));
}

TEST(SecretInput, GeneratesAnotherSecretEachTime) { EXPECT_NE(GenerateSecret(), GenerateSecret()); }

}  // namespace
}  // namespace weir::cli
