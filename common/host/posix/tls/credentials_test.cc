// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/tls/credentials.h"

#include <filesystem>
#include <fstream>
#include <iterator>

#include "common/host/posix/tls/tls_fixture.h"

namespace weir::host {
namespace {

using security::TlsFiles;
using security::TlsSettings;
using std::chrono::hours;
using testing::HasSubstr;

class CredentialsTest : public TlsFixture {
 protected:
  static std::string ErrorOf(const TlsSettings& settings,
                             const std::vector<AdvertisedHost>& hosts = {}) {
    const auto loaded = LoadServiceCredentials(settings, security::ProcessRole::kNode, 1, hosts);
    return loaded ? "" : loaded.error().message;
  }
  static std::string TextOf(const std::string& path) {
    std::ifstream in(path);
    return {std::istreambuf_iterator<char>(in), {}};
  }

  // As Kubernetes updates a Secret: a new folder, and one link that is replaced.
  TlsFiles Mount(const TlsFiles& files) {
    namespace fs = std::filesystem;
    const std::string base = authority_.folder();
    const std::string version = base + "/version" + std::to_string(++versions_);
    fs::create_directory(version);
    fs::copy_file(files.certificate, version + "/tls.crt");
    fs::copy_file(files.key, version + "/tls.key");
    fs::copy_file(files.authority, version + "/ca.crt");
    fs::create_directory_symlink(version, base + "/next");
    fs::rename(base + "/next", base + "/data");
    return {base + "/data/tls.crt", base + "/data/tls.key", base + "/data/ca.crt"};
  }

  TlsFiles node_ = authority_.Process("weir://test/node/1");
  int versions_ = 0;
};

TEST_F(CredentialsTest, NeedsCompleteFlags) {
  EXPECT_EQ(NodeWith({}), nullptr);
  EXPECT_EQ(ErrorOf({.internal = node_}), "");
  EXPECT_EQ(ErrorOf({.client = {node_.certificate, node_.key, ""}}), "");
  EXPECT_THAT(ErrorOf({.internal = {node_.certificate, node_.key, ""}}), HasSubstr("all three"));
  EXPECT_THAT(ErrorOf({.client = {node_.certificate, "", ""}}), HasSubstr("set both"));
  EXPECT_THAT(ErrorOf({.internal_mode = security::InternalTls::kAccept}),
              HasSubstr("--internal_tls needs a certificate"));
  EXPECT_THAT(ErrorOf({.client = {node_.certificate, node_.key, ""},
                       .client_auth = security::ClientAuth::kRequired}),
              HasSubstr("set --client_tls_ca"));
  EXPECT_FALSE(LoadClientCredentials({.certificate = node_.certificate}));
}

TEST_F(CredentialsTest, JudgesACertificateForClientsByItsWholeChain) {
  const auto signed_by = [&](Validity of_issuer) {
    const CertifiedKey issuer = Valid(CreateAuthority("test", of_issuer));
    const CertifiedKey leaf =
        Valid(IssueProcessCertificate(issuer, {.cluster = "test"}, {"127.0.0.1"}, ValidFor()));
    return TlsSettings{.client = {authority_.Save(leaf.certificate + issuer.certificate),
                                  authority_.Save(leaf.key), ""}};
  };
  EXPECT_THAT(ErrorOf(signed_by(ValidFor(hours(-1)))), HasSubstr("its intermediate"));
  const Validity soon = ValidFor(hours(1));
  EXPECT_EQ(NodeWith(signed_by(soon))->Statuses().at(0).not_after.ms / 1000,
            soon.not_after.ms / 1000);
}

TEST_F(CredentialsTest, SaysWhatIsWrongWithAFile) {
  const auto& [certificate, key, authority] = node_;
  auto error = [](const TlsFiles& files) { return ErrorOf({.internal = files}); };
  EXPECT_THAT(error({"/nowhere", key, authority}), HasSubstr("--tls_cert: cannot read /nowhere"));
  EXPECT_THAT(error({authority_.folder(), key, authority}), HasSubstr("cannot read"));
  EXPECT_THAT(error({key, key, authority}), HasSubstr("no certificate found"));
  EXPECT_THAT(error({certificate, certificate, authority}), HasSubstr("no private key found"));
  EXPECT_THAT(error({certificate, key, authority_.Save("")}), HasSubstr("no certificate found"));
  EXPECT_THAT(error({certificate, key,
                     authority_.Save(authority_.pem() + authority_.pem().substr(0, 200))}),
              HasSubstr("truncated"));
  EXPECT_THAT(error({certificate, authority_.User("alice").key, authority}),
              HasSubstr("does not match"));
}

TEST_F(CredentialsTest, ReadsOneFileWithCrlfForBothCertificateAndKey) {
  std::string text;
  for (const char c : "A comment\n" + TextOf(node_.key) + TextOf(node_.certificate)) {
    text += c == '\n' ? "\r\n" : std::string(1, c);
  }
  const std::string both = authority_.Save(text);
  EXPECT_EQ(ErrorOf({.internal = {both, both, node_.authority}}), "");
}

TEST_F(CredentialsTest, RefusesACertificateThatPeersWouldRefuse) {
  auto error = [this](const std::string& uri, Validity validity = ValidFor()) {
    return ErrorOf({.internal = authority_.Process(uri, validity)});
  };
  EXPECT_EQ(error("weir://test/node/any"), "");
  EXPECT_THAT(error("weir://test/node/2"), HasSubstr("but this is node 1"));
  EXPECT_THAT(error("weir://test/controller/1"), HasSubstr("but this is node 1"));
  EXPECT_THAT(error("weir://test/node/1", ValidFor(hours(-1))), HasSubstr("expired on"));
  EXPECT_THAT(error("weir://test/node/1", ValidFor(hours(2), hours(1))),
              HasSubstr("not valid before"));
  EXPECT_THAT(ErrorOf({.internal = authority_.User("alice")}), HasSubstr("not a server's"));
  const TestAuthority other;
  EXPECT_THAT(ErrorOf({.internal = {node_.certificate, node_.key, other.path()}}),
              HasSubstr("not signed by a valid authority in --tls_ca"));
}

TEST_F(CredentialsTest, NeedsAdvertisedHostsInTheCertificateForClients) {
  const TlsFiles named =
      authority_.Process("weir://test/node/1", ValidFor(), {"*.example.com", "::1"});
  const std::vector<AdvertisedHost> hosts = {{"a.example.com", "--advertise"},
                                             {"[::1]", "--other"}};
  EXPECT_EQ(ErrorOf({.internal = named}, hosts), "");
  EXPECT_EQ(ErrorOf({.internal = node_, .client = named}, hosts), "");
  EXPECT_THAT(ErrorOf({.internal = node_}, hosts),
              HasSubstr("--host a.example.com, or change --advertise"));
  EXPECT_THAT(ErrorOf({.internal = named, .client = node_}, hosts), HasSubstr("--client_tls_cert"));
}

TEST_F(CredentialsTest, FollowsASwappedLinkByItself) {
  const auto credentials = NodeWith({.internal = Mount(node_)});
  const Validity longer = ValidFor(hours(30));
  Mount(authority_.Process("weir://test/node/1", longer));
  RunUntil(
      [&] { return credentials->Statuses()[0].not_after.ms == longer.not_after.ms / 1000 * 1000; });
  ASSERT_EQ(credentials->Statuses().size(), 2u);
  EXPECT_EQ(credentials->Statuses()[1].use, "internal-authority");
}

TEST_F(CredentialsTest, KeepsTheOldFilesWhileTheNewOnesAreBad) {
  const auto credentials = NodeWith({.internal = Mount(node_)});
  const auto before = credentials->internal();
  auto error_after = [&](const TlsFiles& files) {
    Mount(files);
    credentials->Reload();
    EXPECT_EQ(credentials->internal(), before);
    return credentials->Statuses()[0].reload_error;
  };
  EXPECT_THAT(error_after({node_.certificate, authority_.User("bob").key, node_.authority}),
              HasSubstr("does not match"));
  EXPECT_THAT(error_after(authority_.Process("weir://other/node/1")), HasSubstr("belongs to test"));
  EXPECT_THAT(error_after(authority_.Process("weir://test/node/1", ValidFor(hours(-1)))),
              HasSubstr("expired"));
  EXPECT_EQ(error_after(node_), "");
}

TEST_F(CredentialsTest, RotatesTheAuthorityThroughABundle) {
  TestAuthority next;
  const std::string bundle = authority_.Save(authority_.pem() + next.pem());
  const auto credentials =
      NodeWith({.internal = Mount(node_), .internal_mode = security::InternalTls::kRequire});
  const Endpoint at = Valid(Start({.credentials = credentials}).network.Listen("127.0.0.1:0", {}));
  auto is_admitted = [&](TestAuthority& issuer) {
    TlsFiles files = issuer.User("alice");
    files.authority = bundle;
    const auto end = Connect(StartClient(files), at);
    // gRPC begins with its settings.
    RunUntil([&] { return end->end || !end->read.empty(); });
    return !end->read.empty();
  };
  EXPECT_FALSE(is_admitted(next));

  Mount({node_.certificate, node_.key, bundle});
  credentials->Reload();
  EXPECT_TRUE(is_admitted(next));
  EXPECT_TRUE(is_admitted(authority_));

  Mount(next.Process("weir://test/node/1"));
  credentials->Reload();
  EXPECT_TRUE(is_admitted(next));
  EXPECT_FALSE(is_admitted(authority_));
}

}  // namespace
}  // namespace weir::host
