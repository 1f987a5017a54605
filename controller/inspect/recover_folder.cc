// SPDX-License-Identifier: Apache-2.0
#include "controller/inspect/recover_folder.h"

#include <fcntl.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>
#include <iostream>
#include <system_error>
#include <utility>

#include "common/host/posix/process.h"
#include "common/input/bounded_read.h"
#include "controller/quorum/rocksdb/rocksdb_quorum_log.h"
#include "controller/recovery/recovery.h"

namespace weir::inspect {
namespace {

namespace fs = std::filesystem;

Result<void> AskConsent() {
  if (isatty(STDIN_FILENO) == 0) {
    return Fail(Error::Kind::kInvalid,
                "nothing was changed: there is no terminal to ask at; --yes consents");
  }
  std::cerr << "\nAre the other controllers lost for good? Type 'yes' to recover: " << std::flush;
  if (input::ReadTypedLine(STDIN_FILENO) != "yes")
    return Fail(Error::Kind::kUnavailable, "nothing was changed");
  return {};
}

std::error_code SyncFileSystemOf(const fs::path& folder) {
  const int fd = open(folder.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  const int failure = fd < 0 || syncfs(fd) != 0 ? errno : 0;
  if (fd >= 0) close(fd);
  return {failure, std::generic_category()};
}

// Within the folder, for beside it there may be no volume. The copy is a data folder itself.
Result<fs::path> KeepCopy(const fs::path& folder) {
  std::error_code error;
  fs::path copy;
  for (int number = 1; !error; ++number) {
    copy = folder / ("before-recovery-" + std::to_string(number));
    if (fs::create_directory(copy, error)) break;
  }
  for (const char* name : {"quorum", "quorum.mark", "identity", "identity.copy"}) {
    if (!error && fs::exists(folder / name, error))
      fs::copy(folder / name, copy / name, fs::copy_options::recursive, error);
  }
  if (!error) error = SyncFileSystemOf(copy);
  if (!error) return copy;
  return Fail(Error::Kind::kIo, "nothing was changed: cannot keep a copy in " + copy.string() +
                                    ": " + error.message());
}

// The log is open for one step alone: what is copied in between stands still.
template <class T, class Step>
Result<T> RunOn(const RecoverOptions& options, Step step) {
  const std::string& folder = options.folder;
  host::PosixHost world({.root = folder, .client_id = "weir", .security = options.security});
  // Controllers are sent no password or token.
  host::GrpcNetwork to_controllers(world.loop(), "weir", {}, host::Ports::kOwn, {},
                                   {.credentials = options.security.credentials});
  quorum::RocksdbQuorumLog log(folder + "/quorum", world.loop());
  Result<T> result;
  world.loop().Post([&] {
    host::Spawn<Result<T>>(step(world.host(), log, to_controllers), [&](Result<T> done) {
      result = std::move(done);
      world.loop().Stop();
    });
  });
  world.loop().Run();
  return result;
}

host::Task<Result<void>> Rewrite(host::Host host, quorum::QuorumLog& log, recovery::Plan plan) {
  auto loaded = co_await host::Await<Result<quorum::Remembered>>(
      [&](auto done) { log.Load(std::move(done)); });
  if (!loaded) co_return std::unexpected(loaded.error());
  co_return co_await recovery::CarryOut(host, log, std::move(plan));
}

}  // namespace

Result<void> RecoverFolder(const RecoverOptions& options) {
  const std::string& folder = options.folder;
  if (std::error_code error;
      !fs::exists(options.newcomer ? folder : folder + "/quorum/CURRENT", error)) {
    if (error) return Fail(Error::Kind::kIo, "cannot read " + folder + ": " + error.message());
    if (options.newcomer) {
      return Fail(Error::Kind::kInvalid, folder + " does not exist: create it, empty");
    }
    return Fail(Error::Kind::kInvalid,
                folder +
                    " holds no quorum's log: name the --data of a controller, or give --id, "
                    "--advertise and --nodes to recover from the nodes alone");
  }
  const auto lock = host::LockFolder(folder);
  if (!lock) return std::unexpected(lock.error());
  const auto evidence = RunOn<recovery::Evidence>(options, [&](host::Host host, auto& log,
                                                               auto& to_controllers) {
    return recovery::GatherEvidence(host, log, options.nodes, &to_controllers, options.newcomer);
  });
  if (!evidence) return std::unexpected(evidence.error());
  const auto plan = recovery::PlanRecovery(*evidence, DirectoryId(host::KernelRandom().NextUuid()));
  if (!plan) return std::unexpected(plan.error());
  std::cout << recovery::Explain(*evidence, *plan) << std::flush;
  if (options.is_dry_run) {
    std::cout << "\nA dry run: nothing was changed.\n";
    return {};
  }
  if (auto consent = options.has_consent ? Result<void>() : AskConsent(); !consent) return consent;
  const Result<fs::path> copy = options.newcomer ? fs::path() : KeepCopy(folder);
  if (!copy) return std::unexpected(copy.error());
  auto done = RunOn<void>(
      options, [&](host::Host host, auto& log, auto&) { return Rewrite(host, log, *plan); });
  if (!done) return done;
  std::cout << "\nRecovered.";
  if (!copy->empty()) std::cout << " The folder as it was is kept in " << copy->string() << ".";
  std::cout << "\nStart this controller. Then start the others with EMPTY folders, and 'weir "
               "quorum add' each.\n";
  return {};
}

}  // namespace weir::inspect
