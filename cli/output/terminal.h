// SPDX-License-Identifier: Apache-2.0
// What is shown to a person only: colour, and lines that are drawn again.
#pragma once

#include <string>
#include <string_view>

namespace weir::cli {

enum class Colour { kBold = 1, kRed = 31, kGreen = 32, kYellow = 33, kCyan = 36 };

// Where output goes. As it is made, a file or a pipe.
struct Terminal {
  static Terminal Output();
  static Terminal Errors();

  std::string Painted(Colour colour, std::string_view text) const;

  bool can_redraw = false;
  bool has_colour = false;
  int columns = 80;
};

// Somebody would see a question, and could answer it.
bool IsAttended();

}  // namespace weir::cli
