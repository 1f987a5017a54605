// SPDX-License-Identifier: Apache-2.0
// Reads what belongs to another shard, on that shard's strand. A task always waits, even if the
// strand is its own.
#pragma once

#include <type_traits>
#include <utility>

#include "common/host/homebound.h"
#include "common/host/strand.h"
#include "common/host/task.h"

namespace weir::storage {

// Runs `read(*shard)` on `there`, and returns its result on `here`.
template <class Shard, class Read, class T = std::invoke_result_t<Read, Shard&>>
host::Task<T> ReadShard(host::Strand* here, host::Strand* there, Shard* shard, Read read) {
  co_return co_await host::Await<T>([&](auto done) {
    there->Post(
        [shard, read, done = host::Homebound(*here, Callback<void(T)>(std::move(done)))]() mutable {
          done(read(*shard));
        });
  });
}

}  // namespace weir::storage
