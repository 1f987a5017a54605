// SPDX-License-Identifier: Apache-2.0
// A method with which a node submits one command. One strand.
#pragma once

#include <utility>

#include "controller/service/admin_calls.h"

namespace weir::service {

inline std::unexpected<Refusal> RefuseMalformed() {
  return Refuse(ErrorCode::kInvalidRequest,
                "a record of the request has an id that is not 16 bytes long, or a field that this "
                "version does not know");
}

// Ask confirms that this controller is still active, which a decision without an entry would not.
template <class Request, class Response, class CommandIn>
host::UnaryMethod Submitting(const AdminCalls* calls, CommandIn command_in,
                             void (*add_outcome)(const decide::Outcome&, Response&) = nullptr) {
  return calls->Ask<Request, Response>([=](const Request& request,
                                           edge::Respond<Response> respond) {
    const Answer<decide::Command> command = command_in(request);
    if (!command) return respond(edge::ToStatus(command.error()), {});
    calls->Submit(*command, [=, respond = std::move(respond)](MetadataDriver::Told told) mutable {
      if (!told.answer) return respond(calls->WhyNot(told.answer.error()), {});
      Response response;
      response.set_metadata_index(calls->image().index.value());
      if (add_outcome != nullptr) add_outcome(*told.answer, response);
      respond(host::CallStatus::Ok(), std::move(response));
    });
  });
}

}  // namespace weir::service
