// SPDX-License-Identifier: Apache-2.0
// A list of the admin API, whole.
#pragma once

#include <string>

#include "cli/command/cluster.h"

namespace weir::cli {

template <class Response, class Request>
host::Task<client::Outcome<Response>> AskAllPages(Cluster& cluster, std::string method,
                                                  Request request) {
  Response all;
  request.set_page_size(1000);
  do {
    auto page = co_await Ask<Response>(cluster, method, request);
    if (!page) co_return page;
    all.MergeFrom(*page);
    request.set_page_token(page->next_page_token());
  } while (!request.page_token().empty());
  co_return all;
}

}  // namespace weir::cli
