// SPDX-License-Identifier: Apache-2.0
#include "common/input/bounded_read.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <fstream>

namespace weir::input {
namespace {

std::string FileWith(const std::string& content) {
  std::string path = testing::TempDir() + "bounded-" + std::to_string(getpid());
  std::ofstream(path) << content;
  return path;
}

TEST(BoundedRead, AcceptsAFileUpToItsLimit) {
  const std::string content(100'000, 'a');
  const std::string path = FileWith(content);
  EXPECT_EQ(ReadFile(path, {"a test", 100'000}), content);
  EXPECT_EQ(ReadFile(path, {"a test", 99'999}).error().message,
            "cannot read " + path + ": it is larger than 99999 bytes, the limit for a test");
}

TEST(BoundedRead, DecodesOnlyText) {
  EXPECT_EQ(ReadFile(FileWith("a\r\n"), kPem), "a\n");
  EXPECT_EQ(ReadFile(FileWith("a\r\n"), kState), "a\r\n");
  EXPECT_EQ(ReadFile(FileWith("0\x82\r\n"), kPem), "0\x82\r\n");
  EXPECT_FALSE(ReadFile(FileWith("0\x82\r\n"), kConfig));
}

TEST(BoundedRead, RefusesAnEndlessFile) {
  EXPECT_EQ(ReadFile("/dev/zero", kPem).error().message,
            "cannot read /dev/zero: it is larger than 4 MiB, the limit for a PEM file");
}

TEST(BoundedRead, SaysWhyAFileCannotBeRead) {
  EXPECT_EQ(ReadFile("/no/such", kPem).error().kind, Error::Kind::kNotFound);
  EXPECT_EQ(ReadFile("/", kPem).error().message, "cannot read /: Is a directory");
}

TEST(BoundedRead, KeepsOnlyWholeLinesOfATail) {
  const std::string path = FileWith("one\ntwo\nsix");
  EXPECT_EQ(ReadLastLines(path, 11), "one\ntwo\nsix");
  EXPECT_EQ(ReadLastLines(path, 7), "two\nsix");
  EXPECT_EQ(ReadLastLines(path, 6), "six");
  EXPECT_EQ(ReadLastLines(path, 2), "");
  EXPECT_FALSE(ReadLastLines("/dev/zero", 2));
}

TEST(BoundedRead, TakesOneTypedLineAtATime) {
  const std::string endless(kSecret.bytes_max + 1, 'a');
  const int fd = open(FileWith("yes\n\n" + endless).c_str(), O_RDONLY | O_CLOEXEC);
  EXPECT_EQ(ReadTypedLine(fd), "yes");
  EXPECT_EQ(ReadTypedLine(fd), "");
  EXPECT_FALSE(ReadTypedLine(fd));
  close(fd);
}

}  // namespace
}  // namespace weir::input
