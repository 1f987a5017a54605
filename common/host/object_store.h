// SPDX-License-Identifier: Apache-2.0
// The objects under one prefix of a bucket or container. All calls come from one strand, and each
// completes exactly once by a callback on that strand, never within the call.
//
// Every call has a deadline, and has retried what is worth retrying before it fails. A write that
// failed may still take effect, even much later. Writes are unconditional: use each key once.
//
// Errors: kNotFound (no such key), kUnreadable (the object is archived), kReadOnly (access is
// denied), kInvalid (no such bucket, or a wrong region or range) and kUnavailable (everything that
// may pass).
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/bytes.h"
#include "common/base/callback.h"
#include "common/base/error.h"

namespace weir::host {

struct ByteRange {
  uint64_t position = 0;
  uint64_t size = 0;
  bool operator==(const ByteRange&) const = default;
};

struct ListedObject {
  std::string key;
  uint64_t size = 0;
  bool operator==(const ListedObject&) const = default;
};

struct ObjectListing {
  // Ascending by key.
  std::vector<ListedObject> objects;
  // Each up to and including its '/'.
  std::vector<std::string> folders;
  // The ListRequest::continuation of the next page; empty after the last one.
  std::string continuation;
};

struct ListRequest {
  std::string prefix;
  // Keys with a '/' after the prefix are listed as folders.
  bool groups_folders = false;
  std::string continuation = {};
};

// Whether a read has failed because of the object, and not because of the store. An unreadable
// object may still be intact, so only a missing or corrupt one can be given up.
inline bool IsDamage(const Error& error) {
  return error.is_missing_or_corrupt() || error.kind == Error::Kind::kUnreadable;
}

// Keys are relative to the store's prefix.
class ObjectStore {
 public:
  virtual ~ObjectStore() = default;

  // For messages, such as "s3://bucket/prefix".
  virtual const std::string& location() const = 0;

  // In one request, so the object appears whole or not at all.
  virtual void Put(std::string key, Pieces content, Callback<void(Result<void>)> done) = 0;
  // Without a range, the whole object. Fewer bytes than asked for only where the object ends. The
  // bytes are not verified.
  virtual void Get(std::string key, std::optional<ByteRange> range,
                   Callback<void(Result<Bytes>)> done) = 0;
  // One page of up to 1,000 entries.
  virtual void List(ListRequest request, Callback<void(Result<ObjectListing>)> done) = 0;
  // A key that does not exist is no error.
  virtual void Delete(std::string key, Callback<void(Result<void>)> done) = 0;
};

}  // namespace weir::host
