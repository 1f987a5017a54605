// SPDX-License-Identifier: Apache-2.0
#include "cli/lines/primitive_codec.h"

#include <array>
#include <bit>
#include <charconv>
#include <cstdint>

#include "common/base/strings.h"
#include "common/codec/big_endian.h"

namespace weir::cli {
namespace {

constexpr size_t kUuidBytes = 16;
constexpr size_t kUuidCharacters = 36;
constexpr std::array<size_t, 4> kUuidDashes = {8, 13, 18, 23};

template <class Number, class Bits = Number>
std::optional<std::string> EncodeNumber(std::string_view text) {
  text = TrimmedRight(TrimmedLeft(text, " "), " \n");
  Number number{};
  const auto [end, error] = std::from_chars(text.begin(), text.end(), number);
  if (error != std::errc() || end != text.end()) return std::nullopt;
  std::string bytes(sizeof(Bits), '\0');
  codec::StoreBigEndian(std::bit_cast<Bits>(number), bytes.data());
  return bytes;
}

template <class Number, class Bits = Number>
std::optional<std::string> DecodeNumber(std::string_view bytes) {
  if (bytes.size() != sizeof(Bits)) return std::nullopt;
  const auto number = std::bit_cast<Number>(codec::LoadBigEndian<Bits>(bytes.begin()));
  std::array<char, 32> text{};
  return std::string(text.begin(), std::to_chars(text.begin(), text.end(), number).ptr);
}

std::string UuidText(std::string_view bytes) {
  std::string text = LowerHex(bytes);
  for (const size_t at : kUuidDashes) text.insert(at, "-");
  return text;
}

// Kafka's UUIDSerializer writes the text, in lower case.
std::optional<std::string> EncodeUuid(std::string_view text) {
  std::string digits(text);
  std::erase(digits, '-');
  if (text.size() != kUuidCharacters || digits.size() != 2 * kUuidBytes) return std::nullopt;
  return FromHex(digits).transform(UuidText);
}

std::optional<std::string> DecodeUuid(std::string_view bytes) {
  return bytes.size() == kUuidBytes ? UuidText(bytes) : EncodeUuid(bytes);
}

constexpr auto kPrimitiveCodecs = std::to_array<PrimitiveCodec>({
    {"int16", EncodeNumber<int16_t>, DecodeNumber<int16_t>},
    {"int32", EncodeNumber<int32_t>, DecodeNumber<int32_t>},
    {"int64", EncodeNumber<int64_t>, DecodeNumber<int64_t>},
    {"float", EncodeNumber<float, int32_t>, DecodeNumber<float, int32_t>},
    {"double", EncodeNumber<double, int64_t>, DecodeNumber<double, int64_t>},
    {"uuid", EncodeUuid, DecodeUuid},
});

}  // namespace

std::span<const PrimitiveCodec> PrimitiveCodecs() { return kPrimitiveCodecs; }

std::string PrimitiveJson(const std::string& text) {
  return text.size() == kUuidCharacters || text.contains('n') ? '"' + text + '"' : text;
}

}  // namespace weir::cli
