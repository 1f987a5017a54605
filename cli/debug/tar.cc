// SPDX-License-Identifier: Apache-2.0
#include "cli/debug/tar.h"

#include <glog/logging.h>

namespace weir::cli {
namespace {

constexpr size_t kBlock = 512;

struct Field {
  size_t at;
  size_t size;
};
constexpr Field kName{0, 100};
constexpr Field kMode{100, 8};
constexpr Field kUser{108, 8};
constexpr Field kGroup{116, 8};
constexpr Field kSize{124, 12};
constexpr Field kModified{136, 12};
constexpr Field kChecksum{148, 8};
constexpr Field kKind{156, 1};
constexpr Field kMagic{257, 6};
constexpr Field kVersion{263, 2};
constexpr Field kPrefix{345, 155};

void Put(std::string& header, Field field, const std::string& text) {
  CHECK_LE(text.size(), field.size) << text;
  header.replace(field.at, text.size(), text);
}

void PutOctal(std::string& header, Field field, uint64_t number) {
  for (size_t i = field.size - 1; i-- > 0; number /= 8)
    header[field.at + i] = static_cast<char>('0' + number % 8);
}

std::string HeaderOf(const std::string& folder, const std::string& path, size_t size,
                     WallTime modified) {
  std::string header(kBlock, '\0');
  Put(header, kPrefix, folder);
  Put(header, kName, path);
  PutOctal(header, kMode, 0600);
  PutOctal(header, kUser, 0);
  PutOctal(header, kGroup, 0);
  PutOctal(header, kSize, size);
  PutOctal(header, kModified, static_cast<uint64_t>(modified.ms / 1000));
  Put(header, kKind, "0");
  Put(header, kMagic, "ustar");
  Put(header, kVersion, "00");
  // Its own field counts as blanks.
  uint64_t sum = kChecksum.size * ' ';
  for (char c : header) sum += static_cast<unsigned char>(c);
  PutOctal(header, kChecksum, sum);
  return header;
}

}  // namespace

std::string TarOf(const std::string& folder, const std::map<std::string, std::string>& files,
                  WallTime modified) {
  std::string tar;
  for (const auto& [path, content] : files) {
    tar += HeaderOf(folder, path, content.size(), modified);
    tar += content;
    tar.resize((tar.size() + kBlock - 1) / kBlock * kBlock);
  }
  tar.resize(tar.size() + 2 * kBlock);
  return tar;
}

}  // namespace weir::cli
