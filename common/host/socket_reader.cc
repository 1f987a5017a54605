// SPDX-License-Identifier: Apache-2.0
#include "common/host/socket_reader.h"

#include <glog/logging.h>

#include "common/base/planted_bug.h"

namespace weir::host {
namespace {

// In one turn of the event loop, so that other connections have theirs.
constexpr size_t kBytesPerReadMax = 1 << 20;

}  // namespace

size_t SocketReader::Read(Socket& socket, std::span<char> scratch) {
  // The receiver may have become ready before its Resume has run.
  if (!PLANTED_BUG("socket reader: new bytes overtake buffered ones")) DeliverBuffered();
  size_t total = 0;
  while (total < kBytesPerReadMax) {
    // Pausing only when more arrives spares two system calls to a peer that awaits each response.
    if (!receiver_.IsReady()) {
      socket.PauseReading();
      break;
    }
    // The rest of a large frame is read in place.
    const bool is_in_place = frames_.Rest().size() >= scratch.size();
    const std::span<char> into = is_in_place ? frames_.Rest() : scratch;
    const size_t count = socket.Read(into);
    total += count;
    if (is_in_place) frames_.Took(count);
    const std::string_view copied(scratch.data(), is_in_place ? 0 : count);
    buffered_.append(copied.substr(Deliver(copied)));
    if (count < into.size()) break;
  }
  socket.ExpectBytes(frames_.Rest().size());
  return total;
}

void SocketReader::Resume(Socket& socket) {
  // Called from within a delivery, which goes on by itself.
  if (is_delivering_) return;
  DeliverBuffered();
  socket.ExpectBytes(frames_.Rest().size());
  if (receiver_.IsReady()) socket.ResumeReading();
}

size_t SocketReader::Deliver(std::string_view bytes) {
  is_delivering_ = true;
  size_t consumed = 0;
  while (receiver_.IsReady()) {
    consumed += frames_.Take(bytes.substr(consumed));
    if (const auto preface = frames_.preface()) {
      if (!receiver_.Admit(*preface)) {
        CHECK(!receiver_.IsReady()) << "a receiver that refuses a frame is not ready";
        break;
      }
      frames_.Begin();
    } else if (frames_.is_whole()) {
      receiver_.OnFrame(frames_.TakeFrame());
    } else {
      break;
    }
  }
  is_delivering_ = false;
  return consumed;
}

void SocketReader::DeliverBuffered() {
  consumed_ += Deliver(std::string_view(buffered_).substr(consumed_));
  if (consumed_ < buffered_.size()) return;
  // An idle connection keeps no buffer.
  std::string().swap(buffered_);
  consumed_ = 0;
}

}  // namespace weir::host
