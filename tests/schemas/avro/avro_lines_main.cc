// SPDX-License-Identifier: Apache-2.0
// Answers one request a line with Weir's Avro library. line_protocol.py describes the requests.
#include <glog/logging.h>

#include <iostream>
#include <span>
#include <sstream>
#include <string>
#include <vector>

#include "common/base/strings.h"
#include "common/schema/avro/avro_schema.h"

namespace weir::schema {
namespace {

using Arguments = std::span<const std::string>;

std::vector<std::string> SplitAtTabs(const std::string& line) {
  std::vector<std::string> words;
  std::istringstream stream(line + '\t');
  for (std::string word; std::getline(stream, word, '\t');) words.push_back(word);
  return words;
}

// A problem may quote any text, and the response must stay one line.
std::string ErrorResponse(const Problem& problem) {
  std::string words = problem.ToString();
  std::erase_if(words, [](char c) { return c == '\n' || c == '\t'; });
  return "error\t" + words;
}

class Responder {
 public:
  Checked<std::string> Respond(const std::string& command, Arguments arguments) {
    CHECK(!arguments.empty()) << command;
    if (command == "parse") return Parse(arguments);
    if (schema_ == nullptr) return Reject("", "the last schema was not valid");
    if (command == "reads") return Reads(arguments[0]);
    if (command == "decode") return Decode(FromHex(arguments[0]).value());
    if (command == "tagged") return schema_->Decode(FromHex(arguments[0]).value(), {});
    if (command == "encode") return Encode(arguments[0]);
    CHECK_EQ(command, "repeat");
    CHECK_EQ(arguments.size(), 3u);
    return Repeat(arguments[0], std::stoi(arguments[1]), FromHex(arguments[2]).value());
  }

 private:
  Checked<std::string> Parse(Arguments texts) {
    schema_ = nullptr;
    std::vector<Reference> references;
    for (const std::string& text : texts) {
      const Checked<SchemaPtr> schema = ParseAvro(text, references);
      if (!schema) return std::unexpected(schema.error());
      if (auto valid = (*schema)->CheckAsNew(); !valid) return std::unexpected(valid.error());
      references.push_back({(*schema)->RecordName({}), *schema});
    }
    schema_ = references.back().schema;
    return schema_->Text() + '\t' + schema_->NormalizedText();
  }

  Checked<std::string> Reads(const std::string& text) const {
    const Checked<SchemaPtr> writer = ParseAvro(text, {});
    if (!writer) return std::unexpected(writer.error());
    const std::vector<Problem> problems = schema_->Incompatibilities(**writer, {});
    return problems.empty() ? "yes" : "no\t" + problems[0].ToString();
  }

  Checked<std::string> Decode(const std::string& payload) const {
    Checked<std::string> json = schema_->Decode(payload, {}, JsonStyle::kUntagged);
    CHECK_EQ(schema_->Validate(payload, {}).has_value(), json.has_value());
    return json;
  }

  Checked<std::string> Encode(const std::string& json) const {
    const Checked<Encoded> encoded = schema_->Encode(json, "");
    if (!encoded) return std::unexpected(encoded.error());
    return LowerHex(encoded->payload);
  }

  std::string Repeat(const std::string& method, int times, const std::string& payload) const {
    const bool is_decode = method == "decode";
    for (int i = 0; i < times; ++i) {
      CHECK(is_decode ? schema_->Decode(payload, {}).has_value()
                      : schema_->Validate(payload, {}).has_value());
    }
    return "";
  }

  SchemaPtr schema_;
};

}  // namespace
}  // namespace weir::schema

int main() {
  std::ios::sync_with_stdio(false);
  weir::schema::Responder responder;
  for (std::string line; std::getline(std::cin, line);) {
    const std::vector<std::string> words = weir::schema::SplitAtTabs(line);
    const auto response = responder.Respond(words[0], std::span(words).subspan(1));
    std::cout << (response ? "ok\t" + *response : weir::schema::ErrorResponse(response.error()))
              << std::endl;
  }
}
