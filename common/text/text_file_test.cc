// SPDX-License-Identifier: Apache-2.0
#include "common/text/text_file.h"

#include <gtest/gtest.h>

#include <iterator>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

namespace weir {
namespace {

using std::string_literals::operator""s;

TEST(TextFile, GivesUtf8WithLineFeedsOrNamesTheLineThatIsNotText) {
  const std::string text = "é\n😀\n";
  const std::string many(5000, '\n');
  for (const auto& [bytes, expected] : std::vector<std::pair<std::string, std::string>>{
           {"", ""},
           {text, text},
           {"é\r\n😀\r\n", text},
           {"é\r😀\r", text},
           {"é\r\r\n😀\r\r\n", text},
           {"\xEF\xBB\xBFé\r\n😀\n", text},
           {"\xFF\xFE\xE9\0\r\0\n\0\x3D\xD8\0\xDE\n\0"s, text},
           {"\xFE\xFF\0\xE9\0\r\0\n\xD8\x3D\xDE\0\0\n"s, text},
           {"\xFF\xFE", ""},
           {"+/v8AOk=", "+/v8AOk="},
           {many.substr(0, 4095) + text, many.substr(0, 4095) + text},
           {"a\r\ncaf\xE9\n", "line 2 is not text in UTF-8: save it as UTF-8"},
           {many + "\xC3", "line 5001 is not text in UTF-8: save it as UTF-8"},
           {"a\0\n\0"s, "line 1 is not text in UTF-8: save it as UTF-8"},
           {"\xFF\xFE\n\0\0\xD8z\0"s, "line 2 is not text in UTF-16LE: save it as UTF-8"},
           {"\xFE\xFF\0z\0"s, "line 1 is not text in UTF-16BE: save it as UTF-8"}}) {
    const auto decoded = DecodeText(bytes);
    EXPECT_EQ(decoded ? *decoded : decoded.error().message, expected) << bytes;
  }
}

TEST(TextFile, IsStreamedWhereverItsStartEnds) {
  const std::string bytes = "\xFF\xFE\xE9\0\x3D\xD8\0\xDE\n\0"s;
  for (auto size = 2U; size <= bytes.size(); ++size) {
    std::stringbuf rest(bytes.substr(size));
    Utf8Buffer buffer(bytes.substr(0, size), rest);
    EXPECT_EQ(std::string(std::istreambuf_iterator<char>(&buffer), {}), "\uFEFFé😀\n") << size;
  }
}

}  // namespace
}  // namespace weir
