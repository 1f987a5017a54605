// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/bucket/azure/shared_key.h"

#include "common/base/strings.h"
#include "common/security/sasl/scram_keys.h"

namespace weir::cloud::azure {

std::string SharedKeyAuthorization(const HttpRequest& request, const Resource& resource,
                                   const std::string& key) {
  Headers headers = request.headers;
  if (const size_t size = SizeOf(request.body)) headers["content-length"] = std::to_string(size);
  std::string text = request.method + "\n";
  for (const char* name :
       {"content-encoding", "content-language", "content-length", "content-md5", "content-type",
        "date", "if-modified-since", "if-match", "if-none-match", "if-unmodified-since", "range"}) {
    text += headers[name] + "\n";
  }
  for (const auto& [name, value] : headers) {
    if (name.starts_with("x-ms-")) text += name + ":" + value + "\n";
  }
  text += "/" + resource.account + resource.path;
  for (const auto& [name, value] : resource.query) text += "\n" + name + ":" + value;
  const std::string signature =
      security::Hmac(security::ScramMechanism::kSha256, DecodeBase64(key).value_or(""), text);
  return "SharedKey " + resource.account + ":" + EncodeBase64(signature);
}

}  // namespace weir::cloud::azure
