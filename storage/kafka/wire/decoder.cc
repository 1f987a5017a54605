// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cstdint>
#include <string_view>

#include "common/base/uuid.h"
#include "storage/kafka/wire/codec.h"
#include "storage/kafka/wire/complaint.h"
#include "storage/kafka/wire/input.h"
#include "storage/kafka/wire/least_size.h"
#include "storage/kafka/wire/number.h"

namespace weir::kafka {
namespace {

constexpr int64_t kNull = -1;
// In all arrays of a request together: each is looked up and answered, however few bytes name it.
constexpr size_t kAskedMax = 250'000;

size_t ElementsMaxOf(const Message& message) {
  return std::string_view(message.name).ends_with("Request") ? kAskedMax : SIZE_MAX;
}

class Decoder {
 public:
  Decoder(const Message& message, int version, const Bytes& bytes)
      : in_(bytes),
        version_(version),
        is_flexible_(message.flexible.Has(version)),
        elements_left_(ElementsMaxOf(message)) {}

  bool Struct(const Layout& layout, std::byte* into) {
    for (const Field& field : layout.fields) {
      if (field.IsPlainIn(version_) && !Value(field, into + field.offset))
        return complaint_.In(field);
    }
    return !is_flexible_ || TaggedFields(layout, into);
  }

  size_t taken() const { return in_.taken(); }
  const Complaint& complaint() const { return complaint_; }

 private:
  bool TooShort(uint64_t wanted) {
    return complaint_.Fail(std::to_string(wanted) + " bytes are wanted, and " +
                           std::to_string(in_.left()) + " are left");
  }

  bool Value(const Field& field, std::byte* into) {
    if (field.is_array) return Array(field, into);
    if (field.holder != nullptr) return NullableStruct(field, into);
    return Element(field, into);
  }

  // One value of the field's type: the field itself, or an element of its array.
  bool Element(const Field& field, std::byte* into) {
    switch (field.type) {
      case Type::kStruct:
        return Struct(*field.layout, into);
      case Type::kUuid:
        return Uuid(into);
      case Type::kString:
      case Type::kBytes:
        return Run(field, into);
      case Type::kRecords:
        return Records(field, into);
      default:
        return Number(field.type, into);
    }
  }

  bool Number(Type type, std::byte* into) {
    const char* from = in_.Take(NumberBytes(type));
    if (from == nullptr) return TooShort(NumberBytes(type));
    SetNumber(type, ReadNumber(type, from), into);
    return true;
  }

  bool Uuid(std::byte* into) {
    const char* from = in_.Take(sizeof(weir::Uuid));
    if (from == nullptr) return TooShort(sizeof(weir::Uuid));
    std::memcpy(into, from, sizeof(weir::Uuid));
    return true;
  }

  // How many bytes or elements follow, or kNull; each takes at least `least` bytes, which are
  // there. `of_array`: the length of the field's array, and not of a value.
  bool Length(const Field& field, bool of_array, size_t least, int64_t* length) {
    if (is_flexible_ && !field.is_never_compact) {
      auto more_by_one = in_.TakeVarint();
      if (!more_by_one) return complaint_.Fail("its length is no varint of 32 bits");
      *length = static_cast<int64_t>(*more_by_one) - 1;
    } else {
      bool is_short = field.type == Type::kString && !of_array;
      Type type = is_short ? Type::kInt16 : Type::kInt32;
      const char* from = in_.Take(NumberBytes(type));
      if (from == nullptr) return TooShort(NumberBytes(type));
      *length = ReadNumber(type, from);
    }
    // Arrays may be null; their elements never are.
    bool may_be_null = field.nullable.Has(version_) && of_array == field.is_array;
    return CheckLength(may_be_null, least, *length);
  }

  bool CheckLength(bool may_be_null, size_t least, int64_t length) {
    if (length < kNull) return complaint_.Fail("its length is " + std::to_string(length));
    if (length == kNull)
      return may_be_null || complaint_.Fail("it is null, which this version does not allow");
    uint64_t wanted = static_cast<uint64_t>(length) * least;
    return wanted <= in_.left() || TooShort(wanted);
  }

  bool Run(const Field& field, std::byte* into) {
    int64_t length = 0;
    if (!Length(field, false, 1, &length)) return false;
    // As in Kafka: what a flexible version has said is stored, and told, in others too.
    if (field.type == Type::kString && length > INT16_MAX) {
      return complaint_.Fail("it has " + std::to_string(length) +
                             " bytes; a string has 32767 at most");
    }
    std::optional<std::string_view> run;
    if (length != kNull) {
      auto size = static_cast<size_t>(length);
      run = std::string_view(in_.Take(size), size);
    }
    return Keep(field, run, into);
  }

  bool Records(const Field& field, std::byte* into) {
    int64_t length = 0;
    if (!Length(field, false, 1, &length)) return false;
    std::optional<Pieces> records;
    if (length != kNull) records.emplace();
    if (length > 0) records->push_back(in_.TakeShared(static_cast<size_t>(length)));
    return Keep(field, std::move(records), into);
  }

  template <class T>
  static bool Keep(const Field& field, std::optional<T> value, std::byte* into) {
    if (field.is_optional && !field.is_array) {
      *reinterpret_cast<std::optional<T>*>(into) = std::move(value);
    } else {
      *reinterpret_cast<T*>(into) = value ? *std::move(value) : T();
    }
    return true;
  }

  bool Array(const Field& field, std::byte* into) {
    int64_t length = 0;
    if (!Length(field, true, LeastBytesOfElement(field, version_, is_flexible_), &length))
      return false;
    if (length == kNull) {
      field.holder->make_null(into);
      return true;
    }
    auto count = static_cast<size_t>(length);
    if (count > elements_left_) {
      return complaint_.Fail("the request has more than " + std::to_string(kAskedMax) +
                             " elements in its arrays; ask in several");
    }
    elements_left_ -= count;
    std::byte* element = field.holder->fill(into, count);
    for (size_t i = 0; i < count; ++i, element += field.holder->element_bytes) {
      if (!Element(field, element)) return false;
    }
    return true;
  }

  bool NullableStruct(const Field& field, std::byte* into) {
    if (!field.nullable.Has(version_)) {
      return Struct(*field.layout, field.holder->fill(into, 1));
    }
    const char* is_there = in_.Take(1);
    if (is_there == nullptr) return TooShort(1);
    if (*is_there >= 0) return Struct(*field.layout, field.holder->fill(into, 1));
    field.holder->make_null(into);
    return true;
  }

  bool TaggedFields(const Layout& layout, std::byte* into) {
    auto count = in_.TakeVarint();
    if (!count) return complaint_.Fail("the number of its tagged fields is no varint of 32 bits");
    // Each has a tag and a length.
    if (*count > in_.left() / 2) return TooShort(uint64_t{*count} * 2);
    for (uint32_t i = 0; i < *count; ++i) {
      if (!TaggedField(layout, into)) return false;
    }
    return true;
  }

  bool TaggedField(const Layout& layout, std::byte* into) {
    auto tag = in_.TakeVarint();
    auto size = in_.TakeVarint();
    if (!tag || !size)
      return complaint_.Fail("a tagged field begins with no two varints of 32 bits");
    if (*size > in_.left()) return TooShort(*size);
    auto field = std::ranges::find_if(layout.fields, [&](const Field& known) {
      return known.IsTaggedIn(version_) && known.tag == static_cast<int64_t>(*tag);
    });
    if (field == layout.fields.end()) return in_.Take(*size) != nullptr;
    size_t end = in_.Narrow(*size);
    if (!Value(*field, into + field->offset)) return complaint_.In(*field);
    size_t rest = in_.left();
    in_.Widen(end);
    if (rest == 0) return true;
    complaint_.Fail("it ends " + std::to_string(rest) + " bytes before its length does");
    return complaint_.In(*field);
  }

  Input in_;
  int version_;
  bool is_flexible_;
  size_t elements_left_;
  Complaint complaint_;
};

}  // namespace

Answer<size_t> DecodeInto(const Message& message, int version, const Bytes& bytes, void* into) {
  if (!message.versions.Has(version)) return RefuseVersion(message, version);
  Decoder decoder(message, version, bytes);
  if (!decoder.Struct(*message.layout, static_cast<std::byte*>(into))) {
    return Refuse(ErrorCode::kInvalidRequest,
                  NameOf(message, version) + decoder.complaint().Words());
  }
  return decoder.taken();
}

}  // namespace weir::kafka
