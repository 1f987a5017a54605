// SPDX-License-Identifier: Apache-2.0
#include "cli/connection/secret_input.h"

#include <fcntl.h>
#include <termios.h>
#include <unistd.h>

#include <array>
#include <csignal>
#include <iostream>

#include "common/host/posix/kernel_random.h"
#include "common/input/bounded_read.h"

namespace weir::cli {
namespace {

int OpenTerminal() { return open("/dev/tty", O_RDONLY | O_CLOEXEC); }

// Turns a terminal's echo off while it lives, and on again if a signal ends the process.
class HiddenInput {
 public:
  explicit HiddenInput(int fd) {
    fd_ = fd;
    tcgetattr(fd_, &original_);
    for (size_t i = 0; i < kSignals.size(); ++i) previous_[i] = std::signal(kSignals[i], Die);
    termios hidden = original_;
    hidden.c_lflag = (hidden.c_lflag & ~tcflag_t{ECHO}) | ECHONL;
    tcsetattr(fd_, TCSANOW, &hidden);
  }
  ~HiddenInput() {
    tcsetattr(fd_, TCSANOW, &original_);
    for (size_t i = 0; i < kSignals.size(); ++i) std::signal(kSignals[i], previous_[i]);
  }

 private:
  static constexpr std::array kSignals = {SIGINT, SIGQUIT, SIGTERM};

  static void Die(int signal) {
    tcsetattr(fd_, TCSANOW, &original_);
    std::signal(signal, SIG_DFL);
    std::raise(signal);
  }

  static inline int fd_ = -1;
  static inline termios original_{};
  std::array<void (*)(int), kSignals.size()> previous_{};
};

std::string ReadHiddenLine(int fd, const std::string& prompt) {
  const HiddenInput hidden(fd);
  std::cerr << prompt << std::flush;
  return input::ReadTypedLine(fd).value_or("");
}

}  // namespace

Result<std::string> SecretIn(std::string_view content) {
  while (content.ends_with('\n')) content.remove_suffix(1);
  if (content.empty()) return Fail(Error::Kind::kInvalid, "it is empty");
  if (content.contains('\n')) {
    return Fail(Error::Kind::kInvalid, "it has several lines: it must hold the secret alone");
  }
  return std::string(content);
}

Result<std::string> ReadSecretFile(const std::string& path) {
  const auto content = input::ReadFile(path, input::kSecret);
  if (!content) return std::unexpected(content.error());
  auto secret = SecretIn(*content);
  if (!secret) return std::unexpected(secret.error().While("cannot use " + path));
  return secret;
}

bool CanPrompt() {
  const int fd = OpenTerminal();
  if (fd < 0) return false;
  // A job in the background is stopped when it reads.
  const bool is_in_foreground = tcgetpgrp(fd) == getpgrp();
  close(fd);
  return is_in_foreground && isatty(STDERR_FILENO) != 0;
}

Result<std::string> PromptForSecret(const std::string& prompt) {
  const int fd = OpenTerminal();
  if (fd < 0) return Fail(Error::Kind::kInvalid, "there is no terminal to prompt at");
  std::string line = ReadHiddenLine(fd, prompt);
  close(fd);
  if (line.empty()) return Fail(Error::Kind::kInvalid, "no password was entered");
  return line;
}

std::string GenerateSecret() {
  constexpr std::string_view kAlphabet =
      "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
  host::KernelRandom random;
  std::string secret(32, ' ');
  for (char& c : secret) c = kAlphabet[random.Next() % kAlphabet.size()];
  return secret;
}

}  // namespace weir::cli
