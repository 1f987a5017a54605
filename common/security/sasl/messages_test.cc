// SPDX-License-Identifier: Apache-2.0
#include "common/security/sasl/messages.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>

#include "common/base/strings.h"

namespace weir::security {
namespace {

using std::string_literals::operator""s;

TEST(ScramMessages, UnescapeTheNameAndIgnoreUnknownExtensions) {
  const auto first = ParseScramClientFirst("n,a=a=2Cb=3D,n=a=2Cb=3D,r=xyz,other=1,tokenauth=true");
  ASSERT_TRUE(first) << first.error();
  EXPECT_EQ(first->user, "a,b=");
  EXPECT_EQ(first->nonce, "xyz");
  EXPECT_EQ(first->gs2_header, "n,a=a=2Cb=3D,");
  EXPECT_TRUE(first->is_token);
  EXPECT_FALSE(ParseScramClientFirst("y,,n=a,r=xyz,tokenauth=false")->is_token);
}

TEST(ScramMessages, RejectWhatIsMalformed) {
  for (const std::string& message :
       {""s, "n"s, "n,,"s, "x,,n=a,r=b"s, "p=tls-unique,,n=a,r=b"s, "n,,m=x,n=a,r=b"s, "n,,n=,r=b"s,
        "n,,n=a,r="s, "n,,n=a=2,r=b"s, "n,,n=a,r=b c"s, "n,,r=b,n=a"s, "n,a=bob,n=a,r=b"s,
        "n,a,n=a,r=b"s, "n,,n=a,r=" + std::string(5000, 'b')}) {
    EXPECT_FALSE(ParseScramClientFirst(message)) << message;
  }
  EXPECT_TRUE(ParseScramClientFinal("c=biws,r=b,other=1,p=AAAA"));
  for (const char* message : {"", "c=biws,r=b", "c=biws,p=AAAA", "c=biws,r=b,p=A", "r=b,p=AAAA",
                              "c=b,r=b,p=AAAA", "c=biws,r=b,p=AAAA,other=1"}) {
    EXPECT_FALSE(ParseScramClientFinal(message)) << message;
  }
}

TEST(PlainMessage, HasAUserAndAPassword) {
  EXPECT_EQ(ParsePlain("\0alice\0p w"s)->password, "p w");
  EXPECT_EQ(ParsePlain("alice\0alice\0pw"s)->user, "alice");
  for (const std::string& message :
       {""s, "alice"s, "\0alice"s, "\0alice\0"s, "\0\0pw"s, "\0alice\0pw\0"s, "bob\0alice\0pw"s,
        "\0alice\0"s + std::string(5000, 'x')}) {
    EXPECT_FALSE(ParsePlain(message)) << testing::PrintToString(message);
  }
}

TEST(OAuthBearerMessage, HasATokenAmongItsExtensions) {
  const auto login = ParseOAuthBearer("n,a=alice,\1host=h\1auth=Bearer x.y.z\1key=value\1\1");
  ASSERT_TRUE(login) << login.error();
  EXPECT_EQ(login->token, "x.y.z");
  EXPECT_EQ(login->authorization_id, "alice");
  for (const std::string& message :
       {""s, "\1"s, "n,,\1\1"s, "n,,auth=Bearer x\1\1"s, "n,,\1auth=Bearer x\1"s,
        "n,,\1auth=Basic x\1\1"s, "n,,\1auth=Bearer \1\1"s,
        "n,,\1auth=Bearer " + std::string(70'000, 'x') + "\1\1"}) {
    EXPECT_FALSE(ParseOAuthBearer(message)) << testing::PrintToString(message.substr(0, 50));
  }
}

TEST(AuthorizationHeader, IsBasicOrBearerInAnyCase) {
  const auto basic = ParseAuthorization("bASIC " + EncodeBase64("alice:with:colon"));
  ASSERT_TRUE(basic) << basic.error();
  EXPECT_EQ(std::get<PasswordLogin>(*basic).user, "alice");
  EXPECT_EQ(std::get<PasswordLogin>(*basic).password, "with:colon");
  EXPECT_EQ(std::get<BearerLogin>(*ParseAuthorization("Bearer  x.y.z")).token, "x.y.z");
}

TEST(AuthorizationHeader, IsNeverQuotedWhenItIsRejected) {
  for (const std::string& header : {"hunter2"s, "Digest hunter2"s, "Basic hunter2"s, "Basic"s,
                                    "Basic " + EncodeBase64("hunter2"), "Bearer hunter2 x"s}) {
    const auto parsed = ParseAuthorization(header);
    ASSERT_FALSE(parsed) << header;
    EXPECT_THAT(parsed.error().message, testing::Not(testing::HasSubstr("hunter2")));
  }
}

}  // namespace
}  // namespace weir::security
