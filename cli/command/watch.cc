// SPDX-License-Identifier: Apache-2.0
#include "cli/command/watch.h"

#include <iostream>
#include <sstream>

#include "cli/words/moment.h"
#include "common/host/sleep.h"

namespace weir::cli {
namespace {

struct Frame {
  int code = kOk;
  std::string output;
  std::string errors;
  bool operator==(const Frame&) const = default;
};

// Held back until it is whole, or the screen would be empty while the cluster is asked.
host::Task<Frame> Capture(host::Task<int> command) {
  std::stringbuf output;
  std::stringbuf errors;
  std::streambuf* real_output = std::cout.rdbuf(&output);
  std::streambuf* real_errors = std::cerr.rdbuf(&errors);
  const int code = co_await command;
  std::cout.rdbuf(real_output);
  std::cerr.rdbuf(real_errors);
  co_return Frame{code, output.str(), errors.str()};
}

void Show(const Frame& frame) {
  std::cout << frame.output << std::flush;
  std::cerr << frame.errors;
}

}  // namespace

host::Task<int> Watch(host::Host at, Common common, std::function<host::Task<int>()> once) {
  const bool redraws = Terminal::Output().can_redraw && !common.for_programs();
  Frame last;
  while (true) {
    Frame frame = co_await Capture(once());
    if (redraws && frame.code != kUsage) {
      std::cout << "\033[H\033[2J" << FormatMoment(at.clock.WallNow()) << ", every "
                << common.interval_seconds << " s; Ctrl-C ends it\n\n";
      Show(frame);
    } else if (frame != last) {
      if (common.format == Format::kYaml && !frame.output.empty()) std::cout << "---\n";
      if (!common.for_programs() && !last.output.empty()) std::cout << '\n';
      Show(frame);
    }
    if (frame.code == kUsage || !std::cout.good()) co_return frame.code;
    last = std::move(frame);
    co_await host::Sleep(at, std::chrono::seconds(common.interval_seconds));
  }
}

}  // namespace weir::cli
