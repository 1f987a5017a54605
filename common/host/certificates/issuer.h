// SPDX-License-Identifier: Apache-2.0
// A small certificate authority: creates ECDSA P-256 keys and certificates as PEM text, and
// describes certificates. Touches no file and no clock. Any thread. Every error is kInvalid.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/error.h"
#include "common/base/time.h"
#include "common/security/identity.h"

namespace weir::host {

// Both are PEM. The key is unencrypted PKCS #8, which Java reads too.
struct CertifiedKey {
  std::string certificate;
  std::string key;
};

// Begin it a little in the past: the clocks of other machines may be behind.
struct Validity {
  WallTime not_before;
  WallTime not_after;
};

// `cluster` has 1 to 63 letters, digits, ".", "_" and "-".
Result<CertifiedKey> CreateAuthority(std::string_view cluster, Validity validity);

// For a server and a client alike. `hosts` are DNS names, wildcards such as *.example.com, and IP
// addresses. The subject is OU=node-3,O=CLUSTER: without a CN, no rule maps it to a user's name.
Result<CertifiedKey> IssueProcessCertificate(const CertifiedKey& authority,
                                             const security::ProcessIdentity& process,
                                             const std::vector<std::string>& hosts,
                                             Validity validity);

// For a client only. The subject is CN=`name`.
Result<CertifiedKey> IssueUserCertificate(const CertifiedKey& authority, std::string_view name,
                                          Validity validity);

// A revocation list as PEM, with the entries of `earlier_list` and the first certificate of each of
// `certificates`, which the authority must have issued. `earlier_list` may be empty.
Result<std::string> Revoke(const CertifiedKey& authority, std::string_view earlier_list,
                           const std::vector<std::string>& certificates, WallTime now);

struct CertificateDescription {
  // In the form of RFC 2253.
  std::string subject;
  std::string issuer;
  Validity validity;
  bool is_authority = false;
  // Of a process, or of an authority from CreateAuthority; else empty.
  std::string cluster;
  std::optional<security::ProcessIdentity> process;
  // DNS names and IP addresses.
  std::vector<std::string> hosts;
  std::vector<std::string> uris;
  // SHA-256, as OpenSSL prints it.
  std::string fingerprint;
};

// Every certificate in `pem`; at least one.
Result<std::vector<CertificateDescription>> DescribeCertificates(std::string_view pem);

}  // namespace weir::host
