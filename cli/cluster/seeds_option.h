// SPDX-License-Identifier: Apache-2.0
// The --seeds option of the commands that call empty controllers.
#pragma once

#include <CLI/CLI.hpp>

#include <memory>
#include <string>
#include <vector>

#include "cli/words/quantity.h"

namespace weir::cli {

// The result holds the addresses once the command line is parsed.
inline std::shared_ptr<const std::vector<std::string>> AddSeeds(CLI::App* command) {
  auto seeds = std::make_shared<std::vector<std::string>>();
  command
      ->add_option_function<std::string>(
          "--seeds",
          [seeds](const std::string& text) {
            *seeds = ParseEndpoints(text).value_or(std::vector<std::string>());
          },
          "Find controllers without DNS, through their --controller_seeds: host:port,...")
      ->check([](const std::string& text) {
        const auto endpoints = ParseEndpoints(text);
        return endpoints ? std::string() : endpoints.error().message;
      });
  return seeds;
}

}  // namespace weir::cli
