// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/host/posix/bucket/azure/account_keys.h"

namespace weir::cloud::azure {
namespace {

const std::string kKey = std::string(85, 'k') + "A==";

TEST(AzureKeys, AreReadAsThePortalAndTheCliWriteThem) {
  const std::string connection =
      "DefaultEndpointsProtocol=https;AccountName=shop;AccountKey=" + kKey +
      ";EndpointSuffix=core.windows.net";
  for (const std::string& text :
       {kKey, "\"" + kKey + "\"\r\n",
        "# keys\nAZURE_STORAGE_ACCOUNT=shop\nexport AZURE_STORAGE_KEY='" + kKey + "'\nOTHER=1",
        connection, "AZURE_STORAGE_CONNECTION_STRING=\"" + connection + "\"",
        R"({"connectionString": ")" + connection + "\"}",
        R"([{"keyName": "key1", "value": ")" + kKey + "\"}]"}) {
    EXPECT_EQ(ParseCredentials(text, "shop"), Credentials{.secret_access_key = kKey}) << text;
  }
}

TEST(AzureKeys, MayBeASasTokenInAnyForm) {
  for (const char* text :
       {"sv=1&sig=a%2Bb", "\"?sv=1&sig=a+b\"\n",
        "https://shop.blob.core.windows.net/events?sv=1&sig=a%2Bb",
        "AZURE_STORAGE_SAS_TOKEN='sv=1&sig=a%2Bb'",
        "BlobEndpoint=https://shop.test/;SharedAccessSignature=sv=1&sig=a%2Bb"}) {
    EXPECT_EQ(ParseCredentials(text, "shop"), Credentials{.sas = "sv=1&sig=a%2Bb"}) << text;
  }
}

TEST(AzureKeys, AreRefusedWithoutBeingQuoted) {
  const NamedValues cases = {
      {"", "either an account key or"},
      {"AWS_SECRET_ACCESS_KEY=hunter22", "either an account key or"},
      {"key=hunter22\nsig=a", "either an account key or"},
      {"key=hunter22\nkey=hunter23", "two different"},
      {"AccountName=other;AccountKey=hunter22", "not for the storage account shop"},
      {"AZURE_STORAGE_KEY=hunter2", "not Base64"},
      {"AZURE_STORAGE_SAS_TOKEN=sv=hunter2", "the whole query"},
      {"sp=rcdl&sig=hunter2", "the permissions rwdl"}};
  for (const auto& [text, words] : cases) {
    const auto keys = ParseCredentials(text, "shop");
    ASSERT_FALSE(keys) << text;
    EXPECT_THAT(keys.error().message, testing::HasSubstr(words));
    EXPECT_FALSE(keys.error().message.contains("hunter2"));
  }
}

}  // namespace
}  // namespace weir::cloud::azure
