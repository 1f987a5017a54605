// SPDX-License-Identifier: Apache-2.0
// A directory with a certificate authority (ca.crt, ca.key) and what it has issued (NAME.crt,
// NAME.key). Only their owner can read new keys.
#pragma once

#include <string>
#include <vector>

#include "common/base/error.h"
#include "common/base/time.h"
#include "common/host/certificates/issuer.h"
#include "common/security/identity.h"

namespace weir::cli {

inline constexpr int kCertificateDays = 365;
inline constexpr int kAuthorityDays = 3650;
inline constexpr char kAuthorityName[] = "ca";
inline constexpr char kAdminUser[] = "admin";
// With these rules, the principal of a user's certificate is User:NAME.
inline constexpr char kPrincipalMappingRules[] = "RULE:^CN=([^,]*)$/$1/,DEFAULT";

// "node-3", "controller-any".
std::string FileNameOf(const security::ProcessIdentity& process);

// Of the certificates in a PEM file.
Result<std::vector<host::CertificateDescription>> DescribeFile(const std::string& path);

class CertificateDirectory {
 public:
  CertificateDirectory(std::string path, WallTime now) : path_(std::move(path)), now_(now) {}

  std::string CertificatePath(const std::string& name) const;
  std::string KeyPath(const std::string& name) const;
  std::string RevocationListPath() const;

  bool HasAuthority() const;
  // kInUse if there is one: it is never replaced.
  Result<void> CreateAuthority(const std::string& cluster, int days) const;

  // Both replace an earlier certificate of that name, and its key. No certificate outlasts the
  // authority. Without a cluster in `process`, it is the authority's; without `hosts`, those of
  // the earlier certificate are kept.
  Result<void> IssueProcess(security::ProcessIdentity process, std::vector<std::string> hosts,
                            int days) const;
  Result<void> IssueUser(const std::string& name, int days) const;
  // Adds the certificates in these files to ca.crl, which it creates if it is missing.
  Result<void> Revoke(const std::vector<std::string>& files) const;

 private:
  struct Authority {
    host::CertifiedKey files;
    std::string cluster;
    WallTime not_after;
  };

  Result<Authority> ReadAuthority() const;
  host::Validity ValidityFor(int days, WallTime limit) const;
  Result<void> Store(const std::string& name, const Result<host::CertifiedKey>& issued) const;

  const std::string path_;
  const WallTime now_;
};

}  // namespace weir::cli
