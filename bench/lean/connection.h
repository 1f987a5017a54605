// SPDX-License-Identifier: Apache-2.0
// A client's connection to one broker, for one topic. It is used by one thread. Produce requests
// may be pipelined, and their responses are received in the same order.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include "bench/lean/prebuilt_batch.h"
#include "bench/lean/protocol.h"
#include "bench/lean/socket.h"

namespace weir::bench {

// An empty field turns its part off.
struct Security {
  std::string ca_file;
  std::string user;
  std::string password;
};

class Connection {
 public:
  Connection(const Address& broker, std::string topic, const Security& security);

  // See DecodeMetadataResponse.
  std::vector<Address> Leaders();
  // The result is valid until the next call.
  FetchResult Fetch(int32_t partition, Offset offset, int32_t max_bytes);

  void SendProduce(int32_t partition, const PrebuiltBatch& batch);
  bool WaitForResponse(std::chrono::nanoseconds timeout) {
    return socket_.WaitUntilReadable(timeout);
  }
  ProduceResult ReceiveProduce();

 private:
  Socket socket_;
  const std::string topic_;
  std::vector<char> buffer_;
  // Both are also the next correlation id.
  int32_t requests_ = 0;
  int32_t responses_ = 0;
};

}  // namespace weir::bench
