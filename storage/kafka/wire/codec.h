// SPDX-License-Identifier: Apache-2.0
// Messages of Kafka's protocol out of bytes and into bytes, in any of their versions. Strings that
// were decoded point into the bytes that they came from, which must outlive them; records share
// those bytes' owner. Pure.
#pragma once

#include "common/base/bytes.h"
#include "common/base/error_code.h"
#include "storage/kafka/wire/layout.h"

namespace weir::kafka {

// What a request may take of memory for each of its bytes, once it is decoded. A test holds every
// schema to it.
inline constexpr size_t kMemoryPerByteMax = 27;

// A message beside the version to write it in.
struct Part {
  const Message* message = nullptr;
  int version = 0;
  const void* value = nullptr;
};

template <class M>
Part PartOf(const M& value, int version) {
  return {&M::kMessage, version, &value};
}

// "FetchRequest version 12"
std::string NameOf(const Message& message, int version);
std::unexpected<Refusal> RefuseVersion(const Message& message, int version);

// Fills `into`, a fresh struct of `message`, and says how many bytes it took. What follows them is
// not looked at.
Answer<size_t> DecodeInto(const Message& message, int version, const Bytes& bytes, void* into);

template <class M>
Answer<M> Decode(const Bytes& bytes, int version) {
  M value;
  auto taken = DecodeInto(M::kMessage, version, bytes, &value);
  if (!taken) return std::unexpected(taken.error());
  return value;
}

// Its strings would point at what is gone.
template <class M>
Answer<M> Decode(Bytes&& bytes, int version) = delete;

// How many bytes EncodeParts will make. UNSUPPORTED_VERSION where a field says something that its
// version cannot tell.
Answer<size_t> SizeOf(std::span<const Part> parts);

// The parts one behind the other. All but records lies in one allocation; records are passed on as
// they are.
Answer<Pieces> EncodeParts(std::span<const Part> parts);

// The same as a frame: with its length, in four bytes, before it.
Answer<Pieces> EncodeFrame(std::span<const Part> parts);

template <class M>
Answer<Pieces> Encode(const M& value, int version) {
  Part part = PartOf(value, version);
  return EncodeParts({&part, 1});
}

}  // namespace weir::kafka
