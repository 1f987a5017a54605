// SPDX-License-Identifier: Apache-2.0
// One fetch over many partitions, for every edge. What another shard keeps of them goes there in
// one message, and comes back in one.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "common/base/callback.h"
#include "common/base/time.h"
#include "common/host/host.h"
#include "storage/broker/kept_fetch.h"
#include "storage/broker/records.h"

namespace weir::broker {

struct WideFetch {
  // The first of them that has something to read gives one batch at least, however large; for the
  // others there is what is left of max_bytes, and of the node's memory.
  std::vector<FetchPart> parts = {};
  // It waits for so many bytes; not longer than max_wait, nor where a part is refused, sent to
  // another replica, or told what was cut.
  size_t min_bytes = 1;
  size_t max_bytes = 0;
  Duration max_wait{};
  // As in FetchCommand.
  std::string rack = {};
  partition::Isolation isolation = partition::Isolation::kUncommitted;
};

using FetchAnswers = std::vector<Answer<partition::FetchOutcome>>;

// On the strand of `host`; all of that, and `records`, outlives the fetch. `done` has one answer
// for each part, in their order. `let_go` as in Records::Fetch; it may come more than once.
// What is returned ends the fetch where it is, without an answer; after one it does nothing.
std::function<void()> FetchTogether(host::Host host, const Records& records, const Caller& caller,
                                    WideFetch fetch, Callback<void(FetchAnswers)> done,
                                    std::function<void()> let_go);

}  // namespace weir::broker
