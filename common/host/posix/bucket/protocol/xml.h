// SPDX-License-Identifier: Apache-2.0
// Reads the small XML documents of stores and STS, which keep all their data in the text of
// elements.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace weir::cloud {

struct XmlElement {
  std::string name;
  std::string text;
  std::vector<XmlElement> children;

  // The first child of that name, or an empty element.
  const XmlElement& operator[](std::string_view child) const;
};

// Returns the root. Refuses a document that is malformed or deeply nested, or that has a DTD.
std::optional<XmlElement> ParseXml(std::string_view text);

}  // namespace weir::cloud
