// SPDX-License-Identifier: Apache-2.0
// The numbers and UUIDs that Kafka's own serializers write, as text. Pure.
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace weir::cli {

struct PrimitiveCodec {
  std::string_view name;
  // Both return nothing for what is not of the type.
  std::optional<std::string> (*encode)(std::string_view text);
  std::optional<std::string> (*decode)(std::string_view bytes);
};

std::span<const PrimitiveCodec> PrimitiveCodecs();

// What `decode` has returned, as JSON: UUIDs, NaN and the infinities become strings.
std::string PrimitiveJson(const std::string& text);

}  // namespace weir::cli
