// SPDX-License-Identifier: Apache-2.0
// Turns a JSON body or a URL's query into a request message. An error is INVALID_REQUEST, and names
// the field and what it accepts. It never quotes a value, which may be a password. Pure.
#pragma once

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>

#include <memory>
#include <string_view>

#include "common/base/error_code.h"

namespace weir::gateway {

using MessagePointer = std::unique_ptr<google::protobuf::Message>;

// An empty body is an empty message.
Answer<MessagePointer> RequestFromJson(const google::protobuf::Descriptor& type,
                                       std::string_view json);

// As in "topic=orders&partitions=1&partitions=2&start.offset=7": a repeated field is given several
// times, and a field of a nested message has a dotted name.
Answer<MessagePointer> RequestFromQuery(const google::protobuf::Descriptor& type,
                                        std::string_view query);

}  // namespace weir::gateway
