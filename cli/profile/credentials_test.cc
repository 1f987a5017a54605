// SPDX-License-Identifier: Apache-2.0
#include "cli/profile/credentials.h"

#include <gtest/gtest.h>

namespace weir::cli {
namespace {

const Credentials kAdmin{.tls_ca = "ca", .tls_cert = "admin.crt", .tls_key = "admin.key"};
const Credentials kAlice{.tls_ca = "ca", .user = "alice", .password_file = "alice.password"};

TEST(Credentials, AreCompletedFromTheFallback) {
  EXPECT_EQ(Merged({}, kAdmin), kAdmin);
  EXPECT_EQ(Merged({.user = "alice"}, kAlice), kAlice);
  EXPECT_EQ(Merged({.user = "bob"}, {.password = "b"}).password, "b");
  EXPECT_EQ(Merged({.password = "a"}, kAlice),
            (Credentials{.tls_ca = "ca", .user = "alice", .password = "a"}));
}

TEST(Credentials, NeverMixTwoIdentities) {
  const Credentials bob{.tls_ca = "ca", .user = "bob"};
  EXPECT_EQ(Merged({.user = "bob"}, kAdmin), bob);
  EXPECT_EQ(Merged({.user = "bob"}, kAlice), bob);
  EXPECT_EQ(Merged(kAdmin, kAlice), kAdmin);
  EXPECT_EQ(Merged({.token_file = "t"}, kAlice), (Credentials{.tls_ca = "ca", .token_file = "t"}));
}

TEST(Credentials, KeepTlsWhenTheCertificateIsDropped) {
  EXPECT_TRUE(Merged({.user = "bob"}, {.tls_cert = "c", .tls_key = "k"}).uses_tls());
  EXPECT_FALSE(Merged({.user = "bob"}, {}).uses_tls());
}

TEST(Credentials, AreRefusedWhenIncompleteOrContradictory) {
  EXPECT_TRUE(CheckCredentials(kAdmin));
  EXPECT_TRUE(CheckCredentials(kAlice));
  EXPECT_FALSE(CheckCredentials({.tls_cert = "c"}));
  EXPECT_FALSE(CheckCredentials({.tls_key = "k"}));
  EXPECT_FALSE(CheckCredentials({.password = "p"}));
  EXPECT_FALSE(CheckCredentials({.user = "alice", .token_file = "t"}));
  const auto with_password = CheckCredentials({.user = "alice:hidden"});
  ASSERT_FALSE(with_password);
  EXPECT_FALSE(with_password.error().message.contains("hidden"));
}

}  // namespace
}  // namespace weir::cli
