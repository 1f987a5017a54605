// SPDX-License-Identifier: Apache-2.0
// The two syntaxes in a Kafka client's configuration file: Java's properties, and JAAS. Pure.
// No error quotes the text, which has passwords.
#pragma once

#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>

#include "common/base/error.h"

namespace weir::cli {

using Properties = std::map<std::string, std::string, std::less<>>;

// The text is as DecodeText gives it. Values are UTF-8, and trimmed as Kafka trims them. In the
// values of `literal_keys`, a backslash stands for itself, as it does for librdkafka.
Result<Properties> ParseProperties(std::string_view text,
                                   std::span<const std::string_view> literal_keys = {});

struct JaasEntry {
  std::string login_module;
  Properties options;
};

// `MODULE required name="value" ...;`
Result<JaasEntry> ParseJaas(std::string_view text);

}  // namespace weir::cli
