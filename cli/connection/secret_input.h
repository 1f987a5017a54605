// SPDX-License-Identifier: Apache-2.0
// Passwords and tokens, from files and from the terminal. No error contains the secret.
#pragma once

#include <string>
#include <string_view>

#include "common/base/error.h"

namespace weir::cli {

// The one line of a decoded text, without its line end. Blanks are part of it.
Result<std::string> SecretIn(std::string_view content);
Result<std::string> ReadSecretFile(const std::string& path);

// Whether PromptForSecret would reach a person. Standard input may be a pipe.
bool CanPrompt();
// Reads one line from the controlling terminal, without echoing it.
Result<std::string> PromptForSecret(const std::string& prompt);

// 32 random letters and digits, which no shell or configuration file needs to quote.
std::string GenerateSecret();

}  // namespace weir::cli
