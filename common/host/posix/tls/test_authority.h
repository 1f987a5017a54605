// SPDX-License-Identifier: Apache-2.0
// For tests: an authority in a temporary folder, which issues certificates into files there.
#pragma once

#include <glog/logging.h>

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "common/host/certificates/issuer.h"
#include "common/host/posix/system_clock.h"
#include "common/host/posix/tls/tls_config.h"
#include "common/host/posix/transport_security.h"

namespace weir::host {

// Both are counted from now.
inline Validity ValidFor(std::chrono::milliseconds until = std::chrono::hours(24),
                         std::chrono::milliseconds from = std::chrono::hours(-24)) {
  const int64_t now = SystemClock().WallNow().ms;
  return {{now + from.count()}, {now + until.count()}};
}

template <class T>
T Valid(Result<T> result) {
  CHECK(result) << result.error();
  return std::move(*result);
}

class TestAuthority {
 public:
  explicit TestAuthority(const std::string& cluster = "test")
      : own_(Valid(CreateAuthority(cluster, ValidFor(std::chrono::hours(48))))) {
    const char* base = std::getenv("TEST_TMPDIR");
    folder_ = std::string(base != nullptr ? base : "/tmp") + "/authority.XXXXXX";
    CHECK(mkdtemp(folder_.data()) != nullptr);
    path_ = Save(own_.certificate);
  }
  ~TestAuthority() { std::filesystem::remove_all(folder_); }
  TestAuthority(const TestAuthority&) = delete;
  TestAuthority& operator=(const TestAuthority&) = delete;

  const std::string& folder() const { return folder_; }
  const std::string& path() const { return path_; }
  const std::string& pem() const { return own_.certificate; }

  // Returns the path of a new file.
  std::string Save(const std::string& text) {
    std::string path = folder_ + "/" + std::to_string(++files_) + ".pem";
    std::ofstream(path) << text;
    return path;
  }

  security::TlsFiles Process(const std::string& uri, Validity validity = ValidFor(),
                             const std::vector<std::string>& hosts = {"127.0.0.1"}) {
    const auto process = security::ParseProcessUri(uri);
    CHECK(process) << uri;
    return SaveAll(IssueProcessCertificate(own_, *process, hosts, validity));
  }
  security::TlsFiles User(const std::string& name, Validity validity = ValidFor()) {
    return SaveAll(IssueUserCertificate(own_, name, validity));
  }

  // A revocation list as PEM.
  std::string Revoking(const std::vector<security::TlsFiles>& holders) const {
    std::vector<std::string> certificates;
    for (const security::TlsFiles& files : holders) {
      certificates.push_back(Valid(ReadPemFile({files.certificate, ""})));
    }
    return Valid(Revoke(own_, "", certificates, SystemClock().WallNow()));
  }
  // Of node `id` of the cluster "test", with TLS required between processes.
  std::shared_ptr<TlsCredentials> NodeCredentials(int32_t id) {
    return Valid(
        LoadServiceCredentials({.internal = Process("weir://test/node/" + std::to_string(id)),
                                .internal_mode = security::InternalTls::kRequire},
                               security::ProcessRole::kNode, id, {}));
  }

 private:
  security::TlsFiles SaveAll(Result<CertifiedKey> issued) {
    const CertifiedKey pair = Valid(std::move(issued));
    return {Save(pair.certificate), Save(pair.key), path_};
  }

  const CertifiedKey own_;
  std::string folder_;
  std::string path_;
  int files_ = 0;
};

}  // namespace weir::host
