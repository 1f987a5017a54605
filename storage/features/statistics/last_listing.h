// SPDX-License-Identifier: Apache-2.0
// Remembers the last sorted listing, so that its other pages need not select and sort it again. A
// hit has exactly what they would compute. One strand.
#pragma once

#include <memory>
#include <string>
#include <utility>

#include "common/access/authorization/access_control.h"
#include "common/base/ids.h"
#include "common/security/identity.h"

namespace weir::statistics {

// All that a listing depends on.
struct ListingKey {
  // `request` has `skip` and `page_size`, and `metadata_index` also stands for the ACLs.
  template <class Request>
  static ListingKey Of(const host::Caller& caller, Request request, LogIndex metadata_index,
                       std::shared_ptr<const void> snapshot) {
    request.clear_skip();
    request.clear_page_size();
    return {access::IdentityOf(caller), std::string(access::HostOf(caller)),
            request.SerializeAsString(), metadata_index, std::move(snapshot)};
  }

  security::Identity identity;
  std::string address;
  std::string query;
  LogIndex metadata_index;
  // Of a SharedSnapshot. The listing may point into it.
  std::shared_ptr<const void> snapshot;

  bool operator==(const ListingKey&) const = default;
};

template <class Listing>
class LastListing {
 public:
  // Null if the last one has another key.
  std::shared_ptr<const Listing> Find(const ListingKey& key) const {
    return key == key_ ? listing_ : nullptr;
  }

  std::shared_ptr<const Listing> Store(ListingKey key, Listing listing) {
    key_ = std::move(key);
    listing_ = std::make_shared<const Listing>(std::move(listing));
    return listing_;
  }

 private:
  ListingKey key_;
  std::shared_ptr<const Listing> listing_;
};

}  // namespace weir::statistics
