// SPDX-License-Identifier: Apache-2.0
#include "bench/floor/log_file.h"

#include <fcntl.h>
#include <glog/logging.h>
#include <sys/mman.h>
#include <unistd.h>

#include <thread>
#include <utility>

namespace weir::bench {
namespace {

constexpr size_t kBlockBytes = 4096;
constexpr size_t kHugePageBytes = 2 << 20;
constexpr size_t kPreallocationBytes = 64 << 20;

size_t RoundUpToBlock(size_t size) { return (size + kBlockBytes - 1) / kBlockBytes * kBlockBytes; }

}  // namespace

AlignedBuffer::AlignedBuffer()
    : bytes_(static_cast<char*>(std::aligned_alloc(kHugePageBytes, kBytes)), &std::free) {
  CHECK(bytes_ != nullptr);
  madvise(bytes_.get(), kBytes, MADV_HUGEPAGE);
}

std::span<char> AlignedBuffer::Part(size_t position, size_t size) {
  CHECK_LE(position + size, kBytes) << "a request or a response is too large";
  return {bytes_.get() + position, size};
}

LogFile::LogFile(std::string path_prefix, const WritePolicy& policy)
    : path_prefix_(std::move(path_prefix)), policy_(policy) {
  Create();
}

void LogFile::Create() {
  path_ = path_prefix_ + "-XXXXXX";
  fd_ = mkostemp(path_.data(), policy_.is_direct ? O_DIRECT : 0);
  PCHECK(fd_ >= 0) << path_;
  allocated_ = 0;
}

void LogFile::Wrap() {
  end_ = 0;
  if (!policy_.replaces_files) return;
  close(fd_);
  std::thread([path = path_] { unlink(path.c_str()); }).detach();
  Create();
}

LogFile::~LogFile() { close(fd_); }

void LogFile::Append(AlignedBuffer& buffer, size_t size) {
  const auto bytes = buffer.Part(0, policy_.is_direct ? RoundUpToBlock(size) : size);
  if (policy_.is_direct && end_ + bytes.size() > allocated_) {
    PCHECK(fallocate(fd_, 0, static_cast<off_t>(allocated_), kPreallocationBytes) == 0);
    allocated_ += kPreallocationBytes;
  }
  PCHECK(pwrite(fd_, bytes.data(), bytes.size(), static_cast<off_t>(end_)) == std::ssize(bytes));
  end_ += bytes.size();
  if (policy_.syncs) PCHECK(fdatasync(fd_) == 0);
  if (policy_.wrap_bytes > 0 && end_ >= policy_.wrap_bytes) Wrap();
}

std::string_view LogFile::Read(size_t position, size_t size, AlignedBuffer& buffer) const {
  const size_t lead = position % kBlockBytes;
  const auto blocks = buffer.Part(0, RoundUpToBlock(lead + size));
  PCHECK(pread(fd_, blocks.data(), blocks.size(), static_cast<off_t>(position - lead)) >=
         static_cast<ssize_t>(lead + size));
  return {blocks.data() + lead, size};
}

}  // namespace weir::bench
