// SPDX-License-Identifier: Apache-2.0
#include "common/access/process/audit_file.h"

#include <fcntl.h>
#include <glog/logging.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>
#include <string_view>
#include <system_error>
#include <utility>

namespace weir::access {
namespace {

constexpr mode_t kFileMode = 0640;

std::unexpected<Error> LastError() {
  return Fail(Error::Kind::kIo, std::generic_category().message(errno));
}

Result<void> WriteAll(int fd, std::string_view text) {
  while (!text.empty()) {
    const ssize_t written = write(fd, text.data(), text.size());
    if (written < 0 && errno != EINTR) return LastError();
    if (written > 0) text.remove_prefix(static_cast<size_t>(written));
  }
  return {};
}

// A full disk or a crash can leave half a line.
bool EndsWithinLine(int fd) {
  struct stat status{};
  char last = '\n';
  return fstat(fd, &status) == 0 && status.st_size > 0 &&
         pread(fd, &last, 1, status.st_size - 1) == 1 && last != '\n';
}

Result<void> AppendSynced(int fd, const std::vector<std::string>& lines) {
  std::string text = EndsWithinLine(fd) ? "\n" : "";
  for (const std::string& line : lines) text.append(line).push_back('\n');
  RETURN_IF_ERROR(WriteAll(fd, text));
  // A pipe or a terminal cannot be synced.
  if (fdatasync(fd) != 0 && errno != EINVAL) return LastError();
  return {};
}

}  // namespace

Result<void> AppendLines(const std::string& path, const std::vector<std::string>& lines) {
  if (path == "stderr") {
    // One write for each, so that lines of the service's log fall only between them.
    for (const std::string& line : lines) {
      RETURN_IF_ERROR(WriteAll(STDERR_FILENO, line + "\n"));
    }
    return {};
  }
  const int fd = open(path.c_str(), O_RDWR | O_APPEND | O_CREAT | O_CLOEXEC, kFileMode);
  if (fd < 0) return LastError();
  Result<void> appended = AppendSynced(fd, lines);
  close(fd);
  return appended;
}

AuditFile::AuditFile(host::Strand& strand, std::string path)
    : path_(std::move(path)), thread_(strand, 1, "weir-audit") {}

void AuditFile::Append(std::vector<std::string> lines, Callback<void(Result<void>)> done) {
  thread_.Submit([this, lines = std::move(lines)] { return AppendLines(path_, lines); },
                 std::move(done));
}

void AuditFile::Close(const std::vector<std::string>& lines) {
  thread_.End();
  const Result<void> appended = lines.empty() ? Result<void>() : AppendLines(path_, lines);
  LOG_IF(ERROR, !appended) << lines.size() << " lines of the audit log " << path_
                           << " are lost: " << appended.error();
}

}  // namespace weir::access
