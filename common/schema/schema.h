// SPDX-License-Identifier: Apache-2.0
// A parsed Avro, Protobuf or JSON schema. It is immutable, so any thread may use it, and it keeps
// the schemas that it references alive. Every method is bounded as limits.h says. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/schema/problem.h"

namespace weir::schema {

enum class Format : uint8_t { kAvro, kProtobuf, kJson };

// The path to a Protobuf message: its index in the file, and then in each enclosing message. It is
// empty for the first message, and in the other formats.
using MessageIndexes = std::span<const int32_t>;

struct CompatibilityOptions {
  // Confluent's compatibilityPolicy=LENIENT: only the properties that both JSON schemas declare are
  // compared.
  bool is_lenient = false;
  // The reader is the older schema. It decides how a cure is worded, not the result.
  bool is_forward = false;
};

enum class JsonStyle : uint8_t {
  // Encode turns it into the same record.
  kExact,
  // The same with Avro's dates, times and timestamps as ISO 8601 strings.
  kIsoTimes,
  // For patterns. It has "@type", but wraps no value, so that a path leads to the same in each
  // branch.
  kNamed,
  // For routes of pattern version 3. It names no union branch and no message.
  kUntagged,
};

struct Encoded {
  std::string payload;
  std::vector<int32_t> indexes = {};
};

class Schema {
 public:
  virtual ~Schema() = default;

  virtual Format format() const = 0;
  // What the registry stores: Avro and JSON printed anew as Confluent prints them, and Protobuf as
  // source text. Parsing it gives the same Text and NormalizedText.
  virtual std::string Text() const = 0;
  // It is equal for two spellings of one schema, from whichever language, and so it decides the id.
  virtual std::string NormalizedText() const = 0;
  // For format=serialized: Protobuf's FileDescriptorProto in base64. The others have only Text.
  virtual std::string SerializedText() const { return Text(); }
  // For format=resolved: an Avro schema with the types of its references written out.
  virtual std::string ResolvedText() const { return Text(); }
  // Whether a client with `other` can use this schema's id, although the normalized texts differ:
  // it writes out what this one references, or has its map fields later among its nested messages.
  virtual bool StandsFor(const Schema& /*other*/) const { return false; }
  // The full name of the record or message, or the title of a JSON schema. Empty if there is none.
  virtual std::string RecordName(MessageIndexes indexes) const = 0;
  // The names of all Protobuf messages that a client can mean by these indexes.
  virtual std::vector<std::string> PossibleNames(MessageIndexes /*indexes*/) const { return {}; }
  // An upper estimate of the memory that it holds, without that of its references.
  virtual size_t memory_bytes() const = 0;

  // What a new schema must satisfy besides being parsed. Other registries hold schemas that do not,
  // and those must still be imported, looked up and used.
  virtual Checked<void> CheckAsNew() const { return {}; }
  // Why Validate cannot decide for some payloads. Empty if it can for all.
  virtual std::string ValidationGap() const { return {}; }
  // Why this schema cannot read what `writer` wrote, which has the same format. Empty if it can.
  virtual std::vector<Problem> Incompatibilities(const Schema& writer,
                                                 CompatibilityOptions options) const = 0;

  // A payload is what follows the schema id and the indexes. Bytes after its end are an error.
  virtual Checked<void> Validate(std::string_view payload, MessageIndexes indexes) const = 0;
  // The payload as compact JSON in valid UTF-8, as a person would write it.
  Checked<std::string> Decode(std::string_view payload, MessageIndexes indexes,
                              JsonStyle style = JsonStyle::kExact) const {
    return DecodeAs(style, payload, indexes);
  }
  // The reverse of Decode. `message` names a Protobuf message, and empty means the one in "@type",
  // or else the first.
  virtual Checked<Encoded> Encode(std::string_view json, std::string_view message) const = 0;

 private:
  virtual Checked<std::string> DecodeAs(JsonStyle style, std::string_view payload,
                                        MessageIndexes indexes) const = 0;
};

using SchemaPtr = std::shared_ptr<const Schema>;

// A schema that another one names: by Avro's full name, Protobuf's import path or JSON's $ref. It
// has the same format.
struct Reference {
  std::string name;
  SchemaPtr schema;
};

}  // namespace weir::schema
