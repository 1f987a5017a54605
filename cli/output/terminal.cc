// SPDX-License-Identifier: Apache-2.0
#include "cli/output/terminal.h"

#include <sys/ioctl.h>
#include <unistd.h>

#include <cstdlib>
#include <utility>

namespace weir::cli {
namespace {

Terminal At(int fd) {
  const char* kind = std::getenv("TERM");
  if (isatty(fd) == 0 || (kind != nullptr && std::string_view(kind) == "dumb")) return {};
  const char* no_colour = std::getenv("NO_COLOR");
  Terminal terminal{.can_redraw = true, .has_colour = no_colour == nullptr || *no_colour == '\0'};
  winsize size{};
  if (ioctl(fd, TIOCGWINSZ, &size) == 0 && size.ws_col > 0) terminal.columns = size.ws_col;
  return terminal;
}

}  // namespace

Terminal Terminal::Output() { return At(STDOUT_FILENO); }
Terminal Terminal::Errors() { return At(STDERR_FILENO); }

std::string Terminal::Painted(Colour colour, std::string_view text) const {
  if (!has_colour) return std::string(text);
  return "\033[" + std::to_string(std::to_underlying(colour)) + "m" + std::string(text) + "\033[0m";
}

bool IsAttended() {
  if (isatty(STDIN_FILENO) == 0 || isatty(STDERR_FILENO) == 0) return false;
  // A job in the background is stopped when it reads.
  const pid_t foreground = tcgetpgrp(STDIN_FILENO);
  return foreground < 0 || foreground == getpgrp();
}

}  // namespace weir::cli
