// SPDX-License-Identifier: Apache-2.0
#include "cli/records/input_thread.h"

#include <utility>

namespace weir::cli {

InputThread::InputThread(host::Strand& strand, std::istream& in, InputShape shape)
    : strand_(strand), source_(in, std::move(shape)), thread_([this] { Read(); }) {
  thread_.detach();
}

void InputThread::Take(Taken taken) {
  taken_ = std::move(taken);
  wanted_.release();
}

void InputThread::Read() {
  while (true) {
    wanted_.acquire();
    Handful handful = Fill();
    bool last = handful.last;
    strand_.Post([this, handful = std::move(handful)]() mutable {
      std::exchange(taken_, nullptr)(std::move(handful));
    });
    if (last) return;
  }
}

InputThread::Handful InputThread::Fill() {
  constexpr size_t kBytes = 256 * 1024;
  Handful handful;
  size_t bytes = 0;
  // No more than is there: a line that was typed is sent before the next one comes.
  do {
    auto record = source_.Next();
    ++bytes;
    if (!record && record.error().kind == Error::Kind::kInvalid) {
      bytes += record.error().message.size();
      handful.misread.emplace_back(source_.line(), record.error().message);
    } else if (!record) {
      handful.error = record.error();
    } else if (*record) {
      bytes += (*record)->memory_bytes();
      handful.records.push_back(std::move(**record));
    }
    handful.last = source_.over();
  } while (!handful.last && bytes < kBytes && source_.has_input());
  return handful;
}

}  // namespace weir::cli
