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

TEST(Url, HasAHostAndNoUser) {
  const Url url = ParseUrl("Ftp://[::1]:0/a@b/..?c#d").value();
  EXPECT_EQ(url.scheme, "ftp");
  EXPECT_EQ(url.host, "::1");
  EXPECT_EQ(url.port, 0);
  EXPECT_EQ(url.path, "/a@b/..?c");
  EXPECT_EQ(ParseUrl("http://a").value().port, 80);
  EXPECT_EQ(ParseUrl("kafka://a").value().port, 0);
  for (const char* bad : {"", "a", "a#://b", "h://", "h://:1", "h://a:-1", "h://a:65536", "h://u@a",
                          "h://@a", "h://::1", "h://[::1", "h://[]", "http:/a", "http:///a",
                          "file:///a", "http://a%3Ab", "http://%5Ba%5D"}) {
    EXPECT_FALSE(ParseUrl(bad)) << bad;
  }
  EXPECT_FALSE(ParseUrl(std::string_view("http://a\0.b", 11)));
}

TEST(Url, HasTheHostThatARequestWouldReach) {
  for (const char* text : {"http://127.1", "http://0x7f000001", "http://127.0.0.1#@other.test"}) {
    EXPECT_EQ(ParseUrl(text).value().host, "127.0.0.1") << text;
  }
  EXPECT_EQ(ParseUrl("http://[fe80::1%25eth0]").value().host, "fe80::1%eth0");
}

TEST(BaseUrl, HasOnlyTheCharactersOfAHostAndAPath) {
  for (const char* good : {"http://a_b-c.d", "http://[fe80::1%eth0]", "http://a/\xC3\xA4"}) {
    EXPECT_TRUE(ParseBaseUrl(good)) << good;
  }
  for (const char* bad : {"http://a<b", "http://[g]", "http://[::1%]", "http://a/b\r\nc"}) {
    EXPECT_FALSE(ParseBaseUrl(bad)) << bad;
  }
}

TEST(SplitPath, DecodesAfterItHasSplit) {
  using Segments = std::vector<std::string>;
  EXPECT_EQ(SplitPath("//a%2Fb/c+d%20//e/"), (Segments{"a/b", "c+d ", "", "e"}));
  EXPECT_EQ(SplitPath("/"), Segments());
  EXPECT_EQ(SplitPath("/a%2"), std::nullopt);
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
