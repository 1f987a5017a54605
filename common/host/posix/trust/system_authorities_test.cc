// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/trust/system_authorities.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

namespace weir::host {
namespace {

class SystemAuthoritiesTest : public testing::Test {
 protected:
  void SetUp() override { ASSERT_NE(mkdtemp(root_.data()), nullptr); }
  void TearDown() override { std::filesystem::remove_all(root_); }

  std::string Create(const std::string& name) const {
    const std::filesystem::path path = root_ + name;
    std::filesystem::create_directories(path.parent_path());
    std::ofstream(path) << "\n";
    return path;
  }

  std::string root_ = testing::TempDir() + "/root-XXXXXX";
};

TEST_F(SystemAuthoritiesTest, FindsTheBundleOfEachDistribution) {
  for (const char* name : {"/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt",
                           "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
                           "/etc/ssl/ca-bundle.pem", "/etc/ssl/cert.pem"}) {
    EXPECT_EQ(FindSystemBundle(root_), std::nullopt);
    const std::string bundle = Create(name);
    EXPECT_EQ(FindSystemBundle(root_), bundle);
    std::filesystem::remove(bundle);
  }
}

TEST_F(SystemAuthoritiesTest, SkipsALinkThatLeadsNowhere) {
  std::filesystem::create_directories(root_ + "/etc/ssl/certs");
  std::filesystem::create_symlink("gone", root_ + "/etc/ssl/certs/ca-certificates.crt");
  const std::string bundle = Create("/etc/ssl/ca-bundle.pem");
  EXPECT_EQ(FindSystemBundle(root_), bundle);
}

}  // namespace
}  // namespace weir::host
