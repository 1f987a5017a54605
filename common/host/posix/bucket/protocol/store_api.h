// SPDX-License-Identifier: Apache-2.0
// What differs between the APIs of object stores. An implementation has no state and does no I/O.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/host/posix/bucket/protocol/response.h"
#include "common/host/posix/bucket/protocol/xml.h"

namespace weir::cloud {

struct Diagnosis {
  Error::Kind kind = Error::Kind::kUnavailable;
  Failure::Remedy remedy = Failure::Remedy::kNone;
  std::string advice = {};
};

// As the store wrote it.
struct ListingPage {
  struct Entry {
    std::string key;
    std::string size;
    bool is_folder = false;
  };

  std::vector<Entry> entries;
  // Nothing on the last page.
  std::optional<std::string> continuation;
};

class StoreApi {
 public:
  virtual ~StoreApi() = default;

  virtual std::string Name() const = 0;
  // As in --bucket, without the prefix.
  virtual std::string UrlOf(const BucketConfig& bucket) const = 0;

  virtual HttpRequest RequestFor(const Operation& operation, const BucketConfig& bucket,
                                 const Credentials& credentials, UploadChecksum checksum,
                                 WallTime now) const = 0;
  // `error` is the response's body. Returns nothing if the HTTP status says all that is known.
  virtual std::optional<Diagnosis> Diagnose(const Operation& operation, const BucketConfig& bucket,
                                            const HttpResponse& response,
                                            const XmlElement& error) const = 0;
  // Returns nothing if the document is not a listing.
  virtual std::optional<ListingPage> PageIn(const XmlElement& root) const = 0;
};

}  // namespace weir::cloud
