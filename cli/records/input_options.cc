// SPDX-License-Identifier: Apache-2.0
#include "cli/records/input_options.h"

#include <cerrno>
#include <cstring>
#include <filesystem>
#include <iostream>
#include <map>
#include <utility>

#include "cli/command/commands.h"
#include "cli/lines/escapes.h"

namespace weir::cli {
namespace {

// Returns the mistake, or nothing. A backslash alone escapes nothing, and so is itself.
std::string UnescapeSeparator(std::string& text) {
  if (text == "\\") return "";
  auto separator = Unescaped(text);
  if (!separator) return separator.error().message;
  text = *std::move(separator);
  return "";
}

}  // namespace

void AddInputOptions(CLI::App* command, InputShape& shape) {
  auto* separator =
      command
          ->add_option("-K,--key-separator", shape.key_separator,
                       "The separator between the key and the value in a line, such as : or '\\t'")
          ->transform(CLI::Validator(UnescapeSeparator, ""))
          ->check(NotEmpty());
  command
      ->add_option(
          "--stanzas", shape.stanza_field,
          "Read one record per paragraph, as in Debian's control files; this field is the key")
      ->check(NotEmpty())
      ->excludes(separator);
  command->add_flag("-Z,--empty-is-null", shape.empty_is_null,
                    "Treat an empty key or value as null; a null value is a tombstone");
  command->add_flag(
      "--binary", shape.binary,
      "Split lines only at LF, and keep all other bytes. By default CRLF also ends a line, as does "
      "CR if the first line ends with it, a byte-order mark is dropped, and UTF-16 becomes UTF-8");
}

CLI::Option* AddTypeOption(CLI::App* command, const std::string& part,
                           const PrimitiveCodec*& type) {
  std::map<std::string, const PrimitiveCodec*> types;
  for (const PrimitiveCodec& each : PrimitiveCodecs()) types.emplace(each.name, &each);
  const auto take = [types, &type](const std::string& name) { type = types.at(name); };
  return command
      ->add_option_function<std::string>(
          "--" + part + "-type", take,
          "The " + part + " is stored as Kafka's serializer for this type writes it")
      ->check(CLI::IsMember(types));
}

void AddRecordFormat(CLI::App* command, bool& is_json) {
  const auto take = [&is_json](const std::string& name) { is_json = name == "json"; };
  command
      ->add_option_function<std::string>(
          "--format", take, "json: each line is a whole record, with key, headers and timestamp")
      ->check(CLI::IsMember({"text", "json"}))
      ->default_str("text");
}

Result<std::istream*> OpenInput(const std::string& file, std::ifstream& opened) {
  if (file.empty() || file == "-") return &std::cin;
  std::error_code ignored;
  if (std::filesystem::is_directory(file, ignored)) {
    return Fail(Error::Kind::kInvalid, "cannot read " + file + ": it is a folder; give a file");
  }
  errno = 0;
  opened.open(file);
  if (opened) return &opened;
  return Fail(Error::Kind::kNotFound, "cannot read " + file + ": " + std::strerror(errno));
}

}  // namespace weir::cli
