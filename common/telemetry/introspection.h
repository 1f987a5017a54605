// SPDX-License-Identifier: Apache-2.0
// What a running service says of itself: on its HTTP port, and as weir.admin.v1.Processes. On the
// strand of its first thread; a scrape is written out beside it.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/error_code.h"
#include "common/flags/flags.h"
#include "common/host/host.h"
#include "common/host/task.h"
#include "common/http/server.h"
#include "common/telemetry/sheet.h"

namespace weir::access {
struct SecurityServices;
}  // namespace weir::access

namespace weir::telemetry {

class Introspection {
 public:
  struct Config {
    std::string program;
    int32_t id = 0;
    std::vector<flags::Flag> flags;
    // Empty: no HTTP port.
    host::Endpoint listen;
    // Another port of the process, as others reach it.
    host::Endpoint advertised;
    std::optional<int64_t> memory_limit;
    // Where a scraper does not say.
    bool shows_partitions = false;
  };
  struct Subject {
    std::function<host::Task<Reading>()> read;
    std::function<bool()> is_ready;
    std::function<bool()> is_alive = [] { return true; };
    // As it is bound. Empty: there is no console.
    std::function<host::Endpoint()> console_endpoint = [] { return host::Endpoint(); };
  };

  // `threads`: all that serve, its own first.
  Introspection(const std::vector<host::Host>& threads, Config config);

  host::Methods Methods();
  // The routes of the HTTP port. All but the probes are behind access::GuardPage.
  http::Pages Pages();
  // Before the strand runs. `security` is of that strand, and outlives the last request.
  Result<void> Start(Subject subject, access::SecurityServices& security);

 private:
  using Scraped = Callback<void(Answer<Bytes>)>;

  void ServeMetrics(const host::Caller& caller, std::string_view query,
                    Callback<void(http::Response)> answer);
  void Scrape(Detail detail, Scraped done);
  host::Task<void> ScrapeForAll(Detail detail);
  Reading ReadProcess() const;

  host::Host host_;
  const Config config_;
  const Instant started_;
  const WallTime started_at_;
  Subject subject_;
  access::SecurityServices* security_ = nullptr;
  http::Server server_;
  host::Endpoint endpoint_;
  // There while a scrape is under way: those who came since it began share the next one.
  std::map<Detail, std::vector<Scraped>> waiting_;
};

}  // namespace weir::telemetry
