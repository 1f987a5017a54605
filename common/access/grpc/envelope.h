// SPDX-License-Identifier: Apache-2.0
// The messages of weir.node.v1.Forwarding: a client's admin call on its way from a node to the
// active controller, and the response on its way back.
#pragma once

#include <optional>
#include <string>

#include "common/base/bytes.h"
#include "common/host/network.h"

namespace weir::access {

struct Envelope {
  // Its certificate and its authorization header do not travel, and it never arrives as a process.
  host::Caller client;
  std::string method;
  Bytes request;
};

Pieces EncodeEnvelope(const Envelope& envelope);
std::optional<Envelope> DecodeEnvelope(const Bytes& bytes);

Pieces EncodeForwardResponse(Pieces response);
std::optional<Bytes> DecodeForwardResponse(const Bytes& bytes);

}  // namespace weir::access
