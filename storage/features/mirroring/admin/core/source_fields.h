// SPDX-License-Identifier: Apache-2.0
// Reads addresses, URLs and PEM texts as people paste them. Pure.
#pragma once

#include <string>
#include <string_view>

#include "common/base/error_code.h"
#include "proto/admin/mirrors.pb.h"

namespace weir::mirror {

// Splits lists, and removes blanks, duplicates and a listener's protocol, as in "SSL://host:9093".
// Such a protocol turns TLS on, and must not contradict the other fields.
Answer<void> NormalizeAddresses(admin::v1::MirrorSource& source);

// In these three, an empty text is valid. `field` is its name for an error.
Answer<void> NormalizeUrl(std::string_view field, std::string& url, bool may_have_query);
Answer<void> NormalizeCertificates(std::string_view field, std::string& pem);
Answer<void> NormalizePrivateKey(std::string& pem);

}  // namespace weir::mirror
