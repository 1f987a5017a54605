// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/maintenance/deletion_queue.h"

#include <algorithm>
#include <numeric>

#include "storage/features/tiering/core/keys.h"
#include "storage/features/tiering/tasks/object_requests.h"

namespace weir::tier {
namespace {

constexpr size_t kConcurrentDeletes = 8;

}  // namespace

host::Task<void> DeletionQueue::Add(std::string key) {
  batch_.push_back(std::move(key));
  if (batch_.size() >= kBatchKeys) co_await Flush();
}

host::Task<void> DeletionQueue::Flush() {
  std::vector<std::string> keys = std::exchange(batch_, {});
  if (keys.empty()) co_return;
  if (!has_given_up_) {
    if (auto owned = co_await verify_(store_); !owned) {
      has_given_up_ = true;
      error_ = owned.error();
    }
  }
  if (has_given_up_) {
    for (const std::string& key : keys) NoteRemaining(key);
    co_return;
  }
  const size_t count = keys.size();
  std::vector<host::Task<size_t>> workers;
  while (workers.size() < std::min(count, kConcurrentDeletes)) workers.push_back(DeleteAll(keys));
  const std::vector<size_t> deleted = co_await host::All(std::move(workers));
  if (count == kBatchKeys && std::reduce(deleted.begin(), deleted.end()) == 0) has_given_up_ = true;
}

host::Task<size_t> DeletionQueue::DeleteAll(std::vector<std::string>& keys) {
  size_t count = 0;
  while (!keys.empty()) {
    const std::string key = std::move(keys.back());
    keys.pop_back();
    const auto deleted = co_await DeleteObject(store_, key);
    if (deleted) {
      ++count;
      continue;
    }
    if (!error_) error_ = deleted.error();
    NoteRemaining(key);
  }
  co_return count;
}

void DeletionQueue::NoteRemaining(const std::string& key) {
  if (const auto parsed = ParseKey(key)) incomplete_.insert(parsed->keys.partition);
}

}  // namespace weir::tier
