// SPDX-License-Identifier: Apache-2.0
// Tells an object that cannot be read from a store that fails. A store can deny access to one
// object, or fail on it every time, with the same errors as during an outage.
#pragma once

#include <string>
#include <utility>

#include "common/host/object_store.h"
#include "common/host/task.h"
#include "storage/features/tiering/core/data_object.h"
#include "storage/features/tiering/tasks/object_requests.h"

namespace weir::tier {

// `error` is why a read of `key` has failed. Returns it as kUnreadable if the read keeps failing,
// while the store responds each time to a read of a neighbouring key. Otherwise it is unchanged.
inline host::Task<Error> DiagnoseRead(host::ObjectStore& store, std::string key, Error error) {
  constexpr int kRounds = 3;
  if (host::IsDamage(error) || error.kind == Error::Kind::kInvalid) co_return error;
  for (int round = 0; round < kRounds; ++round) {
    const auto again = co_await GetObject(store, key, host::ByteRange{0, kObjectBytesMax});
    if (again || again.error().kind != error.kind) co_return error;
    // No object has this key. It shares the prefix, by which stores grant access and throttle.
    const auto probe = co_await GetObject(store, key + ".probe");
    if (probe || probe.error().kind != Error::Kind::kNotFound) co_return error;
  }
  co_return Error{Error::Kind::kUnreadable, std::move(error.message)};
}

}  // namespace weir::tier
