// SPDX-License-Identifier: Apache-2.0
#include "cli/setup/secrets.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <nlohmann/json.hpp>
#include <string>

#include "common/base/strings.h"
#include "common/host/certificates/issuer.h"

namespace weir::setup {
namespace {

using Json = nlohmann::json;
using locate::Verb;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Key;
using testing::UnorderedElementsAre;

class Secrets : public testing::Test {
 protected:
  Result<void> Ensure() {
    return EnsureSecrets(request_,
                         [this](Verb verb, const std::string& path, const std::string& json) {
                           return verb == Verb::kGet ? Read(path) : Write(verb, Json::parse(json));
                         });
  }

  Result<std::string> Read(const std::string& path) {
    if (path.starts_with("pods?")) return Json{{"items", pods_}}.dump();
    const std::string name = path.substr(path.find('/') + 1);
    if (name == unreadable_) return Fail(Error::Kind::kUnavailable, "forbidden");
    if (!secrets_.contains(name)) return Fail(Error::Kind::kNotFound, name);
    return secrets_[name].dump();
  }

  Result<std::string> Write(Verb verb, const Json& secret) {
    if (writes_left_-- == 0) return Fail(Error::Kind::kUnavailable, "unreachable");
    const std::string name = secret["metadata"]["name"];
    EXPECT_EQ(secrets_.contains(name), verb == Verb::kUpdate) << name;
    secrets_[name] = secret;
    return secret.dump();
  }

  std::string Value(const std::string& name, const std::string& key) {
    return DecodeBase64(secrets_[name]["data"].value(key, "")).value_or("");
  }

  host::CertificateDescription Certificate(const std::string& holder) {
    return host::DescribeCertificates(Value("weir-tls-" + holder, "tls.crt")).value().front();
  }

  void AddPod(const std::string& variable) {
    Json pod = {{"metadata", {{"name", "weir-nodes-0"}}}, {"status", {{"phase", "Running"}}}};
    pod["spec"]["containers"][0]["env"][0]["name"] = variable;
    pods_.push_back(pod);
  }

  SecretsRequest request_{.cluster = "there",
                          .node_hosts = {"weir", "*.weir-nodes.there.svc"},
                          .controller_hosts = {"weir-controller-seeds"},
                          .password = "first",
                          .now = {1'800'000'000'000}};
  std::map<std::string, Json> secrets_;
  Json pods_ = Json::array();
  std::string unreadable_;
  int writes_left_ = -1;
};

TEST_F(Secrets, AreCreatedInAnEmptyNamespace) {
  ASSERT_TRUE(Ensure());
  EXPECT_EQ(Value("weir-admin", "password"), "first");
  EXPECT_THAT(Certificate("node").uris, ElementsAre("weir://there/node/any"));
  EXPECT_THAT(Certificate("controller").uris, ElementsAre("weir://there/controller/any"));
  EXPECT_EQ(Certificate("node").hosts, request_.node_hosts);
  EXPECT_EQ(Certificate("admin").subject, "CN=admin");
  EXPECT_EQ(Certificate("prometheus").subject, "CN=prometheus");
}

TEST_F(Secrets, StayTheSameInALaterRun) {
  ASSERT_TRUE(Ensure());
  const auto before = secrets_;
  request_.password = "second";
  AddPod("WEIR_TLS_CERT");
  ASSERT_TRUE(Ensure());
  EXPECT_EQ(secrets_, before);
}

TEST_F(Secrets, HaveOneAuthorityAfterAnInterruptedRun) {
  for (int writes = 0; writes < 6; ++writes) {
    secrets_.clear();
    writes_left_ = writes;
    ASSERT_FALSE(Ensure());
    ASSERT_TRUE(Ensure());
    for (const std::string holder : {"node", "controller", "admin", "prometheus"}) {
      EXPECT_EQ(Value("weir-tls-" + holder, "ca.crt"), Value("weir-authority", "tls.crt"));
    }
    EXPECT_EQ(secrets_.size(), 6U);
  }
}

TEST_F(Secrets, GainANewHostAndKeepTheOthers) {
  ASSERT_TRUE(Ensure());
  auto before = secrets_;
  request_.node_hosts = {"weir", "192.0.2.1"};
  ASSERT_TRUE(Ensure());
  EXPECT_THAT(Certificate("node").hosts,
              UnorderedElementsAre("weir", "*.weir-nodes.there.svc", "192.0.2.1"));
  before["weir-tls-node"] = secrets_["weir-tls-node"];
  EXPECT_EQ(secrets_, before);
}

TEST_F(Secrets, OfAnotherIssuerAreLeftAlone) {
  for (const bool has_authority : {true, false}) {
    secrets_.clear();
    ASSERT_TRUE(Ensure());
    if (!has_authority) secrets_.erase("weir-authority");
    secrets_["weir-tls-admin"]["data"]["ca.crt"] = EncodeBase64("another");
    secrets_.erase("weir-tls-node");
    const auto before = secrets_;
    ASSERT_TRUE(Ensure());
    EXPECT_EQ(secrets_, before);
  }
}

TEST_F(Secrets, AreOnlyThePasswordWithCertManager) {
  request_.uses_cert_manager = true;
  ASSERT_TRUE(Ensure());
  EXPECT_THAT(secrets_, ElementsAre(Key("weir-admin")));
}

TEST_F(Secrets, ThatCannotBeReadDoNotCountAsMissing) {
  unreadable_ = "weir-tls-prometheus";
  EXPECT_FALSE(Ensure());
  EXPECT_TRUE(secrets_.empty());
}

TEST_F(Secrets, AreRefusedToAPlaintextClusterUnlessItMigrates) {
  AddPod("POD_NAME");
  const auto refused = Ensure();
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().message, HasSubstr("security.enabled=false"));
  EXPECT_TRUE(secrets_.empty());
  request_.is_migrating = true;
  EXPECT_TRUE(Ensure());
}

TEST_F(Secrets, DoNotWaitForThePodsOfAnUninstalledCluster) {
  AddPod("POD_NAME");
  pods_[0]["metadata"]["deletionTimestamp"] = "2027-01-01T00:00:00Z";
  EXPECT_TRUE(Ensure());
}

}  // namespace
}  // namespace weir::setup
