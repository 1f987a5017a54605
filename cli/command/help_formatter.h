// SPDX-License-Identifier: Apache-2.0
// Describes options in words, in place of the parser's own notation.
#pragma once

#include <CLI/CLI.hpp>

#include <string>

namespace weir::cli {

class HelpFormatter : public CLI::Formatter {
 public:
  std::string make_option_opts(const CLI::Option* option) const override;
  std::string make_option_desc(const CLI::Option* option) const override;
};

}  // namespace weir::cli
