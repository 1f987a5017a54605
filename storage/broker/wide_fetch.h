// SPDX-License-Identifier: Apache-2.0
// One fetch over many partitions, for every edge. The shard that received it applies its limits and
// decides when to answer, so the answer does not depend on which shards own the partitions.
#pragma once

#include <cstddef>
#include <functional>
#include <memory>

#include "common/base/callback.h"
#include "common/host/host.h"
#include "storage/broker/kept_fetch.h"
#include "storage/broker/records.h"

namespace weir::broker {

// The memory that the fetch keeps while it waits, on all shards together.
size_t WaitingBytesOf(const WideFetch& fetch);

// On the strand of `host`; all of that, and `records`, outlives the fetch. `done` has one answer
// for each part, in their order. `let_go` as in Records::Fetch; it may come more than once.
// What is returned ends the fetch where it is, without an answer; after one it does nothing.
// `waits` hears when it begins and ceases to wait for records, and must not end it within that
// call. With `waits`, a fetch without parts waits too, because the caller may have others to add.
std::function<void()> FetchTogether(host::Host host, Records& records, const Caller& caller,
                                    std::shared_ptr<const WideFetch> fetch,
                                    Callback<void(FetchAnswers)> done, std::function<void()> let_go,
                                    std::function<void(bool)> waits = nullptr);

}  // namespace weir::broker
