// SPDX-License-Identifier: Apache-2.0
#include "common/input/bounded_read.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <filesystem>
#include <system_error>
#include <utility>

#include "common/base/concat.h"
#include "common/text/text_file.h"

namespace weir::input {
namespace {

std::unexpected<Error> SystemFailure() {
  const int error = errno;
  return Fail(error == ENOENT ? Error::Kind::kNotFound : Error::Kind::kIo,
              std::generic_category().message(error));
}

std::string SizeText(size_t bytes) {
  if (bytes % (1 << 20) == 0) return Concat(bytes >> 20, " MiB");
  return bytes % (1 << 10) == 0 ? Concat(bytes >> 10, " KiB") : Concat(bytes, " bytes");
}

std::unexpected<Error> TooLarge(Limit limit) {
  return Fail(Error::Kind::kIo, Concat("it is larger than ", SizeText(limit.bytes_max),
                                       ", the limit for ", limit.kind));
}

// Appends until the input ends, or `text` has `size` bytes.
Result<void> Fill(int fd, size_t size, std::string& text) {
  std::array<char, 16 << 10> piece{};
  while (text.size() < size) {
    const ssize_t got = read(fd, piece.data(), std::min(piece.size(), size - text.size()));
    if (got == 0) break;
    if (got < 0 && errno != EINTR) return SystemFailure();
    if (got > 0) text.append(piece.data(), static_cast<size_t>(got));
  }
  return {};
}

// Only a regular file tells its size, and it may still grow.
size_t BytesLeft(int fd) {
  struct stat status{};
  if (fstat(fd, &status) != 0 || !S_ISREG(status.st_mode)) return 0;
  return static_cast<size_t>(std::max<off_t>(status.st_size - lseek(fd, 0, SEEK_CUR), 0));
}

Result<std::string> ReadToEnd(int fd, Limit limit) {
  if (BytesLeft(fd) > limit.bytes_max) return TooLarge(limit);
  std::string text;
  RETURN_IF_ERROR(Fill(fd, limit.bytes_max + 1, text));
  if (text.size() > limit.bytes_max) return TooLarge(limit);
  if (limit.content == Content::kText) return DecodeText(std::move(text));
  if (limit.content == Content::kTextOrBytes) return DecodeText(text).value_or(text);
  return text;
}

Result<std::string> ReadTail(int fd, size_t bytes_max) {
  const size_t size = BytesLeft(fd);
  const bool is_cut = size > bytes_max;
  // The byte before the tail shows whether its first line is whole.
  const size_t wanted = is_cut ? bytes_max + 1 : size;
  if (lseek(fd, static_cast<off_t>(size - wanted), SEEK_SET) < 0) return SystemFailure();
  std::string text;
  RETURN_IF_ERROR(Fill(fd, wanted, text));
  if (!is_cut) return text;
  const size_t line_end = text.find('\n');
  return line_end == std::string::npos ? std::string() : text.substr(line_end + 1);
}

template <class Read>
Result<std::string> WithOpenFile(const std::string& path, Read read_from) {
  const int fd = open(path.c_str(), O_RDONLY | O_CLOEXEC);
  Result<std::string> text = fd < 0 ? Result<std::string>(SystemFailure()) : read_from(fd);
  if (fd >= 0) close(fd);
  if (!text) return std::unexpected(text.error().While("cannot read " + path));
  return text;
}

}  // namespace

Result<std::string> ReadFile(const std::string& path, Limit limit) {
  return WithOpenFile(path, [&](int fd) { return ReadToEnd(fd, limit); });
}

Result<std::string> ReadStandardInput(Limit limit) {
  auto text = ReadToEnd(STDIN_FILENO, limit);
  if (!text) return std::unexpected(text.error().While("cannot read standard input"));
  return text;
}

Result<std::string> ReadLastLines(const std::string& path, size_t bytes_max) {
  // Opening a pipe could block for ever.
  std::error_code ignored;
  if (std::filesystem::exists(path, ignored) && !std::filesystem::is_regular_file(path, ignored)) {
    return Fail(Error::Kind::kIo, "cannot read " + path + ": it is not a regular file");
  }
  return WithOpenFile(path, [&](int fd) { return ReadTail(fd, bytes_max); });
}

std::optional<std::string> ReadTypedLine(int fd) {
  std::string line;
  for (char each = 0; read(fd, &each, 1) == 1; line += each) {
    if (each == '\n') return line;
    if (line.size() == kSecret.bytes_max) return std::nullopt;
  }
  if (line.empty()) return std::nullopt;
  return line;
}

}  // namespace weir::input
