// SPDX-License-Identifier: Apache-2.0
// The requests of an object store, for coroutines. The store outlives each task.
#pragma once

#include <optional>
#include <string>
#include <utility>

#include "common/host/object_store.h"
#include "common/host/task.h"

namespace weir::tier {

inline host::Task<Result<void>> PutObject(host::ObjectStore& store, std::string key,
                                          Pieces content) {
  co_return co_await host::Await<Result<void>>(
      [&](auto done) { store.Put(std::move(key), std::move(content), std::move(done)); });
}

inline host::Task<Result<Bytes>> GetObject(host::ObjectStore& store, std::string key,
                                           std::optional<host::ByteRange> range = std::nullopt) {
  co_return co_await host::Await<Result<Bytes>>(
      [&](auto done) { store.Get(std::move(key), range, std::move(done)); });
}

inline host::Task<Result<void>> DeleteObject(host::ObjectStore& store, std::string key) {
  co_return co_await host::Await<Result<void>>(
      [&](auto done) { store.Delete(std::move(key), std::move(done)); });
}

// A listing, one page at a time.
class ListingPages {
 public:
  ListingPages(host::ObjectStore& store, host::ListRequest request)
      : store_(store), request_(std::move(request)) {}

  bool has_more() const { return has_more_; }

  host::Task<Result<host::ObjectListing>> Next() {
    auto page = co_await host::Await<Result<host::ObjectListing>>(
        [&](auto done) { store_.List(request_, std::move(done)); });
    if (page) {
      request_.continuation = page->continuation;
      has_more_ = !page->continuation.empty();
    }
    co_return page;
  }

 private:
  host::ObjectStore& store_;
  host::ListRequest request_;
  bool has_more_ = true;
};

}  // namespace weir::tier
