// SPDX-License-Identifier: Apache-2.0
// What `weir log inspect` and `weir snapshot inspect` run where a folder is named: prints what lies
// there. `weir quorum recover` runs it too.
// A program of its own, since RocksDB is read in one place and the `weir` command links no service.
#include <gflags/gflags.h>
#include <glog/logging.h>

#include <cstdlib>
#include <filesystem>
#include <iostream>
#include <sstream>

#include "common/input/bounded_read.h"
#include "controller/inspect/account_listing.h"
#include "controller/inspect/listing.h"
#include "controller/inspect/recover_folder.h"
#include "controller/quorum/rocksdb/inspection.h"
#include "proto/metadata/records.pb.h"

DEFINE_int64(from, 0, "The first entry to print.");
DEFINE_int64(to, INT64_MAX, "The last entry to print.");
DEFINE_string(format, "text", "text or json");
DEFINE_string(nodes, "", "recover: more storage nodes to ask, host:port,...");
DEFINE_int32(id, 0, "recover: the id of a new controller, if no directory is left.");
DEFINE_string(advertise, "", "recover: that controller's address, host:port.");
DEFINE_bool(dry_run, false, "recover: say what would be done, and change nothing.");
DEFINE_bool(yes, false, "recover: do not ask.");
DEFINE_bool(tls, false, "recover: connect with TLS.");
DEFINE_string(tls_ca, "", "recover: the authorities to trust; empty: the system's.");
DEFINE_string(tls_cert, "", "recover: the certificate to authenticate with.");
DEFINE_string(tls_key, "", "recover: its private key.");

namespace weir::inspect {
namespace {

constexpr int kFailed = 1;
constexpr int kUsage = 2;

int Complain(const std::string& words, int code) {
  std::cerr << "weir: " << words << std::endl;
  return code;
}

Format ChosenFormat() { return FLAGS_format == "json" ? Format::kJson : Format::kText; }

// Where a data folder is named, the log is meant that lies in it.
std::string LogIn(const std::string& path) {
  std::error_code ignored;
  bool holds_it = std::filesystem::exists(path + "/quorum/CURRENT", ignored);
  return holds_it ? path + "/quorum" : path;
}

int InspectLog(const std::string& path) {
  auto opened = quorum::Inspection::Open(LogIn(path));
  if (!opened) return Complain(opened.error().message, kFailed);
  auto account = (*opened)->ReadAccount();
  if (account && *account) List(**account, ChosenFormat(), std::cout);
  auto listed = (*opened)->ForEachEntry(
      LogIndex(FLAGS_from), LogIndex(FLAGS_to),
      [](const quorum::StoredEntry& stored) { List(stored.entry, ChosenFormat(), std::cout); });
  std::cout.flush();
  if (!account) return Complain(account.error().message, kFailed);
  if (!listed) return Complain(listed.error().message, kFailed);
  if (!*account) return Complain("nothing was ever written to the log in " + path, kFailed);
  return 0;
}

// A file holds a serialized weir.metadata.v1.Snapshot.
int InspectSnapshotFile(const std::string& path) {
  auto content = input::ReadFile(path, input::kSnapshot);
  if (!content) return Complain(content.error().message, kFailed);
  std::string bytes = *std::move(content);
  metadata::v1::Snapshot parsed;
  if (bytes.empty() || !parsed.ParseFromString(bytes)) {
    return Complain(path + " is no weir.metadata.v1.Snapshot; name such a file, or a folder " +
                        "'quorum' of a controller",
                    kFailed);
  }
  raft::LogPosition last{LogIndex(parsed.last_index()), Term(parsed.last_term())};
  List(quorum::StoredSnapshot{last, Bytes::FromString(std::move(bytes))}, Part(), ChosenFormat(),
       std::cout);
  return 0;
}

int InspectSnapshot(const std::string& path) {
  std::error_code ignored;
  if (std::filesystem::is_regular_file(path, ignored)) return InspectSnapshotFile(path);
  auto opened = quorum::Inspection::Open(LogIn(path));
  if (!opened) return Complain(opened.error().message, kFailed);
  auto snapshot = (*opened)->ReadSnapshot();
  if (!snapshot) return Complain(snapshot.error().message, kFailed);
  if (!*snapshot) return Complain("there is no snapshot in " + path, kFailed);
  bool is_known = List(**snapshot, Part(), ChosenFormat(), std::cout).has_value();
  std::cout.flush();
  return is_known ? 0 : Complain("the snapshot cannot be understood", kFailed);
}

int Recover(const std::string& path) {
  RecoverOptions options{.folder = path, .is_dry_run = FLAGS_dry_run, .has_consent = FLAGS_yes};
  std::istringstream nodes(FLAGS_nodes);
  for (std::string node; std::getline(nodes, node, ',');) {
    if (!node.contains(':')) return Complain("--nodes: '" + node + "' is not host:port", kUsage);
    options.nodes.push_back(node);
  }
  if (!FLAGS_advertise.empty()) {
    if (!FLAGS_advertise.contains(':') || FLAGS_id < 0) {
      return Complain("--id is 0 or more, and --advertise is host:port", kUsage);
    }
    options.newcomer = {ControllerId(FLAGS_id), FLAGS_advertise};
  }
  if (FLAGS_tls) {
    auto loaded = host::LoadClientCredentials({FLAGS_tls_cert, FLAGS_tls_key, FLAGS_tls_ca});
    if (!loaded) return Complain(loaded.error().message, kUsage);
    options.security.credentials = *std::move(loaded);
  }
  // Set by `weir quorum recover` for a password or a token.
  if (const char* header = std::getenv("WEIR_CLI_AUTHORIZATION")) {
    options.security.authorization = header;
  }
  const Result<void> done = RecoverFolder(options);
  if (done) return 0;
  return Complain(done.error().message,
                  done.error().kind == Error::Kind::kInvalid ? kUsage : kFailed);
}

int Run(const std::string& what, const std::string& path) {
  bool is_format = FLAGS_format == "text" || FLAGS_format == "json";
  if (!is_format) return Complain("--format is text or json, not " + FLAGS_format, kUsage);
  if (FLAGS_from > FLAGS_to) {
    return Complain(
        "--from " + std::to_string(FLAGS_from) + " lies after --to " + std::to_string(FLAGS_to),
        kUsage);
  }
  if (what == "recover") return Recover(path);
  if (what == "log") return InspectLog(path);
  if (what == "snapshot") return InspectSnapshot(path);
  return Complain("'" + what + "' cannot be inspected; log and snapshot can", kUsage);
}

}  // namespace
}  // namespace weir::inspect

int main(int argc, char** argv) {
  gflags::SetUsageMessage(
      "prints a quorum's log, or recovers it\n  inspect log|snapshot|recover FOLDER");
  gflags::ParseCommandLineFlags(&argc, &argv, true);
  FLAGS_logtostderr = true;
  FLAGS_minloglevel = google::GLOG_ERROR;
  google::InitGoogleLogging(argv[0]);
  if (argc != 3) {
    return weir::inspect::Complain("name what to inspect (log or snapshot), and where",
                                   weir::inspect::kUsage);
  }
  const int code = weir::inspect::Run(argv[1], argv[2]);
  std::cout.flush();
  if (std::cout || code != 0) return code;
  return weir::inspect::Complain("cannot write to standard output", weir::inspect::kFailed);
}
