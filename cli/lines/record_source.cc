// SPDX-License-Identifier: Apache-2.0
#include "cli/lines/record_source.h"
#include "cli/lines/record_json.h"

#include <bit>
#include <cerrno>
#include <cstring>
#include <utility>

#include "common/base/strings.h"
#include "common/records/limits.h"
#include "common/text/utf8.h"

namespace weir::cli {

Result<std::optional<InputRecord>> RecordSource::Next() {
  return shape_.stanza_field.empty() ? NextLine() : NextStanza();
}

bool RecordSource::ReadAll() {
  while (in_.good()) {
    in_.read(piece_.data(), std::ssize(piece_));
    if (!Append({piece_.data(), static_cast<size_t>(in_.gcount())})) return false;
  }
  return !in_.bad();
}

size_t RecordSource::BytesMax() const {
  // Base64 and escapes make a line of JSON longer than its record.
  return (shape_.is_json ? 2 : 1) * records::kClientRecordBytesMax;
}

bool RecordSource::Append(std::string_view piece) {
  const size_t size = text_.size() + piece.size();
  is_too_long_ = size > BytesMax();
  if (is_too_long_) return false;
  // Growing copies the text. In powers of two, the copy and the original stay within the limit.
  if (!text_.empty() && size > text_.capacity()) text_.reserve(std::bit_ceil(size));
  text_.append(piece);
  return true;
}

std::unexpected<Error> RecordSource::TooLong(const std::string& what) {
  over_ = true;
  return Fail(Error::Kind::kCorrupt, what + " is longer than " + std::to_string(BytesMax() >> 20) +
                                         " MiB, the limit for one record, so nothing more is read");
}

bool RecordSource::ReadUpToLf() {
  text_.clear();
  while (true) {
    in_.getline(piece_.data(), std::ssize(piece_));
    // The count includes the \n, which is not stored.
    const auto size = static_cast<size_t>(in_.gcount()) - (in_.good() ? 1 : 0);
    if (in_.bad() || !Append({piece_.data(), size})) return false;
    if (in_.good()) return true;
    if (in_.eof()) return !text_.empty();
    in_.clear();
  }
}

bool RecordSource::ReadLine() {
  if (shape_.single_record) return lines_ == 0 && ReadAll();
  if (shape_.binary || (lines_ > 0 && !cr_ends_lines_)) return ReadUpToLf();
  if (!ReadUpToCrOrLf()) return false;
  // Other input is not decoded, because a record need not be UTF-8.
  if (lines_ == 0 && EncodingOf(text_) != "UTF-8") {
    if (!in_.eof()) text_ += std::exchange(is_after_cr_, false) ? '\r' : '\n';
    in_.rdbuf(&decoded_.emplace(std::move(text_), *in_.rdbuf()));
    if (!ReadUpToCrOrLf()) return false;
  }
  if (lines_ == 0 && is_after_cr_) {
    is_after_cr_ = false;
    cr_ends_lines_ = in_.peek() != '\n';
    if (!cr_ends_lines_) in_.get();
  }
  return true;
}

// It reads nothing beyond the line end, for the next line may not be written yet.
bool RecordSource::ReadUpToCrOrLf() {
  text_.clear();
  if (std::exchange(is_after_cr_, false) && in_.peek() == '\n') in_.get();
  for (char c = 0; in_.get(c);) {
    is_after_cr_ = c == '\r';
    if (c == '\r' || c == '\n') return true;
    if (!Append({&c, 1})) return false;
  }
  return !in_.bad() && !text_.empty();
}

bool RecordSource::IsBlank() const {
  return shape_.binary ? text_.empty() : text_.find_first_not_of(" \t") == std::string::npos;
}

Result<bool> RecordSource::TakeLine() {
  errno = 0;
  const bool has_line = ReadLine();
  if (decoded_ && decoded_->is_malformed() && in_.eof()) {
    over_ = true;
    return Fail(Error::Kind::kCorrupt,
                "the input begins as UTF-16, but line " + std::to_string(lines_ + 1) +
                    " is not: save it as UTF-8, or take its bytes as they are with --binary");
  }
  if (!has_line) {
    if (is_too_long_)
      return TooLong(shape_.single_record ? "the input" : "line " + std::to_string(lines_ + 1));
    over_ = true;
    if (!in_.bad()) return false;
    const std::string where = lines_ == 0 ? "" : " beyond line " + std::to_string(lines_);
    const std::string why = errno == 0 ? "" : std::string(": ") + std::strerror(errno);
    return Fail(Error::Kind::kIo, "the input cannot be read" + where + why);
  }
  ++lines_;
  if (shape_.binary || shape_.single_record) return true;
  if (lines_ == 1) text_.erase(0, text_.size() - WithoutByteOrderMark(text_).size());
  // What ends without a \n is not the end of a line.
  if (!in_.eof() && text_.ends_with('\r')) text_.pop_back();
  return true;
}

InputRecord RecordSource::Made(std::optional<std::string> key, std::string value) const {
  InputRecord record{std::move(key), std::move(value), first_line_};
  if (shape_.empty_is_null) {
    if (record.key && record.key->empty()) record.key.reset();
    if (record.value->empty()) record.value.reset();
  }
  return record;
}

Result<std::optional<InputRecord>> RecordSource::NextLine() {
  auto taken = TakeLine();
  if (!taken) return std::unexpected(taken.error());
  if (!*taken) return std::nullopt;
  first_line_ = lines_;
  if (shape_.is_json) return FromJson();
  if (shape_.key_separator.empty()) {
    const bool is_null = shape_.empty_is_null && text_.empty();
    if (shape_.skips_blank_lines && IsBlank() && !is_null) return std::nullopt;
    return Made(std::nullopt, std::exchange(text_, {}));
  }
  size_t at = text_.find(shape_.key_separator);
  if (at == std::string::npos && IsBlank() && !shape_.single_record) return std::nullopt;
  if (at == std::string::npos) {
    return Fail(Error::Kind::kInvalid, "line " + std::to_string(lines_) +
                                           " has no key: there is no '" + shape_.key_separator +
                                           "' in it");
  }
  return Made(text_.substr(0, at), text_.substr(at + shape_.key_separator.size()));
}

Result<std::optional<InputRecord>> RecordSource::FromJson() const {
  if (IsBlank()) return std::nullopt;
  auto record = ParseRecordJson(text_);
  if (!record)
    return std::unexpected(
        record.error().While("line " + std::to_string(lines_) + " is not written"));
  record->line = lines_;
  return *std::move(record);
}

Result<std::optional<InputRecord>> RecordSource::NextStanza() {
  std::string stanza;
  while (true) {
    auto taken = TakeLine();
    if (!taken) return std::unexpected(taken.error());
    if (!*taken || IsBlank()) break;
    if (stanza.empty()) {
      first_line_ = lines_;
    } else {
      stanza += '\n';
    }
    if (stanza.size() + text_.size() > BytesMax()) {
      return TooLong("the stanza that begins in line " + std::to_string(first_line_));
    }
    stanza += text_;
  }
  if (stanza.empty()) return std::nullopt;
  auto key = FieldOf(stanza, shape_.stanza_field);
  if (!key) {
    return Fail(Error::Kind::kInvalid, "the stanza that begins in line " +
                                           std::to_string(first_line_) + " has no field " +
                                           shape_.stanza_field);
  }
  return Made(std::move(*key), std::move(stanza));
}

std::optional<std::string> FieldOf(std::string_view stanza, std::string_view field) {
  while (!stanza.empty()) {
    std::string_view line = TakeField(stanza, '\n');
    if (!line.starts_with(field) || line.size() <= field.size() || line[field.size()] != ':') {
      continue;
    }
    return std::string(Trimmed(line.substr(field.size() + 1), " \t"));
  }
  return std::nullopt;
}

}  // namespace weir::cli
