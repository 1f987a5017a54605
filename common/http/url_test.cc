// SPDX-License-Identifier: Apache-2.0
#include "common/http/url.h"

#include <gtest/gtest.h>

namespace weir::http {
namespace {

TEST(Query, IsDecoded) {
  const QueryParameters expected = {{"a", "x y=&"}, {"b", ""}, {"a", "\xC3\xA4+"}};
  EXPECT_EQ(ParseQuery("a=x+y=%26&&b&a=" + PercentEncoded("\xC3\xA4+")), expected);
  for (const char* bad : {"a=%", "a=%4", "a=%4g", "%-1=b"}) EXPECT_FALSE(ParseQuery(bad)) << bad;
}

TEST(BaseUrl, IsNormalized) {
  EXPECT_EQ(ParseBaseUrl("HTTPS://Weir.Example:443/Ui")->ToString(), "https://weir.example/Ui/");
  EXPECT_EQ(ParseBaseUrl("http://[::1]:9295")->ToString(), "http://[::1]:9295/");
  for (const char* bad : {"", "/ui", "weir.example", "ftp://a/", "http://u:p@a/", "http://a/?b",
                          "http://a:70000/", "http://a b/", "http://"}) {
    EXPECT_FALSE(ParseBaseUrl(bad)) << bad;
  }
}

}  // namespace
}  // namespace weir::http
