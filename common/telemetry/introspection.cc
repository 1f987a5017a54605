// SPDX-License-Identifier: Apache-2.0
#include "common/telemetry/introspection.h"

#include <glog/logging.h>

#include <chrono>
#include <utility>

#include "common/access/grpc/page_guard.h"
#include "common/edge/methods.h"
#include "common/telemetry/build_version.h"
#include "common/telemetry/service_log.h"
#include "common/telemetry/usage.h"
#include "proto/admin/process.pb.h"

namespace weir::telemetry {
namespace {

namespace v1 = admin::v1;

constexpr size_t kWaitingMax = 64;

std::string HostOf(const host::Endpoint& endpoint) {
  return endpoint.substr(0, endpoint.rfind(':'));
}

host::Endpoint Reachable(const host::Endpoint& bound, const host::Endpoint& advertised) {
  const std::string host = HostOf(bound);
  const bool is_everywhere = host == "0.0.0.0" || host == "[::]";
  return is_everywhere ? HostOf(advertised) + bound.substr(host.size()) : bound;
}

http::Page Probe(const std::function<bool()>& holds, const std::string& otherwise) {
  return [&holds, otherwise](const host::Caller&, std::string_view,
                             Callback<void(http::Response)> answer) {
    answer(holds() ? http::Words(200, "ok") : http::Words(503, otherwise));
  };
}

std::optional<Detail> DetailIn(std::string_view query, Detail usual) {
  const std::string all = "&" + std::string(query) + "&";
  if (all.contains("&partitions=true&") || all.contains("&partitions=1&"))
    return Detail::kPartitions;
  if (all.contains("&partitions=false&") || all.contains("&partitions=0&")) return Detail::kTopics;
  return all.contains("&partition") ? std::nullopt : std::optional(usual);
}

template <class Request, class Response, class Run>
host::Methods::value_type Method(const std::string& name, Run run) {
  return {"/weir.admin.v1.Processes/" + name,
          edge::Unary<Request, Response>(
              [run](const host::Caller&, const Request& request, edge::Respond<Response> respond) {
                run(request, [respond = std::move(respond)](Answer<Response> answer) mutable {
                  edge::RespondWith(respond, std::move(answer));
                });
              })};
}

void Put(const flags::Flag& flag, v1::ProcessFlag* out) {
  out->set_name(flag.name);
  out->set_value(flag.value);
  out->set_source(flag.source);
}

}  // namespace

Introspection::Introspection(const std::vector<host::Host>& threads, Config config)
    : host_(threads.at(0)),
      config_(std::move(config)),
      started_(host_.clock.Now()),
      started_at_(host_.clock.WallNow()),
      server_(host_, Pages()) {
  for (size_t i = 0; i < threads.size(); ++i) threads[i].strand.Post([i] { WatchThread(i); });
}

Result<void> Introspection::Start(Subject subject, access::SecurityServices& security) {
  security_ = &security;
  subject_ = std::move(subject);
  if (config_.listen.empty()) return {};
  auto bound = server_.Listen((config_.listen.starts_with(':') ? "0.0.0.0" : "") + config_.listen,
                              http::Transport::Of(security.settings));
  if (!bound) return std::unexpected(bound.error().While("--http_listen"));
  endpoint_ = Reachable(*bound, config_.advertised);
  LOG(INFO) << "/metrics, /livez and /readyz are served at " << *bound;
  return {};
}

http::Pages Introspection::Pages() {
  http::Pages pages = {{"/metrics", std::bind_front(&Introspection::ServeMetrics, this)}};
  for (auto& [path, page] : pages) {
    page = [this, path, guarded = std::move(page)](const host::Caller& caller,
                                                   std::string_view query,
                                                   Callback<void(http::Response)> answer) {
      access::GuardPage(*security_, path, guarded, caller, query, std::move(answer));
    };
  }
  // Open to all: an orchestrator has no credentials, and probes a process that has no ACLs yet.
  pages["/livez"] = Probe(subject_.is_alive, "one of its threads stands still");
  pages["/readyz"] = Probe(subject_.is_ready,
                           "it takes no part in a cluster yet, or is stopping: its log says why");
  return pages;
}

void Introspection::ServeMetrics(const host::Caller&, std::string_view query,
                                 Callback<void(http::Response)> answer) {
  const auto detail =
      DetailIn(query, config_.shows_partitions ? Detail::kPartitions : Detail::kTopics);
  if (!detail) return answer(http::Words(400, "ask for ?partitions=true or ?partitions=false"));
  Scrape(*detail, [answer = std::move(answer)](const Answer<Bytes>& text) mutable {
    if (!text) return answer(http::Words(503, text.error().message));
    answer({.body = *text, .type = "text/plain; version=0.0.4; charset=utf-8"});
  });
}

void Introspection::Scrape(Detail detail, Scraped done) {
  const auto [line, is_first] = waiting_.try_emplace(detail);
  if (line->second.size() >= kWaitingMax) {
    return done(Refuse(ErrorCode::kThrottlingQuotaExceeded,
                       "too many scrapes wait already: ask less often"));
  }
  line->second.push_back(std::move(done));
  if (is_first) host::Spawn(ScrapeForAll(detail));
}

host::Task<void> Introspection::ScrapeForAll(Detail detail) {
  while (!waiting_.at(detail).empty()) {
    std::vector<Scraped> scrapers = std::exchange(waiting_.at(detail), {});
    Reading service = co_await subject_.read();
    auto write = [service = std::move(service), process = ReadProcess(), detail]() mutable {
      Sheet sheet;
      service(sheet, detail);
      process(sheet, detail);
      return Bytes::FromString(sheet.Text());
    };
    const Bytes text = co_await host::Computed(host_.work, std::move(write));
    for (Scraped& scraper : scrapers) scraper(text);
  }
  waiting_.erase(detail);
}

Reading Introspection::ReadProcess() const {
  Labels who = {{"program", config_.program},
                {"id", std::to_string(config_.id)},
                {"version", std::string(BuildVersion())}};
  return [who = std::move(who), limit = config_.memory_limit, is_ready = subject_.is_ready(),
          started = started_at_, uptime = host_.clock.Now() - started_](Sheet& sheet, Detail) {
    sheet.Gauge("weir_build_info", "Always 1. The program is controller or storage.", 1, who);
    sheet.Gauge("weir_ready", "1 while /readyz says ok.", is_ready);
    sheet.Gauge("weir_uptime_seconds", "Time since the process started.", uptime);
    sheet.Gauge("process_start_time_seconds", "When it started, since 1970.",
                std::chrono::milliseconds(started.ms));
    sheet.Gauge("weir_memory_limit_bytes", "The memory limit of the process; 0 if there is none.",
                limit.value_or(0));
    PutUsage(sheet);
    PutLogCounts(sheet);
  };
}

host::Methods Introspection::Methods() {
  auto get = [this](const auto&, auto done) {
    v1::Process process;
    process.set_program(config_.program);
    process.set_version(std::string(BuildVersion()));
    process.set_start_time_ms(started_at_.ms);
    process.set_http_endpoint(endpoint_);
    process.set_console_endpoint(Reachable(subject_.console_endpoint(), config_.advertised));
    process.set_log_level(std::string(LogLevel()));
    process.set_ready(subject_.is_ready());
    for (const flags::Flag& flag : config_.flags) Put(flag, process.add_flags());
    done(std::move(process));
  };
  auto set_level = [get](const v1::SetLogLevelRequest& request, auto done) {
    const auto set = SetLogLevel(request.level());
    if (!set) return done(Refuse(ErrorCode::kInvalidRequest, set.error().message));
    LOG(INFO) << "the log level is " << LogLevel();
    get(request, std::move(done));
  };
  auto metrics = [this](const v1::GetMetricsRequest& request, auto done) {
    Scrape(request.partitions() ? Detail::kPartitions : Detail::kTopics,
           [done = std::move(done)](const Answer<Bytes>& text) mutable {
             if (!text) return done(std::unexpected(text.error()));
             v1::GetMetricsResponse response;
             response.set_text(text->ToString());
             done(std::move(response));
           });
  };
  auto log = [](const v1::GetLogRequest&, auto done) {
    v1::GetLogResponse response;
    for (std::string& line : LastLogLines()) response.add_lines(std::move(line));
    done(std::move(response));
  };
  return {Method<v1::GetProcessRequest, v1::Process>("GetProcess", get),
          Method<v1::SetLogLevelRequest, v1::Process>("SetLogLevel", set_level),
          Method<v1::GetMetricsRequest, v1::GetMetricsResponse>("GetMetrics", metrics),
          Method<v1::GetLogRequest, v1::GetLogResponse>("GetLog", log)};
}

}  // namespace weir::telemetry
