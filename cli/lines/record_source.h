// SPDX-License-Identifier: Apache-2.0
// Splits an input into keyed records: lines, lines with a key before a separator, or the stanzas of
// Debian's control files. Text is taken as people save it, unless it is said to be binary.
#pragma once

#include <istream>
#include <optional>
#include <string>
#include <vector>

#include "client/core/record.h"
#include "common/base/error.h"
#include "common/text/text_file.h"

namespace weir::cli {

struct InputRecord {
  std::optional<std::string> key;
  std::optional<std::string> value;
  // Where it begins.
  int64_t line = 0;
  // Only a line of JSON has these.
  std::vector<client::Header> headers = {};
  std::optional<WallTime> timestamp = std::nullopt;
  std::optional<PartitionIndex> partition = std::nullopt;
  // The line has the stored bytes, which no schema or type must encode again.
  bool is_key_encoded = false;
  bool is_value_encoded = false;

  // About what it takes in memory.
  size_t memory_bytes() const {
    size_t bytes = sizeof(InputRecord) + (key ? key->size() : 0) + (value ? value->size() : 0);
    for (const client::Header& each : headers) {
      bytes += sizeof(client::Header) + each.key.size() + (each.value ? each.value->size() : 0);
    }
    return bytes;
  }
  bool operator==(const InputRecord&) const = default;
};

struct InputShape {
  // Lines: what comes before it is the key. Empty: lines have no key.
  std::string key_separator;
  // Stanzas (blocks between empty lines): the field whose value is the key. Empty: lines.
  std::string stanza_field;
  // An empty key or value is none.
  bool empty_is_null = false;
  // Every byte but the \n belongs to a record. Otherwise \r\n ends a line too, as does \r alone if
  // the first line ends so, a byte-order mark is left out, and UTF-16 becomes UTF-8.
  bool binary = false;
  // The whole input is one line, byte for byte.
  bool single_record = false;
  // Each line is as record_json.h reads it.
  bool is_json = false;
  // A blank line is no record, because values are parsed. It may still be a null value.
  bool skips_blank_lines = false;
};

class RecordSource {
 public:
  RecordSource(std::istream& in, InputShape shape) : in_(in.rdbuf()), shape_(std::move(shape)) {}

  // The next record; nothing for a blank line between records, and at the end. Refused as
  // kInvalid: a line without the separator, a stanza without the field; what follows may be a
  // record. Any other error: the input cannot be read, or no further, as after a record that is
  // too long and may never end.
  Result<std::optional<InputRecord>> Next();

  bool over() const { return over_; }
  // Some input can be read without waiting.
  bool has_input() const { return in_.rdbuf()->in_avail() > 0; }
  // Where that begins which Next has told of last.
  int64_t line() const { return first_line_; }

 private:
  Result<std::optional<InputRecord>> NextLine();
  Result<std::optional<InputRecord>> NextStanza();
  Result<std::optional<InputRecord>> FromJson() const;
  // Into text_. False: there is none.
  Result<bool> TakeLine();
  bool ReadLine();
  bool ReadAll();
  bool ReadUpToLf();
  bool ReadUpToCrOrLf();
  size_t BytesMax() const;
  // To text_. False if that would pass the limit.
  bool Append(std::string_view piece);
  std::unexpected<Error> TooLong(const std::string& what);
  bool IsBlank() const;
  InputRecord Made(std::optional<std::string> key, std::string value) const;

  // It is in front of the input if that is UTF-16.
  std::optional<Utf8Buffer> decoded_;
  std::istream in_;
  const InputShape shape_;
  std::string text_;
  std::vector<char> piece_ = std::vector<char>(64 << 10);
  bool is_too_long_ = false;
  int64_t lines_ = 0;
  int64_t first_line_ = 0;
  bool over_ = false;
  // The first line ended with \r alone. In other input that is a character of a record.
  bool cr_ends_lines_ = false;
  // The last line ended with \r, so a \n that comes next belongs to it.
  bool is_after_cr_ = false;
};

// The value of a field in a stanza, "Package: vim" gives "vim".
std::optional<std::string> FieldOf(std::string_view stanza, std::string_view field);

}  // namespace weir::cli
