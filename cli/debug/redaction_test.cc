// SPDX-License-Identifier: Apache-2.0
#include "cli/debug/redaction.h"

#include <gtest/gtest.h>

namespace weir::cli {
namespace {

TEST(Redaction, TakesSecretsOutOfText) {
  EXPECT_EQ(RedactedText("id=1 --ssl.key.Password=a b\n\"API_KEY\" : \"c\"\ns3://me:p@s@store/x"),
            "id=1 --ssl.key.Password=[redacted]\n\"API_KEY\" :[redacted]\ns3://[redacted]@store/x");
}

TEST(Redaction, LeavesAllElse) {
  const std::string text = "= :\n12:00:01 topic=tokens at http://node-1:9294/metrics by a@b\n\n";
  EXPECT_EQ(RedactedText(text), text);
}

TEST(Redaction, TakesSecretsOutOfSettingsAndFlags) {
  const Json all = Json::parse(R"([{"key": "sasl.jaas.config", "value": "a"}, {"token": "b"},
                                  {"name": "rack", "value": "c"}, ["secret=d", 1]])");
  EXPECT_EQ(Redacted(all).dump(),
            R"([{"key":"sasl.jaas.config","value":"[redacted]"},{"token":"[redacted]"},)"
            R"({"name":"rack","value":"c"},["secret=[redacted]",1]])");
}

TEST(Redaction, TakesTokensAndQueriesOutOfText) {
  EXPECT_EQ(RedactedText("from https://idp/keys?sig=abc failed for eyJhbGc.eyJzdWI.c2ln, eyJ"),
            "from https://idp/keys?[redacted] failed for [redacted], eyJ");
}

TEST(Redaction, KeepsTheAuthorizationModeButNotTheHeader) {
  const Json mode = {{"name", "authorization"}, {"value", "enforce"}};
  EXPECT_EQ(Redacted(mode), mode);
  EXPECT_EQ(Redacted({{"name", "authorization"}, {"value", "Basic YTpi"}})["value"], "[redacted]");
}

TEST(Redaction, CoversTheKeysOfAzure) {
  for (const std::string name : {"AccountKey=", "AZURE_STORAGE_KEY=", "SharedAccessSignature="}) {
    EXPECT_EQ(RedactedText(name + "abc"), name + "[redacted]");
  }
}

}  // namespace
}  // namespace weir::cli
