// SPDX-License-Identifier: Apache-2.0
#include "common/text/text_file.h"

#include <absl/strings/str_replace.h>
#include <unicode/ucnv.h>
#include <unicode/ucnv_err.h>
#include <unicode/umachine.h>
#include <unicode/ustring.h>
#include <unicode/utypes.h>

#include <algorithm>
#include <cstdint>
#include <iterator>
#include <sstream>
#include <utility>

#include "common/base/concat.h"
#include "common/text/utf8.h"

namespace weir {

Result<std::string> DecodeText(std::string bytes) {
  const std::string_view encoding = EncodingOf(bytes);
  std::stringbuf nothing;
  Utf8Buffer buffer(std::move(bytes), nothing);
  std::string text(std::istreambuf_iterator<char>(&buffer), {});
  text.erase(0, text.size() - WithoutByteOrderMark(text).size());
  // The first is what Windows makes of a CRLF that a program writes in text mode.
  absl::StrReplaceAll({{"\r\r\n", "\n"}, {"\r\n", "\n"}, {"\r", "\n"}}, &text);
  const std::string_view valid = std::string_view(text).substr(0, text.find('\0'));
  if (valid.size() == text.size() && !buffer.is_malformed()) return text;
  return Fail(Error::Kind::kInvalid, Concat("line ", std::ranges::count(valid, '\n') + 1,
                                            " is not text in ", encoding, ": save it as UTF-8"));
}

std::string_view EncodingOf(std::string_view start) {
  UErrorCode status = U_ZERO_ERROR;
  const auto size = static_cast<int32_t>(std::min<size_t>(start.size(), 4));
  const char* marked = ucnv_detectUnicodeSignature(start.data(), size, nullptr, &status);
  const std::string_view name = marked == nullptr ? "" : marked;
  // ICU knows more marks, but that of UTF-7 can also begin a secret in Base64.
  return name.starts_with("UTF-16") || name.starts_with("UTF-32") ? name : "UTF-8";
}

Utf8Buffer::Utf8Buffer(std::string start, std::streambuf& rest)
    : bytes_(std::move(start)), rest_(rest), converter_(nullptr, ucnv_close) {
  UErrorCode status = U_ZERO_ERROR;
  converter_.reset(ucnv_open(std::string(EncodingOf(bytes_)).c_str(), &status));
  ucnv_setToUCallBack(converter_.get(), UCNV_TO_U_CALLBACK_STOP, nullptr, nullptr, nullptr,
                      &status);
}

Utf8Buffer::int_type Utf8Buffer::underflow() {
  int32_t size = 0;
  for (bool is_last = is_malformed_; size == 0 && !is_last; is_last = is_last || is_malformed_) {
    const std::string_view piece = TakePiece();
    is_last = piece.empty();
    // The converter holds back a character that a piece ends in, and gives it with the next piece.
    std::array<UChar, kPieceBytes + 2> units{};
    UChar* end = units.data();
    const char* from = piece.data();
    UErrorCode status = U_ZERO_ERROR;
    ucnv_toUnicode(converter_.get(), &end, units.data() + units.size(), &from, from + piece.size(),
                   nullptr, static_cast<UBool>(is_last), &status);
    is_malformed_ = std::exchange(status, U_ZERO_ERROR) > U_ZERO_ERROR;
    u_strToUTF8(text_.data(), static_cast<int32_t>(text_.size()), &size, units.data(),
                static_cast<int32_t>(end - units.data()), &status);
  }
  setg(text_.data(), text_.data(), text_.data() + size);
  return size == 0 ? traits_type::eof() : traits_type::to_int_type(text_[0]);
}

std::streamsize Utf8Buffer::showmanyc() { return taken_ < bytes_.size() ? 1 : rest_.in_avail(); }

// It is empty only at the end.
std::string_view Utf8Buffer::TakePiece() {
  if (taken_ == bytes_.size() && rest_.sgetc() != traits_type::eof()) {
    bytes_.resize(
        static_cast<size_t>(std::clamp<std::streamsize>(rest_.in_avail(), 1, kPieceBytes)));
    bytes_.resize(static_cast<size_t>(rest_.sgetn(bytes_.data(), std::ssize(bytes_))));
    taken_ = 0;
  }
  const std::string_view piece = std::string_view(bytes_).substr(taken_, kPieceBytes);
  taken_ += piece.size();
  return piece;
}

}  // namespace weir
