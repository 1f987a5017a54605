// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/direct_io/cache_policy.h"

#include <algorithm>

namespace weir::host {
namespace {

constexpr int64_t kCachedWriteBytesPerReadByte = 4;
constexpr int64_t kCachedWriteBytesMax = int64_t{256} << 20;

// Returns the value before the update.
template <class T, class Function>
T UpdateAtomically(std::atomic<T>& value, Function function) {
  T before = value.load();
  while (!value.compare_exchange_weak(before, function(before))) continue;
  return before;
}

}  // namespace

bool CachePolicy::OnRead(uint64_t offset, size_t length) {
  const int64_t earned = static_cast<int64_t>(length) * kCachedWriteBytesPerReadByte;
  UpdateAtomically(cached_write_bytes_, [earned](int64_t bytes) {
    return std::min(bytes + earned, kCachedWriteBytesMax);
  });
  if (length < kBypassBytesMin) return false;
  const uint64_t end = offset + length;
  return UpdateAtomically(read_end_, [end](uint64_t known) { return std::max(known, end); }) < end;
}

bool CachePolicy::OnWrite(size_t length) {
  unsynced_bytes_ += length;
  const int64_t before = UpdateAtomically(cached_write_bytes_, [length](int64_t bytes) {
    return std::max<int64_t>(bytes - static_cast<int64_t>(length), 0);
  });
  return before == 0 && length >= kBypassBytesMin && !has_synced_writes_;
}

}  // namespace weir::host
