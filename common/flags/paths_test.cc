// SPDX-License-Identifier: Apache-2.0
#include "common/flags/paths.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>
#include <string>
#include <utility>
#include <vector>

namespace weir::flags {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

// Each test runs in an empty working directory.
class DataFlag : public testing::Test {
 protected:
  void SetUp() override {
    const std::filesystem::path empty = std::filesystem::path(testing::TempDir()) / "paths_test";
    std::filesystem::remove_all(empty);
    std::filesystem::create_directories(empty);
    std::filesystem::current_path(empty);
    setenv("HOME", "/srv/kim", 1);
  }
  void TearDown() override { std::filesystem::current_path(before_); }

  static std::vector<std::string> Read(const std::string& written) {
    const auto read = DataDirectoriesIn(written);
    return read ? read->paths : std::vector{read.error().message};
  }

 private:
  std::filesystem::path before_ = std::filesystem::current_path();
};

TEST_F(DataFlag, IsReadAsMeant) {
  for (const char* written : {"/x/a,/x/b", "/x/a, /x/b", " /x/a ,\t/x/b\r", "\"/x/a,/x/b\"\r\n",
                              R"("/x/a","/x/b")", "[/x/a, '/x/b']"}) {
    EXPECT_THAT(Read(written), ElementsAre("/x/a", "/x/b")) << written;
  }
  EXPECT_THAT(Read("~/a, ~"), ElementsAre("/srv/kim/a", "/srv/kim"));
  EXPECT_THAT(Read("/x/my disk/o'hara~1,b"), ElementsAre("/x/my disk/o'hara~1", "b"));
}

TEST_F(DataFlag, IsRefusedWithTheCause) {
  for (const auto& [written, cause] : {std::pair("/x/a /x/b", "need commas"),
                                       {"/x/a;/x/b", "need commas"},
                                       {"/x/a:/x/b", "need commas"},
                                       {"/x/a\n/x/b", R"('/x/a\n/x/b' has a control character)"},
                                       {"\"/x/a", "stray quote"},
                                       {"\u201c/x/a\u201d", "stray quote"},
                                       {"/x/a,\u00a0/x/b", "invisible"},
                                       {"$HOME/a", "variable"},
                                       {"/x/{a,b}", "pattern"},
                                       {"~kim/a", "only ~/"},
                                       {"file:///x/a", "URL"},
                                       {"/x/a # fast", "comment"},
                                       {"--rack=a", "does not begin like a path"}}) {
    EXPECT_FALSE(DataDirectoriesIn(written)) << written;
    EXPECT_THAT(Read(written), ElementsAre(HasSubstr(cause)));
  }
  unsetenv("HOME");
  EXPECT_THAT(Read("~/a"), ElementsAre(HasSubstr("HOME is not set")));
}

TEST_F(DataFlag, KeepsADirectoryThatExistsAsWritten) {
  for (const char* name : {"~/a", " b", "$c"}) std::filesystem::create_directories(name);
  const auto read = DataDirectoriesIn("~/a, b,$c, d");
  ASSERT_TRUE(read);
  EXPECT_THAT(read->paths, ElementsAre("~/a", " b", "$c", "d"));
  EXPECT_THAT(read->warnings, ElementsAre(HasSubstr("'~/a' exists"), HasSubstr("' b' exists")));
}

TEST_F(DataFlag, OfAControllerIsNoList) {
  const auto list = SingleDataDirectoryIn("a,b");
  ASSERT_FALSE(list);
  EXPECT_THAT(list.error().message, HasSubstr("a controller has one directory"));
  std::filesystem::create_directory("a,b");
  EXPECT_THAT(SingleDataDirectoryIn("a,b").value().paths, ElementsAre("a,b"));
  EXPECT_THAT(SingleDataDirectoryIn("'~/a'").value().paths, ElementsAre("/srv/kim/a"));
}

}  // namespace
}  // namespace weir::flags
