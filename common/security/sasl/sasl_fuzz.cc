// SPDX-License-Identifier: Apache-2.0
// Any bytes as a SASL message, an authorization header, mapping rules, and the name that they map.
#include <glog/logging.h>

#include <string>

#include "common/base/strings.h"
#include "common/security/sasl/messages.h"
#include "common/security/sasl/principal_rules.h"
#include "common/security/sasl/scram_server.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

using std::string_literals::operator""s;

void FeedScram(std::string_view first, std::string_view last) {
  const auto parsed = security::ParseScramClientFirst(first);
  if (!parsed) return;
  const security::ScramCredential credential{
      .iterations = 4096, .salt = "salt", .keys = {std::string(32, 's'), std::string(32, 'k')}};
  const auto verdict =
      security::ScramServer(security::ScramMechanism::kSha256, *parsed, credential, "server")
          .Verify(last);
  CHECK(!verdict || verdict->stored_key.empty()) << "no password has these keys";
}

void CheckPrincipal(const Answer<std::string>& principal) {
  if (!principal) return;
  CHECK(principal->starts_with("User:"));
  CHECK_NE(*principal, "User:ANONYMOUS");
  CHECK_EQ(principal->find_first_of("\0\r\n"s), std::string::npos);
}

// Two parts, with a line feed between them.
void Feed(std::string_view input) {
  const std::string_view first = input.substr(0, input.find('\n'));
  const std::string_view second = input.substr(std::min(input.size(), first.size() + 1));
  FeedScram(first, second);
  if (const auto plain = security::ParsePlain(input)) CHECK(!plain->password.empty());
  if (const auto bearer = security::ParseOAuthBearer(input)) CHECK(!bearer->token.empty());
  if (const auto header = security::ParseAuthorization(input)) CHECK(input.contains(' '));
  if (const auto bytes = DecodeBase64Url(input)) {
    CHECK_EQ(EncodeBase64Url(*bytes), input);
  }
  if (const auto rules = security::CertificateRules::Parse(first)) {
    CheckPrincipal(rules->PrincipalOf(second));
  }
  if (const auto rules = security::KerberosRules::Parse(first)) {
    CheckPrincipal(rules->PrincipalOf(second, "HOME"));
  }
}

}  // namespace

Target MakeTarget() {
  return {.seeds = {"n,,n=a=2Cb,r=client,tokenauth=true\nc=biws,r=clientserver,p=" +
                        EncodeBase64(std::string(32, 'p')),
                    "alice\0alice\0password"s, "n,a=alice,\1auth=Bearer x.y.z\1key=value\1\1",
                    "Basic YWxpY2U6cHc=", "Bearer x.y.z", "YWxpY2U6cHc",
                    "RULE:^CN=(.*?),OU=(.*)$/$1@$2/L,DEFAULT\nCN=Alice,OU=Ops",
                    "RULE:[2:$1@$0](.*@OTHER)s/@.*//g/U,DEFAULT\napp/host@OTHER"},
          .feed = Feed,
          // RE2's own limit for a pattern is 8 MiB.
          .bytes_max = size_t{32} << 20};
}

}  // namespace weir::fuzz
