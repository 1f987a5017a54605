// SPDX-License-Identifier: Apache-2.0
// AWS Signature Version 4, for S3. libcurl's own signing does not serve: version 8.14 gets a query
// with "%2B" wrong, which continuation tokens contain, and 7.88 signs a header that is removed.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "common/base/time.h"
#include "common/host/posix/bucket/protocol/credentials.h"
#include "common/host/posix/bucket/protocol/http_message.h"

namespace weir::cloud::s3 {

struct RequestToSign {
  std::string method;
  // Both are encoded.
  std::string path;
  std::string query;
  // With "host". Values have no blanks at their ends, and none in a row.
  Headers headers;
};

// Returns the headers, all of them signed, together with those that the signature adds. Without an
// x-amz-content-sha256 header, the request must have no body.
Headers Sign(RequestToSign request, const Credentials& credentials, const std::string& region,
             WallTime now);

}  // namespace weir::cloud::s3
