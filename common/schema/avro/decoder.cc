// SPDX-License-Identifier: Apache-2.0
#include "common/schema/avro/decoder.h"

#include <algorithm>
#include <bit>
#include <charconv>
#include <cstdint>
#include <limits>
#include <type_traits>
#include <utility>

#include "common/schema/avro/decimal.h"
#include "common/schema/avro/json_scalars.h"
#include "common/schema/avro/union_tags.h"
#include "common/schema/limits.h"

namespace weir::schema::avro {
namespace {

static_assert(std::endian::native == std::endian::little, "Avro's floats are loaded as they are.");

enum class Fault : uint8_t {
  kTruncated,
  kTrailingBytes,
  kIntegerOverflow,
  kBadBoolean,
  kBadLength,
  kNotUtf8,
  kBadSymbol,
  kBadBranch,
  kBadBlockSize,
  kBeyondPrecision,
  kTooDeep,
  kTooManyValues,
  kTooMuchJson,
};

// `number` is what the payload had, or the limit that it broke.
Problem Explain(Fault fault, int64_t number) {
  const std::string n = std::to_string(number);
  const auto malformed = [](std::string reason) {
    return Problem{"", std::move(reason), "serialize the record with the schema that its id names"};
  };
  switch (fault) {
    case Fault::kTruncated:
      return malformed("the payload ends before this value is complete");
    case Fault::kTrailingBytes:
      return malformed("the payload has " + n + (number == 1 ? " byte" : " bytes") +
                       " after its end");
    case Fault::kIntegerOverflow:
      return malformed("an integer has more than " + n + " bits");
    case Fault::kBadBoolean:
      return malformed("a boolean must be 0 or 1, but is " + n);
    case Fault::kBadLength:
      return malformed("the length " + n + " does not fit the rest of the payload");
    case Fault::kNotUtf8:
      return {"", "the string is not UTF-8", "use the type bytes for binary values"};
    case Fault::kBadSymbol:
      return malformed("the enum has no symbol with the index " + n);
    case Fault::kBadBranch:
      return malformed("the union has no branch with the index " + n);
    case Fault::kBadBlockSize:
      return malformed("a block's items do not take the " + n + " bytes that it declares");
    case Fault::kBeyondPrecision:
      return {"", "the decimal has more digits than its precision of " + n,
              "write a smaller value, or raise the precision"};
    case Fault::kTooDeep:
      return OverLimit("", "values may be nested at most " + n + " levels deep").error();
    case Fault::kTooManyValues:
      return OverLimit("", "a payload of this size may have at most " + n + " values").error();
    case Fault::kTooMuchJson:
      return OverLimit("", "a payload may take at most " + n + " bytes as JSON").error();
  }
  std::unreachable();
}

struct NoOutput {
  void Raw(char) {}
  void Raw(std::string_view) {}
  void Name(std::string_view) {}
  void Integer(int64_t, const Node&) {}
  void Floating(auto) {}
  void String(std::string_view) {}
  void Bytes(std::string_view) {}
  void Decimal(std::string_view, int) {}
  bool is_full() const { return false; }
};

// It writes through a cursor, because std::string's append is a call into the library.
class JsonOutput {
 public:
  JsonOutput(size_t expected_bytes, JsonStyle style) : style_(style) { Grow(expected_bytes); }

  void Raw(char c) { *Advance(1) = c; }
  void Raw(std::string_view text) { text.copy(Advance(text.size()), text.size()); }
  // The parser accepts no name that needs an escape.
  void Name(std::string_view name) {
    char* at = Advance(name.size() + 2);
    at[0] = at[name.size() + 1] = '"';
    name.copy(at + 1, name.size());
  }
  void Integer(int64_t value, const Node& type) {
    if (style_ == JsonStyle::kIsoTimes && type.time != nullptr) {
      if (const auto text = type.time->Format(value)) return Name(*text);
    }
    constexpr size_t kCharsMax = 20;
    char* at = Advance(kCharsMax);
    at_ = std::to_chars(at, at + kCharsMax, value).ptr;
  }
  void Floating(auto value) {
    AppendFloating(value, scratch_);
    FlushScratch();
  }
  void String(std::string_view text) {
    const bool is_plain = text.size() <= kPieceBytes && UnescapedPrefixLength(text) == text.size();
    is_plain ? Name(text) : Escaped(text, AppendJsonEscaped);
  }
  void Bytes(std::string_view bytes) { Escaped(bytes, AppendEscapedBytes); }
  void Decimal(std::string_view unscaled, int scale) {
    AppendDecimal(unscaled, scale, scratch_);
    FlushScratch();
  }
  // The branch's value has been written from `start` on.
  void Tag(const Node& type, size_t branch, size_t start) {
    const std::string_view value(json_.data() + start, at_);
    if (style_ == JsonStyle::kUntagged || !NeedsTag(type, branch, value)) return;
    const Node& chosen = *type.branches[branch];
    if (chosen.kind == Kind::kRecord) {
      scratch_.append(R"({"@type":")")
          .append(chosen.full_name)
          .append(chosen.fields.empty() ? "\"" : "\",")
          .append(value.substr(1));
    } else if (style_ == JsonStyle::kNamed) {
      return;
    } else {
      scratch_.append("{\"").append(BranchName(chosen)).append("\":").append(value) += '}';
    }
    at_ -= value.size();
    FlushScratch();
  }

  size_t size() const { return at_ - json_.data(); }
  bool is_full() const { return size() > kDecodedBytesMax; }

  std::string Finish() && {
    json_.resize(size());
    return std::move(json_);
  }

 private:
  // Escapes take up to six times the space, so the limit is checked between pieces.
  static constexpr size_t kPieceBytes = 64 << 10;

  void Escaped(std::string_view text, void (*append)(std::string_view, std::string&)) {
    Raw('"');
    for (size_t at = 0; at < text.size() && !is_full(); at += kPieceBytes) {
      append(text.substr(at, kPieceBytes), scratch_);
      FlushScratch();
    }
    Raw('"');
  }

  void FlushScratch() {
    Raw(scratch_);
    scratch_.clear();
  }

  char* Advance(size_t bytes) {
    if (bytes > static_cast<size_t>(end_ - at_)) Grow(bytes);
    return std::exchange(at_, at_ + bytes);
  }

  [[gnu::noinline]] void Grow(size_t bytes) {
    const size_t used = size();
    json_.resize(used + std::max(used, bytes));
    at_ = json_.data() + used;
    end_ = json_.data() + json_.size();
  }

  const JsonStyle style_;
  std::string json_;
  char* at_ = json_.data();
  char* end_ = at_;
  std::string scratch_;
};

// Each Read method returns false after it has recorded a fault.
template <class Output>
class Decoder {
 public:
  Decoder(std::string_view payload, Output& output)
      : at_(payload.data()),
        end_(at_ + payload.size()),
        steps_max_(kPayloadStepsBase + kPayloadStepsPerByte * std::ssize(payload)),
        output_(output) {}

  Checked<void> Run(const Node& root) {
    if (ReadRoot(root)) return {};
    Problem problem = Explain(fault_, fault_number_);
    problem.path = path_.ToString(root);
    return std::unexpected(std::move(problem));
  }

 private:
  bool ReadRoot(const Node& root) {
    const bool is_read =
        root.kind == Kind::kBytes ? WriteBytes(root, Take(remaining())) : ReadValue(root);
    if (!is_read) return false;
    if (at_ != end_) return Fail(Fault::kTrailingBytes, remaining());
    return CheckOutput();
  }

  // It is inlined into the loops over fields and items, so that only containers cost a call.
  [[gnu::always_inline]] bool ReadValue(const Node& declared) {
    const Node* node = &declared;
    if constexpr (std::is_same_v<Output, JsonOutput>) {
      if (!declared.tagged_branches.empty()) return ReadAmbiguous(declared);
    }
    if (node->kind == Kind::kUnion && !ReadBranch(node)) return false;
    switch (node->kind) {
      case Kind::kNull:
        output_.Raw("null");
        return true;
      case Kind::kBoolean:
        return ReadBoolean();
      case Kind::kInt:
        return ReadInteger<int32_t>(*node);
      case Kind::kLong:
        return ReadInteger<int64_t>(*node);
      case Kind::kFloat:
        return ReadFloating<float>();
      case Kind::kDouble:
        return ReadFloating<double>();
      case Kind::kBytes:
        return ReadBytes(*node);
      case Kind::kString:
        return ReadString();
      case Kind::kEnum:
        return ReadEnum(*node);
      case Kind::kFixed:
        return Require(node->size) && WriteBytes(*node, Take(node->size));
      case Kind::kRecord:
        return ReadRecord(*node);
      case Kind::kArray:
      case Kind::kMap:
        return ReadCollection(*node);
      case Kind::kUnion:
        break;
    }
    // The parser rejects a union directly within a union.
    std::unreachable();
  }

  [[gnu::noinline]] bool ReadAmbiguous(const Node& type) {
    int32_t index = 0;
    if (!ReadVarint(index)) return false;
    if (static_cast<size_t>(index) >= type.branches.size()) return Fail(Fault::kBadBranch, index);
    const size_t start = output_.size();
    if (!ReadValue(*type.branches[index])) return false;
    output_.Tag(type, index, start);
    return true;
  }

  bool ReadBranch(const Node*& node) {
    int32_t index = 0;
    if (!ReadVarint(index)) return false;
    if (static_cast<size_t>(index) >= node->branches.size()) return Fail(Fault::kBadBranch, index);
    node = node->branches[index];
    return true;
  }

  [[gnu::noinline]] bool ReadRecord(const Node& record) {
    if (!Enter() || !Spend(std::ssize(record.fields))) return false;
    output_.Raw('{');
    for (const Field& field : record.fields) {
      if (&field != record.fields.data()) output_.Raw(',');
      output_.Name(field.name);
      output_.Raw(':');
      if (!ReadValue(*field.type) || !CheckOutput()) {
        path_.AddField(field.name);
        return false;
      }
    }
    output_.Raw('}');
    --depth_;
    return true;
  }

  [[gnu::noinline]] bool ReadCollection(const Node& collection) {
    if (!Enter()) return false;
    const bool is_map = collection.kind == Kind::kMap;
    output_.Raw(is_map ? '{' : '[');
    for (size_t index = 0;;) {
      int64_t count = 0;
      if (!ReadVarint(count)) return false;
      if (count == 0) break;
      if (!ReadBlock(collection, count, index)) return false;
    }
    output_.Raw(is_map ? '}' : ']');
    --depth_;
    return true;
  }

  // A negative count is followed by the block's size in bytes, which other readers skip by.
  bool ReadBlock(const Node& collection, int64_t count, size_t& index) {
    const bool has_size = count < 0;
    int64_t size = 0;
    if (has_size && !ReadVarint(size)) return false;
    const char* start = at_;
    for (; count != 0; count += has_size ? 1 : -1) {
      if (!ReadItem(collection, index++)) return false;
    }
    return !has_size || at_ - start == size || Fail(Fault::kBadBlockSize, size);
  }

  bool ReadItem(const Node& collection, size_t index) {
    if (!Spend(1)) return false;
    if (index > 0) output_.Raw(',');
    const bool is_map = collection.kind == Kind::kMap;
    std::string_view key;
    if (is_map) {
      if (!ReadString(key)) return false;
      output_.Raw(':');
    }
    if (ReadValue(*collection.element) && CheckOutput()) return true;
    is_map ? path_.AddKey(key) : path_.AddIndex(index);
    return false;
  }

  bool ReadBoolean() {
    if (!Require(1)) return false;
    const auto byte = static_cast<uint8_t>(*at_++);
    if (byte > 1) return Fail(Fault::kBadBoolean, byte);
    output_.Raw(byte == 1 ? "true" : "false");
    return true;
  }

  template <class T>
  bool ReadInteger(const Node& type) {
    T value = 0;
    if (!ReadVarint(value)) return false;
    output_.Integer(value, type);
    return true;
  }

  template <class T>
  bool ReadFloating() {
    if (!Require(sizeof(T))) return false;
    output_.Floating(LoadUnaligned<T>(Take(sizeof(T)).data()));
    return true;
  }

  bool ReadEnum(const Node& node) {
    int32_t index = 0;
    if (!ReadVarint(index)) return false;
    if (static_cast<size_t>(index) >= node.fields.size()) return Fail(Fault::kBadSymbol, index);
    output_.Name(node.fields[index].name);
    return true;
  }

  bool ReadString() {
    std::string_view text;
    return ReadString(text);
  }

  bool ReadString(std::string_view& text) {
    if (!ReadWithLength(text)) return false;
    if (!IsUtf8(text)) return Fail(Fault::kNotUtf8);
    output_.String(text);
    return true;
  }

  bool ReadBytes(const Node& node) {
    std::string_view bytes;
    return ReadWithLength(bytes) && WriteBytes(node, bytes);
  }

  bool WriteBytes(const Node& node, std::string_view bytes) {
    if (!node.is_decimal()) {
      output_.Bytes(bytes);
      return true;
    }
    if (!FitsPrecision(bytes, node.precision)) return Fail(Fault::kBeyondPrecision, node.precision);
    output_.Decimal(bytes, node.scale);
    return true;
  }

  bool ReadWithLength(std::string_view& bytes) {
    int64_t length = 0;
    if (!ReadVarint(length)) return false;
    if (length < 0 || length > remaining()) return Fail(Fault::kBadLength, length);
    bytes = Take(length);
    return true;
  }

  template <class T>
  bool ReadVarint(T& value) {
    constexpr int kBits = std::numeric_limits<T>::digits + 1;
    constexpr int kLastShift = kBits / 7 * 7;
    uint64_t zigzag = 0;
    for (int shift = 0;; shift += 7) {
      if (!Require(1)) return false;
      const uint64_t byte = static_cast<uint8_t>(*at_++);
      if (shift == kLastShift && byte >> (kBits - kLastShift) != 0) {
        return Fail(Fault::kIntegerOverflow, kBits);
      }
      zigzag |= (byte & 0x7F) << shift;
      if (byte < 0x80) break;
    }
    value = static_cast<T>((zigzag >> 1) ^ -(zigzag & 1));
    return true;
  }

  int64_t remaining() const { return end_ - at_; }
  std::string_view Take(size_t bytes) { return {std::exchange(at_, at_ + bytes), bytes}; }

  bool Require(int64_t bytes) { return bytes <= remaining() || Fail(Fault::kTruncated); }
  bool Enter() { return ++depth_ <= kPayloadDepthMax || Fail(Fault::kTooDeep, kPayloadDepthMax); }
  bool CheckOutput() { return !output_.is_full() || Fail(Fault::kTooMuchJson, kDecodedBytesMax); }
  // Nulls and empty records take no bytes, so the payload's size alone does not bound the time.
  bool Spend(int64_t steps) {
    steps_ += steps;
    return steps_ <= steps_max_ || Fail(Fault::kTooManyValues, steps_max_);
  }

  bool Fail(Fault fault, int64_t number = 0) {
    fault_ = fault;
    fault_number_ = number;
    return false;
  }

  const char* at_;
  const char* const end_;
  const int64_t steps_max_;
  Output& output_;
  int64_t steps_ = 0;
  int depth_ = 0;
  Fault fault_ = Fault::kTruncated;
  int64_t fault_number_ = 0;
  ErrorPath path_;
};

}  // namespace

Checked<void> ValidatePayload(const Node& root, std::string_view payload) {
  NoOutput output;
  return Decoder(payload, output).Run(root);
}

Checked<std::string> DecodePayload(const Node& root, std::string_view payload, JsonStyle style) {
  JsonOutput output(std::min(3 * payload.size(), kDecodedBytesMax), style);
  if (auto read = Decoder(payload, output).Run(root); !read) return std::unexpected(read.error());
  return std::move(output).Finish();
}

}  // namespace weir::schema::avro
