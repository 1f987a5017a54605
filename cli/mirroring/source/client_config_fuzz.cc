// SPDX-License-Identifier: Apache-2.0
// Any bytes as a client's configuration file, and as a PEM file.
#include <glog/logging.h>

#include "cli/mirroring/source/client_config.h"
#include "cli/mirroring/source/pem_blocks.h"
#include "cli/mirroring/source/properties.h"
#include "common/text/text_file.h"
#include "common/text/utf8.h"
#include "tests/fuzz/target.h"

namespace weir::fuzz {
namespace {

void Feed(std::string_view input) {
  const std::string text = DecodeText(std::string(input)).value_or("");
  const auto properties = cli::ParseProperties(text);
  for (const auto& [key, value] : properties.value_or(cli::Properties())) {
    CHECK(IsUtf8(value));
  }
  if (const auto config = cli::ParseClientConfig(text); config && config->settings.password) {
    CHECK(config->settings.mechanism.has_value());
  }
  if (const auto certificates = cli::CertificatesIn(input)) {
    CHECK(!cli::PrivateKeyIn(*certificates));
    CHECK(cli::CertificatesIn(*certificates) == certificates);
  }
  if (const auto key = cli::PrivateKeyIn(input)) CHECK(!cli::CertificatesIn(*key));
}

}  // namespace

Target MakeTarget() {
  return {
      .seeds = {"\xEF\xBB\xBF# a\r\nbootstrap.servers : a:1\r\nsecurity.protocol=SASL_SSL\r\n"
                "sasl.mechanism=PLAIN\nsasl.jaas.config=M required \\\n  username='a' \\\n"
                "  password=\"\\\\\"\\u00e9\\ud83d\\ude00\";\n",
                "security.protocol=sasl_plaintext\nsasl.mechanisms=OAUTHBEARER\n"
                "sasl.oauthbearer.client.secret=a\\b\nconfig.providers=file\n"
                "schema.registry.url=https://a:b%40@r:1,https://s\n",
                "security.protocol=SSL\nssl.keystore.key=-----BEGIN CERTIFICATE-----\\\nQUJD\\\n"
                "-----END CERTIFICATE----- -----BEGIN PRIVATE KEY-----REVG"
                "-----END PRIVATE KEY-----"},
      .feed = Feed,
      .bytes_per_byte_max = 256,
      .inputs = 3'000};
}

}  // namespace weir::fuzz
