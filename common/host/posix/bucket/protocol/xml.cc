// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/bucket/protocol/xml.h"

#include <expat.h>

#include <algorithm>
#include <climits>
#include <memory>
#include <utility>

namespace weir::cloud {
namespace {

constexpr size_t kXmlDepthMax = 16;
// A page of a listing has about ten for each of its 1,000 keys.
constexpr size_t kXmlElementsMax = 50'000;

struct XmlBuilder {
  XML_Parser parser = nullptr;
  // The elements that have not ended. The first one stands for the document.
  std::vector<XmlElement> open = {XmlElement()};
  size_t elements = 0;
};

void OnElementStart(void* state, const char* name, const char** /*attributes*/) {
  auto& builder = *static_cast<XmlBuilder*>(state);
  builder.open.push_back({.name = name});
  if (builder.open.size() > kXmlDepthMax || ++builder.elements > kXmlElementsMax) {
    XML_StopParser(builder.parser, XML_FALSE);
  }
}

void OnElementEnd(void* state, const char* /*name*/) {
  std::vector<XmlElement>& open = static_cast<XmlBuilder*>(state)->open;
  open[open.size() - 2].children.push_back(std::move(open.back()));
  open.pop_back();
}

void OnText(void* state, const char* text, int size) {
  static_cast<XmlBuilder*>(state)->open.back().text.append(text, static_cast<size_t>(size));
}

// A DTD could define entities that expand without bound.
void OnDoctype(void* state, const char* /*name*/, const char* /*system_id*/,
               const char* /*public_id*/, int /*has_internal_subset*/) {
  XML_StopParser(static_cast<XmlBuilder*>(state)->parser, XML_FALSE);
}

}  // namespace

const XmlElement& XmlElement::operator[](std::string_view child) const {
  static const XmlElement kAbsent;
  const auto found = std::ranges::find(children, child, &XmlElement::name);
  return found == children.end() ? kAbsent : *found;
}

std::optional<XmlElement> ParseXml(std::string_view text) {
  const std::unique_ptr<XML_ParserStruct, decltype(&XML_ParserFree)> parser(
      XML_ParserCreate(nullptr), XML_ParserFree);
  if (!parser || text.empty() || text.size() > INT_MAX) return std::nullopt;
  XmlBuilder builder{parser.get()};
  XML_SetUserData(parser.get(), &builder);
  XML_SetElementHandler(parser.get(), OnElementStart, OnElementEnd);
  XML_SetCharacterDataHandler(parser.get(), OnText);
  XML_SetStartDoctypeDeclHandler(parser.get(), OnDoctype);
  const int size = static_cast<int>(text.size());
  if (XML_Parse(parser.get(), text.data(), size, XML_TRUE) != XML_STATUS_OK) return std::nullopt;
  return std::move(builder.open.front().children.front());
}

}  // namespace weir::cloud
