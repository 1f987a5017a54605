// SPDX-License-Identifier: Apache-2.0
// Finds the certificate authorities that the system trusts. OpenSSL and libcurl look only where
// the distribution that built them stores those, and the tarball runs on other distributions too.
// Any thread may call these functions.
#pragma once

#include <openssl/types.h>

#include <optional>
#include <string>

namespace weir::host {

struct SystemAuthorities {
  // A PEM bundle.
  std::optional<std::string> file;
  // Certificates that are named by their hashes.
  std::optional<std::string> directory;
};

// SSL_CERT_FILE replaces the distribution's bundle. As in OpenSSL, it does not replace the
// directory, which is SSL_CERT_DIR or OpenSSL's own. A test passes a `root` to search below.
SystemAuthorities FindSystemAuthorities(const std::string& root = "");

// Adds them to the authorities of `tls`. It is not a failure if the system has none.
bool TrustSystemAuthorities(SSL_CTX* tls);

}  // namespace weir::host
