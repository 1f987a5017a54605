// SPDX-License-Identifier: Apache-2.0
#include "storage/kafka/connection/stranger.h"

#include <algorithm>

#include "common/base/excerpt.h"

namespace weir::kafka {

std::string WordsForStranger(std::string_view beginnings) {
  // A record of type handshake, of TLS 1.x or SSL 3.
  if (beginnings.starts_with("\x16\x03")) {
    return "it begins TLS, and this listener speaks plain text: set security.protocol=PLAINTEXT "
           "or SASL_PLAINTEXT, as the listener has it";
  }
  if (beginnings.starts_with("PRI * HT")) {
    return "it speaks gRPC, and this is the port of Kafka's clients: weir and other gRPC clients "
           "go to the one of --client_listen";
  }
  for (std::string_view verb :
       {"GET ", "POST ", "PUT ", "HEAD ", "DELETE ", "OPTIONS ", "PATCH "}) {
    if (!beginnings.starts_with(verb)) continue;
    return "it speaks HTTP, and this port speaks Kafka's protocol alone";
  }
  return "";
}

std::string NameOfClient(std::string_view client_id) {
  constexpr size_t kBytesMax = 255;
  std::string name = Excerpt(client_id, kBytesMax);
  std::ranges::replace_if(name, [](unsigned char c) { return c < ' ' || c == 0x7f; }, '?');
  return name;
}

}  // namespace weir::kafka
