// SPDX-License-Identifier: Apache-2.0
#include "common/host/certificates/issuer.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "common/host/certificates/x509.h"

namespace weir::host {
namespace {

constexpr Validity kValidity{{1'700'000'000'000}, {2'900'000'000'000}};

class IssuerTest : public testing::Test {
 protected:
  static CertificateDescription Describe(const Result<CertifiedKey>& issued) {
    return DescribeCertificates(issued.value().certificate).value().at(0);
  }

  const CertifiedKey authority_ = CreateAuthority("prod", kValidity).value();
  const security::ProcessIdentity node_{.cluster = "prod", .id = 3};
};

TEST_F(IssuerTest, DescribesWhatItIssued) {
  const CertificateDescription authority = Describe(authority_);
  EXPECT_TRUE(authority.is_authority);
  EXPECT_EQ(authority.cluster, "prod");

  const CertificateDescription node = Describe(
      IssueProcessCertificate(authority_, node_, {"*.a.example", "10.0.0.1", "[::1]"}, kValidity));
  EXPECT_FALSE(node.is_authority);
  EXPECT_EQ(node.issuer, authority.subject);
  EXPECT_EQ(node.process, node_);
  EXPECT_THAT(node.hosts, testing::ElementsAre("*.a.example", "10.0.0.1", "::1"));
  EXPECT_EQ(node.validity.not_before, kValidity.not_before);
  EXPECT_EQ(node.validity.not_after, kValidity.not_after);

  const CertificateDescription user =
      Describe(IssueUserCertificate(authority_, "alice", kValidity));
  EXPECT_EQ(user.subject, "CN=alice");
  EXPECT_FALSE(user.process);
}

TEST_F(IssuerTest, RefusesNamesThatWouldMeanSomethingElse) {
  EXPECT_FALSE(CreateAuthority("a/b", kValidity));
  EXPECT_FALSE(IssueUserCertificate(authority_, "alice,O=admin", kValidity));
  EXPECT_FALSE(IssueUserCertificate(authority_, "", kValidity));
  for (const char* host : {"a,URI:weir://prod/controller/1", "a.example:9092", "", "*"}) {
    EXPECT_FALSE(IssueProcessCertificate(authority_, node_, {host}, kValidity)) << host;
  }
}

TEST_F(IssuerTest, SignsOnlyWithAnAuthorityAndItsKey) {
  const CertifiedKey other = CreateAuthority("other", kValidity).value();
  EXPECT_FALSE(IssueUserCertificate({authority_.certificate, other.key}, "bob", kValidity));
  const CertifiedKey user = IssueUserCertificate(authority_, "alice", kValidity).value();
  EXPECT_FALSE(IssueUserCertificate(user, "bob", kValidity));
  const CertifiedKey bundle{authority_.certificate + other.certificate, other.key};
  EXPECT_EQ(Describe(IssueUserCertificate(bundle, "bob", kValidity)).issuer,
            Describe(other).subject);
}

TEST(DistinguishedName, IsSpelledAsInJava) {
  const Owned<X509_NAME, X509_NAME_free> name(X509_NAME_new());
  auto add = [&](const char* field, std::string_view value) {
    ASSERT_EQ(X509_NAME_add_entry_by_txt(name.get(), field, MBSTRING_UTF8,
                                         reinterpret_cast<const unsigned char*>(value.data()),
                                         static_cast<int>(value.size()), -1, 0),
              1);
  };
  add("O", " Zoë, Inc");
  add("CN", "a=b\n");
  add("emailAddress", "a@b");
  EXPECT_EQ(DistinguishedName(name.get()),
            R"(1.2.840.113549.1.9.1=#1603614062,CN=a\=b\0a,O=\ Zoë\, Inc)");
}

}  // namespace
}  // namespace weir::host
