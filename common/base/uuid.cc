// SPDX-License-Identifier: Apache-2.0
#include "common/base/uuid.h"

#include <algorithm>

#include "common/base/strings.h"

namespace weir {

Uuid Uuid::FromRandom(uint64_t high, uint64_t low) {
  Uuid uuid;
  for (int i = 0; i < 8; ++i) {
    uuid.bytes[i] = static_cast<uint8_t>(high >> (8 * (7 - i)));
    uuid.bytes[8 + i] = static_cast<uint8_t>(low >> (8 * (7 - i)));
  }
  uuid.bytes[6] = static_cast<uint8_t>((uuid.bytes[6] & 0x0f) | 0x40);
  uuid.bytes[8] = static_cast<uint8_t>((uuid.bytes[8] & 0x3f) | 0x80);
  return uuid;
}

std::optional<Uuid> Uuid::FromBytes(std::string_view bytes) {
  Uuid uuid;
  if (bytes.size() != uuid.bytes.size()) return std::nullopt;
  std::copy(bytes.begin(), bytes.end(), uuid.bytes.begin());
  return uuid;
}

std::optional<Uuid> Uuid::Parse(std::string_view text) {
  return DecodeBase64Url(text).and_then(FromBytes);
}

std::string Uuid::ToBytes() const { return std::string(bytes.begin(), bytes.end()); }

std::string Uuid::ToString() const {
  return EncodeBase64Url({reinterpret_cast<const char*>(bytes.data()), bytes.size()});
}

}  // namespace weir
