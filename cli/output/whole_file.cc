// SPDX-License-Identifier: Apache-2.0
#include "cli/output/whole_file.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <cstdio>
#include <cstring>
#include <filesystem>

namespace weir::cli {
namespace {

namespace fs = std::filesystem;

std::unexpected<Error> Cannot(const std::string& what, int error) {
  return Fail(Error::Kind::kIo, "cannot " + what + ": " + std::strerror(error));
}

// 0, or an errno.
int WriteAll(int fd, std::string_view content) {
  while (!content.empty()) {
    const ssize_t written = write(fd, content.data(), content.size());
    if (written < 0) return errno;
    content.remove_prefix(static_cast<size_t>(written));
  }
  return fsync(fd) == 0 ? 0 : errno;
}

}  // namespace

Result<void> WriteWholeFile(const std::string& path, std::string_view content, Readers readers) {
  std::error_code failure;
  if (fs::exists(path, failure) && !fs::is_regular_file(path, failure)) {
    return Fail(Error::Kind::kInvalid,
                "cannot write " + path + ": it is there, and is no plain file");
  }
  // A link stays a link.
  const fs::path target = fs::weakly_canonical(path, failure);
  if (!failure && target.has_parent_path()) fs::create_directories(target.parent_path(), failure);
  if (failure) return Cannot("write " + path, failure.value());
  const std::string draft = target.string() + "." + std::to_string(getpid());
  const int fd = open(draft.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC,
                      readers == Readers::kOwner ? 0600 : 0666);
  if (fd < 0) return Cannot("write " + path, errno);
  int error = WriteAll(fd, content);
  close(fd);
  if (error == 0 && std::rename(draft.c_str(), target.c_str()) != 0) error = errno;
  if (error == 0) return {};
  unlink(draft.c_str());
  return Cannot("write " + path, error);
}

}  // namespace weir::cli
