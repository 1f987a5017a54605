// SPDX-License-Identifier: Apache-2.0
// Certificate revocation lists (RFC 5280, section 5). Touches no file and no clock. Any thread.
// Every error is kInvalid.
#pragma once

#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/error.h"
#include "common/host/certificates/x509.h"

namespace weir::host {

using OwnedRevocationList = Owned<X509_CRL, X509_CRL_free>;

// At least one. The bytes are PEM text with any number of lists, or one list in DER.
Result<std::vector<OwnedRevocationList>> ParseRevocationLists(std::string_view bytes);

// The name of a certificate's issuer and its serial number, which together identify it.
std::string RevocationKeyOf(const X509* certificate);
// The keys of all certificates that the lists in `bytes` revoke.
Result<std::set<std::string>> RevokedBy(std::string_view bytes);

}  // namespace weir::host
