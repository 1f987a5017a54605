// SPDX-License-Identifier: Apache-2.0
#include "common/identity/checksummed_file.h"

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/concat.h"
#include "common/base/error.h"
#include "common/base/return_if_error.h"
#include "common/base/strings.h"
#include "common/codec/crc32c.h"
#include "common/codec/writer.h"
#include "common/host/disk.h"
#include "common/host/task.h"
#include "common/identity/data_folder.h"

namespace weir::identity {
namespace {

constexpr std::string_view kChecksumKey = "crc32c=";

std::string ChecksumLine(std::string_view path, std::string_view text) {
  const std::string_view name = path.substr(path.rfind('/') + 1);
  const uint32_t checksum = codec::Crc32c(text, codec::Crc32c(name));
  std::string bytes;
  codec::Writer(&bytes).Fixed(checksum);
  return Concat(kChecksumKey, LowerHex(bytes));
}

}  // namespace

std::string WithChecksum(std::string_view path, std::string_view text) {
  return Concat(ChecksumLine(path, text), "\n", text);
}

host::Task<Result<std::string>> ReadChecksummedFile(host::Disk* disk, std::string path) {
  CO_ASSIGN_OR_RETURN(const std::string contents, co_await ReadFile(*disk, path));
  if (!contents.starts_with(kChecksumKey)) co_return contents;
  std::string_view text = contents;
  const auto line = TakeTerminated(text, '\n');
  if (line == ChecksumLine(path, text)) co_return std::string(text);
  co_return Fail(Error::Kind::kCorrupt, Concat("the file '", path, "' fails its checksum"));
}

host::Task<Result<void>> ReplaceChecksummedFile(host::Disk* disk, std::string path,
                                                std::string text) {
  co_return co_await ReplaceFile(*disk, path, WithChecksum(path, text));
}

host::Task<Result<void>> AddMissingChecksum(host::Disk* disk, std::string path) {
  auto contents = co_await ReadFile(*disk, path);
  if (!contents && contents.error().kind == Error::Kind::kNotFound) co_return Result<void>();
  if (!contents) co_return std::unexpected(contents.error());
  if (contents->starts_with(kChecksumKey)) co_return Result<void>();
  co_return co_await ReplaceChecksummedFile(disk, std::move(path), std::move(*contents));
}

}  // namespace weir::identity
