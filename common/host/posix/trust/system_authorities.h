// SPDX-License-Identifier: Apache-2.0
// Finds the certificate authorities that the system trusts. OpenSSL and libcurl look only where
// the distribution that built them stores those, and the tarball runs on other distributions too.
// Any thread may call these functions.
#pragma once

#include <openssl/types.h>

#include <optional>
#include <string>

namespace weir::host {

// The path of the distribution's PEM bundle. A test passes a `root` to search below.
std::optional<std::string> FindSystemBundle(const std::string& root = "");

// Adds that bundle to the authorities of `tls`, or SSL_CERT_FILE instead. It is not a failure if
// the system has none.
bool TrustSystemAuthorities(SSL_CTX* tls);

}  // namespace weir::host
