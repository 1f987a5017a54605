// SPDX-License-Identifier: Apache-2.0
// A file descriptor behind std::cout that remembers why it could not be written: what is printed
// onto a full disk is no success.
#pragma once

#include <array>
#include <streambuf>

namespace weir::cli {

class StandardOutput : public std::streambuf {
 public:
  // Neither opens nor closes `fd`.
  explicit StandardOutput(int fd);

  // The errno of the first write that failed; 0: none did. After it nothing more is written.
  int error() const { return error_; }

 protected:
  int_type overflow(int_type c) override;
  int sync() override;

 private:
  bool Write();

  const int fd_;
  int error_ = 0;
  std::array<char, 64 * 1024> buffer_;
};

}  // namespace weir::cli
