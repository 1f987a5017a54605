// SPDX-License-Identifier: Apache-2.0
#include "cli/dev/processes/dev_state.h"

#include <algorithm>
#include <array>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>
#include <sstream>

#include "common/base/strings.h"
#include "common/flags/values.h"
#include "common/input/bounded_read.h"

namespace weir::cli {

using Json = nlohmann::ordered_json;

namespace {

// Files of an older `weir` name everything by its absolute path, by which a copy would open the
// original's data: what lay in the folder then is looked for where the folder is now.
void ForgetWhereItLay(DevProcess& process) {
  const std::string log = "logs/" + process.name + ".log";
  if (!process.log.ends_with("/" + log)) return;
  const std::string former = process.log.substr(0, process.log.size() - log.size());
  process.log = log;
  for (std::string& word : process.command) {
    const std::string named = "--data=" + former;
    if (word.starts_with(named)) word = "--data=" + word.substr(named.size());
  }
}

using Successors = std::map<std::string, std::string>;

const std::string kMovedFlag = "--moved=";
constexpr std::string_view kKafkaFlag = "--kafka_listen=";
constexpr std::string_view kHttpFlag = "--http_listen=";
constexpr std::string_view kConsoleFlag = "--console_listen=";
constexpr std::string_view kSchemaRegistryFlag = "--schema_registry_listen=";

std::string ValueOf(const std::vector<std::string>& command, std::string_view flag) {
  for (const std::string& word : command) {
    if (word.starts_with(flag)) return word.substr(flag.size());
  }
  return "";
}

void SetValue(std::vector<std::string>& command, std::string_view flag, const std::string& value) {
  std::erase_if(command, [flag](const auto& word) { return word.starts_with(flag); });
  if (!value.empty()) command.push_back(std::string(flag) + value);
}

std::string SuccessorOf(const std::string& endpoint, const Successors& successors) {
  auto found = successors.find(endpoint);
  return found == successors.end() ? endpoint : found->second;
}

// "--controllers=A,B,C" with the successors of A, B and C.
std::string Readdressed(const std::string& word, const Successors& successors) {
  const size_t equals = word.find('=');
  if (!word.starts_with("--") || equals == std::string::npos) return word;
  const auto successor = [&](const std::string& each) { return SuccessorOf(each, successors); };
  return word.substr(0, equals + 1) +
         Joined(flags::SplitAtCommas(word.substr(equals + 1)), ",", successor);
}

// Where the controllers are said to be by their log, and where they are.
Successors MovesOf(const DevState& state) {
  Successors moves;
  for (const DevProcess& process : state.processes) {
    for (const std::string& word : process.command) {
      if (!word.starts_with(kMovedFlag)) continue;
      for (const std::string& pair : flags::SplitAtCommas(word.substr(kMovedFlag.size()))) {
        const size_t equals = pair.find('=');
        if (equals != std::string::npos) moves[pair.substr(0, equals)] = pair.substr(equals + 1);
      }
    }
  }
  return moves;
}

}  // namespace

std::vector<std::string> DevProcess::Listens() const {
  constexpr std::array<std::string_view, 7> kFlags = {
      "--listen=", "--client_listen=", "--internal_listen=", kKafkaFlag,
      kHttpFlag,   kConsoleFlag,       kSchemaRegistryFlag};
  std::vector<std::string> endpoints;
  for (const std::string& word : command) {
    for (const std::string_view flag : kFlags) {
      if (word.starts_with(flag)) endpoints.push_back(word.substr(flag.size()));
    }
  }
  return endpoints;
}

std::string DevProcess::kafka() const { return ValueOf(command, kKafkaFlag); }
void DevProcess::SetKafka(const std::string& at) { SetValue(command, kKafkaFlag, at); }
std::string DevProcess::http() const { return ValueOf(command, kHttpFlag); }
void DevProcess::SetHttp(const std::string& at) { SetValue(command, kHttpFlag, at); }
std::string DevProcess::console() const { return ValueOf(command, kConsoleFlag); }
void DevProcess::SetConsole(const std::string& at) { SetValue(command, kConsoleFlag, at); }
std::string DevProcess::schema_registry() const { return ValueOf(command, kSchemaRegistryFlag); }
void DevProcess::SetSchemaRegistry(const std::string& at) {
  SetValue(command, kSchemaRegistryFlag, at);
}

std::vector<std::string> DevState::Endpoints(bool of_controllers) const {
  std::vector<std::string> endpoints;
  for (const DevProcess& process : processes) {
    if (process.is_controller() == of_controllers) endpoints.push_back(process.endpoint);
  }
  return endpoints;
}

std::vector<std::string> DevState::KafkaEndpoints() const {
  std::vector<std::string> endpoints;
  for (const DevProcess& process : processes) {
    if (std::string endpoint = process.kafka(); !endpoint.empty()) endpoints.push_back(endpoint);
  }
  return endpoints;
}

std::string DevState::ConsoleUrl(const DevProcess& process) const {
  const std::string endpoint = process.console();
  if (endpoint.empty()) return "";
  // The console has the security protocol of the client listener.
  return (is_secure ? "https://" : "http://") + endpoint + "/";
}

std::string DevState::ConsoleUrl() const {
  for (const DevProcess& process : processes) {
    if (std::string url = ConsoleUrl(process); !url.empty()) return url;
  }
  return "";
}

std::string DevState::SchemaRegistryUrl(const DevProcess& process) const {
  const std::string endpoint = process.schema_registry();
  return endpoint.empty() ? "" : (is_secure ? "https://" : "http://") + endpoint;
}

std::string DevState::SchemaRegistryUrl() const {
  for (const DevProcess& process : processes) {
    if (std::string url = SchemaRegistryUrl(process); !url.empty()) return url;
  }
  return "";
}

DevProcess* DevState::Find(const std::string& name) {
  for (DevProcess& process : processes) {
    if (process.name == name) return &process;
  }
  return nullptr;
}

void DevState::Readdress(const Successors& successors) {
  Successors moved = MovesOf(*this);
  for (DevProcess& process : processes) {
    if (process.is_controller() && successors.contains(process.endpoint)) {
      auto again = std::ranges::find(moved, process.endpoint, &Successors::value_type::second);
      moved[again == moved.end() ? process.endpoint : again->first] =
          successors.at(process.endpoint);
    }
    process.endpoint = SuccessorOf(process.endpoint, successors);
    for (std::string& word : process.command) word = Readdressed(word, successors);
  }
  ForgetMoves();
  if (moved.empty()) return;
  const std::string pairs =
      Joined(moved, ",", [](auto& move) { return move.first + "=" + move.second; });
  for (DevProcess& process : processes) {
    if (process.is_controller()) process.command.push_back(kMovedFlag + pairs);
  }
}

bool DevState::has_moved_controllers() const { return !MovesOf(*this).empty(); }

void DevState::ForgetMoves() {
  for (DevProcess& process : processes) {
    std::erase_if(process.command, [](const auto& word) { return word.starts_with(kMovedFlag); });
  }
}

std::string ToText(const DevState& state) {
  Json list = Json::array();
  for (const DevProcess& process : state.processes) {
    list.push_back({{"name", process.name},
                    {"pid", process.pid},
                    {"start_ticks", process.start_ticks},
                    {"endpoint", process.endpoint},
                    {"log", process.log},
                    {"command", process.command}});
  }
  Json json = {{"version", 1}, {"processes", list}};
  if (state.is_secure) json["secure"] = true;
  return json.dump(2) + "\n";
}

Result<DevState> ParseDevState(const std::string& text, const std::string& folder) {
  auto corrupt = [](const std::string& what) {
    return Fail(Error::Kind::kCorrupt, "it is not a state file of weir dev: " + what);
  };
  Json json = Json::parse(text, nullptr, /*allow_exceptions=*/false);
  if (!json.is_object()) return corrupt("no JSON object");
  auto list = json.find("processes");
  if (list == json.end() || !list->is_array()) return corrupt("no list of processes");
  DevState state{.is_secure = json.contains("secure") && json["secure"] == true};
  for (const Json& each : *list) {
    auto has = [&](const char* member, auto is) {
      return each.is_object() && each.contains(member) && is(each[member]);
    };
    auto text_of = [](const Json& value) { return value.is_string(); };
    auto number = [](const Json& value) { return value.is_number_integer(); };
    bool good = has("name", text_of) && has("pid", number) && has("start_ticks", number) &&
                has("endpoint", text_of) && has("log", text_of) &&
                has("command", [](const Json& value) { return value.is_array(); });
    if (!good) return corrupt("a process lacks a field");
    // It names a folder, which `--force` removes.
    const bool is_path = each["name"].get<std::string>().contains('/');
    if (is_path) return corrupt("a process has a path for a name");
    DevProcess process{.name = each["name"].get<std::string>(),
                       .pid = each["pid"].get<int>(),
                       .start_ticks = each["start_ticks"].get<uint64_t>(),
                       .endpoint = each["endpoint"].get<std::string>(),
                       .log = each["log"].get<std::string>(),
                       .command = {},
                       .folder = folder};
    for (const Json& word : each["command"]) {
      if (!word.is_string()) return corrupt("a command is not a list of words");
      process.command.push_back(word.get<std::string>());
    }
    ForgetWhereItLay(process);
    state.processes.push_back(std::move(process));
  }
  return state;
}

Result<DevState> LoadDevState(const std::string& folder) {
  std::string path = folder + "/dev.json";
  const auto text = input::ReadFile(path, input::kState);
  if (!text && text.error().kind != Error::Kind::kNotFound) return std::unexpected(text.error());
  if (!text) return Fail(Error::Kind::kNotFound, "there is no " + path);
  const std::string absolute = std::filesystem::absolute(folder).lexically_normal().string();
  auto state = ParseDevState(*text, absolute);
  if (!state) return std::unexpected(state.error().While("reading " + path));
  return state;
}

Result<void> SaveDevState(const std::string& folder, const DevState& state) {
  std::string path = folder + "/dev.json";
  std::ofstream out(path + ".new", std::ios::trunc);
  out << ToText(state);
  out.close();
  if (!out || std::rename((path + ".new").c_str(), path.c_str()) != 0) {
    return Fail(Error::Kind::kIo, "cannot write " + path);
  }
  return {};
}

uint64_t StartTicksOf(const std::string& stat) {
  // The second field is the command in parentheses, and may hold blanks and parentheses itself.
  size_t end = stat.rfind(')');
  if (end == std::string::npos) return 0;
  std::istringstream rest(stat.substr(end + 1));
  std::string skipped;
  for (int field = 3; field < 22; ++field) rest >> skipped;
  uint64_t ticks = 0;
  rest >> ticks;
  return rest ? ticks : 0;
}

}  // namespace weir::cli
