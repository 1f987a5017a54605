// SPDX-License-Identifier: Apache-2.0
// Waits for a task until a deadline. One strand.
#pragma once

#include <memory>
#include <optional>
#include <utility>

#include "common/host/host.h"
#include "common/host/task.h"

namespace weir::storage {

// The task's result, or `otherwise` at the deadline. The task then goes on, and its result is
// dropped.
template <class T>
host::Task<T> ResultBy(host::Strand* strand, Instant deadline, host::Task<T> task, T otherwise) {
  co_return co_await host::Await<T>([&](auto done) {
    auto first = std::make_shared<std::optional<decltype(done)>>(std::move(done));
    const auto finish = [first](T result) {
      if (auto waiting = std::exchange(*first, std::nullopt)) (*waiting)(std::move(result));
    };
    strand->RunAt(deadline, [finish, otherwise] { finish(otherwise); });
    host::Spawn<T>(std::move(task), finish);
  });
}

}  // namespace weir::storage
