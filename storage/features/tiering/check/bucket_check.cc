// SPDX-License-Identifier: Apache-2.0
#include "storage/features/tiering/check/bucket_check.h"

#include <glog/logging.h>

#include <algorithm>
#include <utility>

#include "storage/features/tiering/tasks/object_requests.h"

namespace weir::tier {
namespace {

// The probe repeats one block, so it takes little memory. It is a little larger than a data object,
// because proxies limit the size of a request.
constexpr size_t kProbeBlockBytes = 64 << 10;
constexpr size_t kProbeBlocks = 272;
constexpr size_t kProbeBytes = kProbeBlockBytes * kProbeBlocks;

class BucketProbe {
 public:
  explicit BucketProbe(host::Host host)
      : host_(host),
        store_(*host.objects),
        parent_("checks/" + host.random.NextUuid().ToString() + "/"),
        folder_(parent_ + "folder/"),
        key_(folder_ + "object"),
        block_(Bytes::FromString(host.random.NextBytes(kProbeBlockBytes))) {}

  host::Task<std::vector<BucketCheckStep>> Run() {
    // A policy may deny listing alone. Any other failure would only repeat.
    if (!co_await Step("list", ListNothing()) &&
        steps_.back().error->kind != Error::Kind::kReadOnly) {
      co_return steps_;
    }
    const bool can_list = !steps_.back().error;
    const bool can_get = co_await Step("get a missing object", GetNothing());
    if (!co_await Step("put", PutObject(store_, key_, Pieces(kProbeBlocks, block_)))) {
      co_return steps_;
    }
    co_await Step("get a range", GetRange());
    if (can_list) co_await Step("list after put", ListProbe());
    if (co_await Step("delete", DeleteProbe()) && can_get) {
      co_await Step("get after delete", GetNothing());
    }
    co_return steps_;
  }

 private:
  host::Task<bool> Step(std::string name, host::Task<Result<void>> step) {
    const Instant start = host_.clock.Now();
    const Result<void> result = co_await step;
    steps_.push_back({std::move(name), result ? std::nullopt : std::optional(result.error()),
                      host_.clock.Now() - start});
    co_return result.has_value();
  }

  host::Task<Result<host::ObjectListing>> List(bool groups_folders) {
    ListingPages pages(store_, {.prefix = parent_, .groups_folders = groups_folders});
    // The probe is the only entry, but empty pages may come before it.
    auto page = co_await pages.Next();
    while (page && page->objects.empty() && page->folders.empty() && pages.has_more()) {
      page = co_await pages.Next();
    }
    co_return page;
  }

  host::Task<Result<void>> ListNothing() {
    const auto page = co_await List(false);
    if (!page) co_return std::unexpected(page.error());
    co_return Result<void>();
  }

  host::Task<Result<void>> GetNothing() {
    const auto read = co_await GetObject(store_, key_, host::ByteRange{0, 1});
    if (read) co_return Inconsistent("the store returns " + key_ + ", which should not exist");
    if (read.error().kind == Error::Kind::kNotFound) co_return Result<void>();
    co_return std::unexpected(read.error());
  }

  // The range passes the end of the object, as the last block of a data object may.
  host::Task<Result<void>> GetRange() {
    constexpr size_t kTailBytes = kProbeBlockBytes / 2;
    const auto read = co_await GetObject(
        store_, key_, host::ByteRange{kProbeBytes - kTailBytes, kProbeBlockBytes});
    if (read && *read == block_.Slice(kProbeBlockBytes - kTailBytes)) co_return Result<void>();
    if (!read && read.error().kind != Error::Kind::kNotFound) {
      co_return std::unexpected(read.error());
    }
    co_return Inconsistent("the store does not return the bytes just written to " + key_);
  }

  host::Task<Result<void>> ListProbe() {
    const auto flat = co_await List(false);
    if (!flat) co_return std::unexpected(flat.error());
    if (!std::ranges::count(flat->objects, host::ListedObject{key_, kProbeBytes})) {
      co_return Inconsistent("a listing lacks the new object " + key_);
    }
    const auto grouped = co_await List(true);
    if (!grouped) co_return std::unexpected(grouped.error());
    if (std::ranges::count(grouped->folders, folder_)) co_return Result<void>();
    co_return Fail(Error::Kind::kInvalid, "a listing with the delimiter '/' lacks the prefix " +
                                              folder_ + "; the store must support delimiters");
  }

  host::Task<Result<void>> DeleteProbe() {
    auto deleted = co_await DeleteObject(store_, key_);
    if (!deleted) deleted.error().message += "; delete the test object " + key_ + " yourself";
    co_return deleted;
  }

  static std::unexpected<Error> Inconsistent(const std::string& what) {
    return Fail(Error::Kind::kCorrupt,
                what + "; Weir needs read-after-write consistency, without a cache in between");
  }

  const host::Host host_;
  host::ObjectStore& store_;
  const std::string parent_;
  const std::string folder_;
  const std::string key_;
  const Bytes block_;
  std::vector<BucketCheckStep> steps_;
};

}  // namespace

host::Task<std::vector<BucketCheckStep>> CheckBucket(host::Host host) {
  CHECK(host.objects != nullptr);
  BucketProbe probe(host);
  co_return co_await probe.Run();
}

}  // namespace weir::tier
