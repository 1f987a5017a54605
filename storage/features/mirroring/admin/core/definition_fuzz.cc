// SPDX-License-Identifier: Apache-2.0
// Any text as the addresses, URLs and PEM texts of a mirror. What is accepted is accepted again,
// unchanged, because an update checks the stored definition once more.
#include <glog/logging.h>

#include <string>
#include <vector>

#include "storage/features/mirroring/admin/core/source_fields.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

template <class Normalize>
void CheckIdempotent(std::string text, Normalize normalize) {
  if (!normalize(text)) return;
  std::string again = text;
  CHECK(normalize(again));
  CHECK_EQ(again, text);
}

Answer<void> NormalizeList(std::string& text) {
  admin::v1::MirrorSource source;
  source.add_bootstrap_servers(text);
  const Answer<void> valid = mirror::NormalizeAddresses(source);
  text.clear();
  for (const std::string& address : source.bootstrap_servers()) text += address + ",";
  return valid;
}

void Feed(std::string_view input) {
  const std::string text(input);
  CheckIdempotent(text, NormalizeList);
  CheckIdempotent(text, mirror::NormalizePrivateKey);
  CheckIdempotent(text, [](std::string& pem) { return mirror::NormalizeCertificates("pem", pem); });
  CheckIdempotent(text, [](std::string& url) { return mirror::NormalizeUrl("url", url, true); });
}

}  // namespace

Target MakeTarget() {
  return {.seeds = {"SSL://kafka-1:9093, [fe80::1%eth0]:9093", "https://login:8443/token?p=a",
                    "-----BEGIN CERTIFICATE-----\r\nQUJD\r\n-----END CERTIFICATE-----",
                    "-----BEGIN PRIVATE KEY-----\\nQUJD\\n-----END PRIVATE KEY-----\\n"},
          .feed = Feed};
}

}  // namespace weir::fuzz
