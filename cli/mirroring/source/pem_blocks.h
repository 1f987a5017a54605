// SPDX-License-Identifier: Apache-2.0
// Takes certificates and keys out of PEM text. Pure. One file often has both, and a mirror shows
// its certificates but never its key. A properties file also joins the lines, which this undoes.
#pragma once

#include <string>
#include <string_view>

#include "common/base/error.h"

namespace weir::cli {

// For a Java key store, the error says how to convert it.
Result<std::string> CertificatesIn(std::string_view text);
// Refuses an encrypted key.
Result<std::string> PrivateKeyIn(std::string_view text);

}  // namespace weir::cli
