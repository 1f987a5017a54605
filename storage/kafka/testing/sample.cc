// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/testing/sample.h"

#include "common/base/uuid.h"
#include "common/codec/big_endian.h"
#include "storage/kafka/schema/apis.h"
#include "storage/kafka/schema/headers.h"
#include "storage/kafka/wire/number.h"

namespace weir::kafka {
namespace {

// FNV-1a, in 64 bits.
uint64_t HashOf(std::string_view name) {
  uint64_t hash = 0xcbf29ce484222325;
  for (char c : name) hash = (hash ^ static_cast<uint8_t>(c)) * 0x100000001b3;
  return hash;
}

Uuid UuidOf(std::string_view name) {
  Uuid uuid;
  char* bytes = reinterpret_cast<char*>(uuid.bytes.data());
  codec::StoreBigEndian(HashOf(name), bytes);
  codec::StoreBigEndian(~HashOf(name), bytes + 8);
  return uuid;
}

class Sampler {
 public:
  Sampler(int version, SampleShape shape) : version_(version), shape_(shape) {}

  void Fill(const Layout& layout, std::byte* into) const {
    for (const Field& field : layout.fields) {
      // Samples are compared with those of Kafka's library, which lacks these fields.
      if (std::string_view(field.name).starts_with("weir_")) continue;
      bool is_left_out = shape_.is_bare && field.IsTaggedIn(version_);
      if (field.versions.Has(version_) && !is_left_out) Set(field, into + field.offset);
    }
  }

 private:
  void Set(const Field& field, std::byte* at) const {
    bool is_null = shape_.is_bare && field.nullable.Has(version_);
    if (field.holder == nullptr) return SetValue(field, is_null, at);
    if (is_null) return field.holder->make_null(at);
    size_t count = field.is_array ? (shape_.is_bare ? 0 : shape_.elements) : 1;
    std::byte* element = field.holder->fill(at, count);
    for (size_t i = 0; i < count; ++i, element += field.holder->element_bytes) {
      SetValue(field, false, element);
    }
  }

  void SetValue(const Field& field, bool is_null, std::byte* at) const {
    std::string_view name = field.name;
    switch (field.type) {
      case Type::kStruct:
        return Fill(*field.layout, at);
      case Type::kUuid:
        *reinterpret_cast<Uuid*>(at) = UuidOf(name);
        return;
      case Type::kString:
      case Type::kBytes:
        return Keep(field, is_null, name, at);
      case Type::kRecords:
        return Keep(field, is_null, Pieces{Bytes(nullptr, name)}, at);
      default:
        return SetNumber(field.type, static_cast<int64_t>(HashOf(name)), at);
    }
  }

  template <class T>
  static void Keep(const Field& field, bool is_null, T value, std::byte* at) {
    if (!field.is_optional || field.is_array) {
      *reinterpret_cast<T*>(at) = std::move(value);
    } else if (is_null) {
      reinterpret_cast<std::optional<T>*>(at)->reset();
    } else {
      *reinterpret_cast<std::optional<T>*>(at) = std::move(value);
    }
  }

  int version_;
  SampleShape shape_;
};

}  // namespace

std::shared_ptr<void> MakeFresh(const Message& message) {
  void* at = ::operator new(message.bytes);
  message.construct(at);
  return {at, [destroy = message.destroy](void* fresh) {
            destroy(fresh);
            ::operator delete(fresh);
          }};
}

std::shared_ptr<void> MakeSample(const Message& message, int version, SampleShape shape) {
  std::shared_ptr<void> sample = MakeFresh(message);
  Sampler(version, shape).Fill(*message.layout, static_cast<std::byte*>(sample.get()));
  return sample;
}

std::vector<const Message*> AllMessages() {
  std::vector<const Message*> messages = {&RequestHeader::kMessage, &ResponseHeader::kMessage};
  for (const Api& api : Apis()) {
    messages.push_back(api.request);
    messages.push_back(api.response);
  }
  return messages;
}

Answer<std::string> EncodeAny(const Message& message, int version, const void* value) {
  Part part{&message, version, value};
  auto pieces = EncodeParts({&part, 1});
  if (!pieces) return std::unexpected(pieces.error());
  return Join(*pieces).ToString();
}

}  // namespace weir::kafka
