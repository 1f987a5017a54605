// SPDX-License-Identifier: Apache-2.0
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <map>

#include "common/host/posix/bucket/bucket_flags.h"
#include "common/host/posix/bucket/store_fixture.h"

namespace weir::cloud {
namespace {

// Every endpoint here is a server that the test has started on loopback.
class AzureCredentials : public testing::Test {
 protected:
  AzureCredentials() { std::filesystem::create_directories(folder_); }
  ~AzureCredentials() override { std::filesystem::remove_all(folder_); }

  BucketConfig Configured(const std::string& source,
                          std::map<std::string, std::string> variables = {}) const {
    const BucketFlags flags{
        .bucket = "azure://shop/events", .endpoint = blobs_.url(), .credentials = source};
    return ParseBucketFlags(flags, [&](const char* name) { return variables[name]; })
        .value()
        .value();
  }

  std::string Write(const std::string& name, const std::string& text) const {
    std::ofstream(folder_ / "partial") << text;
    std::filesystem::rename(folder_ / "partial", folder_ / name);
    return folder_ / name;
  }

  static bool Presents(TestStore& store, const std::string& proof) {
    return store.RunUntil([&] { return store.Get("key") == proof; });
  }

  const std::filesystem::path folder_ = std::filesystem::path(testing::TempDir()) / "azure";
  const ScriptedServer blobs_{[](const httplib::Request& request, auto& response, int) {
    response.body = request.get_header_value("Authorization") + request.get_param_value("sig");
    if (response.body == "Bearer revoked")
      RespondWithError(response, 401, "InvalidAuthenticationInfo");
  }};
};

TEST_F(AzureCredentials, FollowASecretThatIsRotated) {
  Write("AZURE_STORAGE_SAS_TOKEN", "?sv=1&sig=old\n");
  TestStore store(Configured("file:" + folder_.string()));
  EXPECT_EQ(store.Get("key"), "old");
  Write("AZURE_STORAGE_SAS_TOKEN", "sv=1&sig=new");
  EXPECT_TRUE(Presents(store, "new"));
}

TEST_F(AzureCredentials, OfAManagedIdentityAreRenewedWhenTheStoreRejectsThem) {
  const ScriptedServer imds([](const httplib::Request& request, auto& response, int number) {
    EXPECT_EQ(request.target,
              "/metadata/identity/oauth2/token?api-version=2018-02-01&client_id=app"
              "&resource=https%3A%2F%2Fstorage.azure.com%2F");
    EXPECT_EQ(request.get_header_value("Metadata"), "true");
    if (number == 2) response.status = 410;
    response.body = number == 1 ? R"({"access_token": "revoked"})" : R"({"access_token": "new"})";
  });
  TestStore store(Configured("managed-identity", {{"AZURE_POD_IDENTITY_AUTHORITY_HOST", imds.url()},
                                                  {"AZURE_CLIENT_ID", "app"}}));
  EXPECT_TRUE(Presents(store, "Bearer new"));
}

TEST_F(AzureCredentials, OfAContainerAppExplainARefusal) {
  const ScriptedServer endpoint([](const httplib::Request& request, auto& response, int) {
    EXPECT_EQ(request.get_param_value("api-version"), "2019-08-01");
    response.status = 400;
    response.body = R"({"message": "not )" + request.get_header_value("X-IDENTITY-HEADER") + "\"}";
  });
  TestStore store(
      Configured("managed-identity", {{"AZURE_POD_IDENTITY_AUTHORITY_HOST", endpoint.url()},
                                      {"IDENTITY_ENDPOINT", endpoint.url() + "/msi/token"},
                                      {"IDENTITY_HEADER", "hunter2"}}));
  EXPECT_THAT(host::ErrorOf(store.Get("key")),
              testing::HasSubstr("status 400 and no token: not ***"));
}

TEST_F(AzureCredentials, OfAWorkloadIdentityUseTheCurrentAssertion) {
  const ScriptedServer entra([](const httplib::Request& request, auto& response, int) {
    EXPECT_EQ(request.method + request.path, "POST/tenant/oauth2/v2.0/token");
    EXPECT_EQ(request.get_param_value("client_id"), "app");
    EXPECT_EQ(request.get_param_value("scope"), "https://storage.azure.com/.default");
    response.body = R"({"expires_in": 1, "access_token": "for-)" +
                    request.get_param_value("client_assertion") + "\"}";
  });
  TestStore store(
      Configured("workload-identity", {{"AZURE_AUTHORITY_HOST", entra.url() + "/"},
                                       {"AZURE_TENANT_ID", "tenant"},
                                       {"AZURE_CLIENT_ID", "app"},
                                       {"AZURE_FEDERATED_TOKEN_FILE", Write("token", "first\n")}}));
  EXPECT_EQ(store.Get("key"), "Bearer for-first");
  Write("token", "second");
  EXPECT_TRUE(Presents(store, "Bearer for-second"));
}

}  // namespace
}  // namespace weir::cloud
