// SPDX-License-Identifier: Apache-2.0
// What requests ask of the controllers, for coroutines.
#pragma once

#include <string>
#include <utility>

#include "common/host/task.h"
#include "storage/kafka/requests/broker.h"

namespace weir::kafka {

// As Ask (broker.h).
template <class Response, class Request>
host::Task<Answer<Response>> AskFor(Broker& broker, host::Caller on_behalf_of, std::string method,
                                    Request request) {
  co_return co_await host::Await<Answer<Response>>([&](auto done) {
    Ask<Response>(broker, on_behalf_of, std::move(method), std::move(request), std::move(done));
  });
}

}  // namespace weir::kafka
