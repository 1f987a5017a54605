// SPDX-License-Identifier: Apache-2.0
// Reads length-prefixed frames from a socket and delivers them in order, with backpressure. Bytes
// that were read while the receiver was not ready are buffered, and the socket is not read again
// before they are delivered. One strand.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

#include "common/codec/frame_reader.h"
#include "common/host/sockets.h"

namespace weir::host {

class SocketReader {
 public:
  class Receiver {
   public:
    // While false, nothing is delivered. Call Resume when it becomes true.
    virtual bool IsReady() const = 0;
    // Whether the frame may be allocated and read. A receiver that says no must stop being ready,
    // and is asked again after Resume.
    virtual bool Admit(const codec::FrameReader::Preface& preface) = 0;
    // Without its length prefix.
    virtual void OnFrame(Bytes frame) = 0;

   protected:
    ~Receiver() = default;
  };

  explicit SocketReader(Receiver& receiver) : receiver_(receiver) {}

  // For SocketEvents::OnReadable; returns the number of bytes read. `scratch` is only used during
  // the call, so all readers of a strand can share it.
  size_t Read(Socket& socket, std::span<char> scratch);
  // Delivers what is buffered, then lets the socket be read again.
  void Resume(Socket& socket);

  const codec::FrameReader& frames() const { return frames_; }

 private:
  // Returns the number of bytes that were consumed before the receiver stopped being ready.
  size_t Deliver(std::string_view bytes);
  void DeliverBuffered();

  Receiver& receiver_;
  codec::FrameReader frames_;
  std::string buffered_;
  // Of `buffered_`.
  size_t consumed_ = 0;
  bool is_delivering_ = false;
};

}  // namespace weir::host
