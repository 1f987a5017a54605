// SPDX-License-Identifier: Apache-2.0
// docs/reference/settings.md has a row for each config, with its default.
#include <gtest/gtest.h>

#include <fstream>
#include <iterator>
#include <string>

#include "common/metadata/cluster_config_table.h"
#include "common/metadata/topic_config_table.h"

namespace weir::metadata {
namespace {

std::string Page() {
  std::ifstream file("docs/reference/settings.md");
  return {std::istreambuf_iterator<char>(file), {}};
}

// As the page has it in its first two columns.
std::string RowOf(const ConfigDefinition& definition) {
  const std::string value(definition.default_value);
  return "\n| `" + std::string(definition.key) + "` | " +
         (value.empty() ? "" : "`" + value + "` ") + "|";
}

TEST(SettingsPage, HasEachConfigWithItsDefault) {
  const std::string page = Page();
  ASSERT_FALSE(page.empty());
  for (auto definitions : {TopicConfigDefinitions(), ClusterConfigDefinitions()}) {
    for (const ConfigDefinition& definition : definitions) {
      EXPECT_TRUE(page.contains(RowOf(definition))) << "settings.md lacks this row, or has "
                                                    << "another default:" << RowOf(definition);
    }
  }
  for (const BrokerName& broker : BrokerNames()) {
    EXPECT_TRUE(page.contains("`" + std::string(broker.name) + "`")) << broker.name;
  }
}

}  // namespace
}  // namespace weir::metadata
