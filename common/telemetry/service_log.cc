// SPDX-License-Identifier: Apache-2.0
#include "common/telemetry/service_log.h"

#include <fcntl.h>
#include <gflags/gflags.h>
#include <unistd.h>
#include <nlohmann/json.hpp>

#include <algorithm>
#include <array>
#include <cstring>
#include <ctime>
#include <deque>
#include <mutex>
#include <utility>

#include "common/base/strings.h"
#include "common/telemetry/log.h"
#include "common/text/rfc3339.h"

namespace weir::telemetry {
namespace {

// By glog's numbers.
constexpr std::array<std::string_view, 4> kSeverities = {"info", "warning", "error", "fatal"};
constexpr size_t kLinesKept = 1000;
constexpr size_t kKeptBytesMax = 2000;

class Sink final : public google::LogSink {
 public:
  // Before it hears anything.
  void WriteTo(int file) { file_ = file; }

  using LogSink::send;
  void send(google::LogSeverity severity, const char* file, const char*, int line,
            const google::LogMessageTime& time, const char* text, size_t size) override {
    auto json = [&](size_t bytes) {
      return JsonLine({time.timestamp() * 1000 + time.usec() / 1000},
                      kSeverities.at(static_cast<size_t>(severity)),
                      std::string(file) + ":" + std::to_string(line), {text, bytes});
    };
    std::string kept = json(std::min(size, kKeptBytesMax));
    if (file_ >= 0) Write((size > kKeptBytesMax ? json(size) : kept) + "\n");
    std::lock_guard lock(mutex_);
    ++counts_.at(static_cast<size_t>(severity));
    if (last_.size() == kLinesKept) last_.pop_front();
    last_.push_back(std::move(kept));
  }

  std::vector<std::string> Last() {
    std::lock_guard lock(mutex_);
    return {last_.begin(), last_.end()};
  }
  uint64_t CountOf(size_t severity) {
    std::lock_guard lock(mutex_);
    return counts_.at(severity);
  }

 private:
  // Where a log cannot be written, there is nobody to tell.
  void Write(std::string_view line) const {
    while (!line.empty()) {
      const ssize_t written = write(file_, line.data(), line.size());
      if (written <= 0) return;
      line.remove_prefix(static_cast<size_t>(written));
    }
  }

  int file_ = -1;
  std::mutex mutex_;
  std::deque<std::string> last_;
  std::array<uint64_t, kSeverities.size()> counts_ = {};
};

// Never destroyed: threads may log until the process ends.
Sink& TheSink() {
  static auto* sink = new Sink;
  return *sink;
}

Result<int> OpenJsonLog(const std::string& program, const std::string& folder) {
  if (folder.empty()) return STDERR_FILENO;
  const std::string path = folder + "/" + program.substr(program.rfind('/') + 1) + ".jsonl";
  const int file = open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0640);
  if (file >= 0) return file;
  return Fail(Error::Kind::kInvalid,
              "--log_folder: cannot write " + path + ": " + std::strerror(errno));
}

}  // namespace

std::string JsonLine(WallTime at, std::string_view level, const std::string& source,
                     std::string_view message) {
  nlohmann::ordered_json line = {
      {"time", FormatUtc(at)}, {"level", level}, {"source", source}, {"message", message}};
  constexpr std::string_view kMark = " request_id=";
  const size_t last_word = message.rfind(' ');
  if (last_word != std::string_view::npos && message.substr(last_word).starts_with(kMark)) {
    line["message"] = message.substr(0, last_word);
    line["request_id"] = message.substr(last_word + kMark.size());
  }
  return line.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

Result<void> StartServiceLog(const char* program, const ServiceLogConfig& config) {
  const bool is_json = config.format == "json";
  if (!is_json && config.format != "text") {
    return Fail(Error::Kind::kInvalid, "--log_format is text or json, not '" + config.format + "'");
  }
  // With the usual level, glog's own --v holds.
  FLAGS_minloglevel = google::GLOG_INFO;
  if (config.level != "info") {
    if (auto set = SetLogLevel(config.level); !set)
      return std::unexpected(set.error().While("--log_level"));
  }
  if (is_json) {
    auto file = OpenJsonLog(program, config.folder);
    if (!file) return std::unexpected(file.error());
    TheSink().WriteTo(*file);
  }
  google::AddLogSink(&TheSink());
  StartLog(program,
           {.folder = config.folder, .severity_min = FLAGS_minloglevel, .writes_text = !is_json});
  return {};
}

Result<void> SetLogLevel(std::string_view level) {
  std::string name = LowerCase(level);
  if (name == "warn") name = "warning";
  const bool is_debug = name == "debug";
  const auto severity = is_debug ? 0 : std::ranges::find(kSeverities, name) - kSeverities.begin();
  if (severity > google::GLOG_ERROR) {
    return Fail(Error::Kind::kInvalid, "a log level is debug, info, warning or error");
  }
  // glog reads both without a lock, and allows them to change meanwhile.
  gflags::SetCommandLineOption("minloglevel", std::to_string(severity).c_str());
  gflags::SetCommandLineOption("v", is_debug ? "1" : "0");
  return {};
}

std::string_view LogLevel() {
  return FLAGS_v > 0 ? "debug" : kSeverities.at(static_cast<size_t>(FLAGS_minloglevel));
}

std::vector<std::string> LastLogLines() { return TheSink().Last(); }

void PutLogCounts(Sheet& sheet) {
  for (size_t severity = 0; severity < google::GLOG_FATAL; ++severity) {
    sheet.Counter("weir_logged_lines_total", "Lines that it has logged: info, warning, error.",
                  TheSink().CountOf(severity), {{"level", std::string(kSeverities.at(severity))}});
  }
}

}  // namespace weir::telemetry
