// SPDX-License-Identifier: Apache-2.0
// What the security methods share: resource names, commands and the pages of lists. Pure.
#pragma once

#include <string>
#include <string_view>

#include "common/collections/persistent_map.h"
#include "controller/decide/commands.h"
#include "controller/service/names.h"

namespace weir::service {

inline constexpr std::string_view kUserCollection = "users/";
inline constexpr std::string_view kRoleCollection = "roles/";
// A page ends once it is this large, well below the 4 MiB that gRPC clients accept by default.
inline constexpr size_t kPageBytes = 1 << 20;

// "alice" of "users/alice".
Answer<std::string> NameIn(std::string_view collection, const std::string& resource_name);

Answer<decide::Command> SecurityCommand(decide::ChangeSecurity::Change change,
                                        const std::string& request_id);

// A page token is the last key of its page, as a record in hexadecimal. Keys can be longer than
// TokenAfter allows.
std::string PageTokenOf(const std::string& name);
std::string PageTokenOf(const security::Acl& acl);
std::string PageTokenOf(const security::QuotaEntity& entity);
// False if `token` is not one of such a list.
bool ParsePageToken(const std::string& token, std::string& name);
bool ParsePageToken(const std::string& token, security::Acl& acl);
bool ParsePageToken(const std::string& token, security::QuotaEntity& entity);

// The page that `request` asks for. `add(response, key, value)` returns the size in bytes of the
// item that it listed, or 0 if it left the entry out.
template <class Response, class Key, class Value, class Request, class Add>
Answer<Response> ListPage(const metadata::Image& image, const PersistentMap<Key, Value>& entries,
                          const Request& request, Add add) {
  const auto page = PageOf(request.page_size(), "");
  if (!page) return std::unexpected(page.error());
  auto at = entries.begin();
  if (!request.page_token().empty()) {
    Key last;
    if (!ParsePageToken(request.page_token(), last)) {
      return Refuse(ErrorCode::kInvalidRequest,
                    "page_token is not from this list; leave it empty for the first page");
    }
    at = entries.LowerBound(last);
    if (at != entries.end() && at->first == last) ++at;
  }
  Response response;
  response.set_metadata_index(image.index.value());
  const Key* last = nullptr;
  size_t bytes = 0;
  for (size_t listed = 0; at != entries.end() && listed < page->size && bytes < kPageBytes; ++at) {
    const size_t added = add(response, at->first, at->second);
    listed += added > 0 ? 1 : 0;
    bytes += added;
    last = &at->first;
  }
  if (at != entries.end()) response.set_next_page_token(PageTokenOf(*last));
  return response;
}

}  // namespace weir::service
