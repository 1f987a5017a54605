// SPDX-License-Identifier: Apache-2.0
// Lets a script use the Protobuf library. Each line of input is a command, whose arguments are
// separated by commas. Texts and payloads are in base64.
//
//   parse,NAME,TEXT[,REFERENCE...]   ok,TEXT,NORMALIZED_TEXT,SERIALIZED_TEXT
//   decode,NAME,PAYLOAD              ok,JSON
//   encode,NAME,JSON                 ok,PAYLOAD
//
// A reference is the name of an earlier schema. A failure is answered with error,MESSAGE.
#include <glog/logging.h>

#include <iostream>
#include <map>
#include <sstream>
#include <string>
#include <vector>

#include "common/base/strings.h"
#include "common/schema/protobuf/protobuf_schema.h"

namespace weir::schema {
namespace {

using Words = std::vector<std::string>;
using Schemas = std::map<std::string, SchemaPtr>;

Words Split(const std::string& line) {
  Words words;
  std::istringstream stream(line + ",");
  for (std::string word; std::getline(stream, word, ',');) words.push_back(word);
  return words;
}

Checked<Words> Parse(const Words& words, const std::string& text, Schemas& schemas) {
  std::vector<Reference> references;
  for (size_t i = 3; i < words.size(); ++i) references.push_back({words[i], schemas.at(words[i])});
  const Checked<SchemaPtr> schema = ParseProtobuf(text, references);
  if (!schema) return std::unexpected(schema.error());
  if (auto valid = (*schema)->CheckAsNew(); !valid) return std::unexpected(valid.error());
  schemas[words[1]] = *schema;
  return Words{(*schema)->Text(), (*schema)->NormalizedText(), (*schema)->SerializedText()};
}

Checked<Words> Run(const Words& words, Schemas& schemas) {
  CHECK_GE(words.size(), 3U);
  const std::string input = DecodeBase64(words[2]).value();
  if (words[0] == "parse") return Parse(words, input, schemas);
  const Schema& schema = *schemas.at(words[1]);
  if (words[0] == "decode") {
    const Checked<std::string> json = schema.Decode(input, {});
    if (!json) return std::unexpected(json.error());
    return Words{*json};
  }
  CHECK_EQ(words[0], "encode");
  const Checked<Encoded> encoded = schema.Encode(input, "");
  if (!encoded) return std::unexpected(encoded.error());
  return Words{encoded->payload};
}

}  // namespace
}  // namespace weir::schema

int main() {
  weir::schema::Schemas schemas;
  for (std::string line; std::getline(std::cin, line);) {
    const auto result = weir::schema::Run(weir::schema::Split(line), schemas);
    std::cout << (result ? "ok" : "error");
    for (const std::string& word : result ? *result : std::vector{result.error().ToString()}) {
      std::cout << "," << weir::EncodeBase64(word);
    }
    std::cout << std::endl;
  }
}
