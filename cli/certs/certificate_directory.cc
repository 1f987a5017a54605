// SPDX-License-Identifier: Apache-2.0
#include "cli/certs/certificate_directory.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdint>
#include <filesystem>

#include "cli/output/whole_file.h"
#include "cli/words/moment.h"
#include "common/base/strings.h"
#include "common/flags/values.h"
#include "common/input/bounded_read.h"

namespace weir::cli {
namespace {

namespace fs = std::filesystem;

constexpr int64_t kHourMs = 3'600'000;

bool IsPresent(const std::string& path) {
  std::error_code ignored;
  return fs::exists(fs::symlink_status(path, ignored));
}

// A user's files must not replace those of the authority or of a process.
bool IsFileNameForUser(std::string name) {
  name = LowerCase(name);
  for (const std::string role : {"node-", "controller-"}) {
    if (!name.starts_with(role)) continue;
    const std::string id = name.substr(role.size());
    if (id == "any" || id.find_first_not_of("0123456789") == std::string::npos) return false;
  }
  return name != kAuthorityName && !name.contains('/') && !name.starts_with('.');
}

// A service that could read the file that is replaced must be able to read the new one.
void CopyOwnership(const std::string& from, const std::string& to, mode_t mode_max) {
  struct stat old{};
  if (stat(from.c_str(), &old) != 0 || chown(to.c_str(), old.st_uid, old.st_gid) != 0) return;
  chmod(to.c_str(), old.st_mode & mode_max);
}

}  // namespace

std::string FileNameOf(const security::ProcessIdentity& process) {
  return std::string(NameOf(process.role)) + "-" +
         (process.id ? std::to_string(*process.id) : "any");
}

Result<std::vector<host::CertificateDescription>> DescribeFile(const std::string& path) {
  const auto pem = input::ReadFile(path, input::kPem);
  if (!pem) return std::unexpected(pem.error());
  auto described = host::DescribeCertificates(*pem);
  if (!described) return std::unexpected(described.error().While(path));
  return described;
}

std::string CertificateDirectory::CertificatePath(const std::string& name) const {
  return (fs::path(path_) / (name + ".crt")).string();
}

std::string CertificateDirectory::KeyPath(const std::string& name) const {
  return (fs::path(path_) / (name + ".key")).string();
}

std::string CertificateDirectory::RevocationListPath() const {
  return (fs::path(path_) / (std::string(kAuthorityName) + ".crl")).string();
}

bool CertificateDirectory::HasAuthority() const {
  return IsPresent(CertificatePath(kAuthorityName)) || IsPresent(KeyPath(kAuthorityName));
}

Result<void> CertificateDirectory::CreateAuthority(const std::string& cluster, int days) const {
  if (HasAuthority()) {
    return Fail(Error::Kind::kInUse,
                path_ + " has a certificate authority already, which is never replaced: use " +
                    "weir cert issue, or name another --dir");
  }
  return Store(kAuthorityName, host::CreateAuthority(cluster, ValidityFor(days, {INT64_MAX})));
}

Result<void> CertificateDirectory::IssueProcess(security::ProcessIdentity process,
                                                std::vector<std::string> hosts, int days) const {
  const auto authority = ReadAuthority();
  if (!authority) return std::unexpected(authority.error());
  const std::string name = FileNameOf(process);
  const auto earlier = DescribeFile(CertificatePath(name));
  if (hosts.empty() && earlier) hosts = earlier->front().hosts;
  if (hosts.empty()) {
    return Fail(Error::Kind::kInvalid,
                "give --host for each name and address at which " + name + " is reached");
  }
  if (process.cluster.empty()) process.cluster = authority->cluster;
  if (process.cluster.empty() && earlier) process.cluster = earlier->front().cluster;
  if (process.cluster.empty()) {
    return Fail(Error::Kind::kInvalid, CertificatePath(kAuthorityName) +
                                           " is not from weir cert init, so it names no cluster: "
                                           "give --cluster NAME");
  }
  return Store(name, host::IssueProcessCertificate(authority->files, process, hosts,
                                                   ValidityFor(days, authority->not_after)));
}

Result<void> CertificateDirectory::IssueUser(const std::string& name, int days) const {
  if (!IsFileNameForUser(name)) {
    return Fail(Error::Kind::kInvalid,
                flags::Printable(name) + " cannot name a user's files: it must not be ca or the " +
                    "name of a process, contain '/' or begin with '.'");
  }
  const auto authority = ReadAuthority();
  if (!authority) return std::unexpected(authority.error());
  return Store(name, host::IssueUserCertificate(authority->files, name,
                                                ValidityFor(days, authority->not_after)));
}

Result<void> CertificateDirectory::Revoke(const std::vector<std::string>& files) const {
  const auto authority = ReadAuthority();
  if (!authority) return std::unexpected(authority.error());
  const std::string path = RevocationListPath();
  const Result<std::string> earlier =
      IsPresent(path) ? input::ReadFile(path, input::kPem) : Result<std::string>("");
  if (!earlier) return std::unexpected(earlier.error());
  auto list = host::Revoke(authority->files, *earlier, {}, now_);
  if (!list) return std::unexpected(list.error().While(path));
  for (const std::string& file : files) {
    const auto pem = input::ReadFile(file, input::kPem);
    if (!pem) return std::unexpected(pem.error());
    list = host::Revoke(authority->files, *list, {*pem}, now_);
    if (!list) return std::unexpected(list.error().While(file));
  }
  return WriteWholeFile(path, *list, Readers::kAll);
}

Result<CertificateDirectory::Authority> CertificateDirectory::ReadAuthority() const {
  if (!HasAuthority()) {
    return Fail(Error::Kind::kNotFound, "there is no certificate authority in " + path_ +
                                            ": create one with weir cert init, or give --dir");
  }
  const std::string path = CertificatePath(kAuthorityName);
  const auto certificate = input::ReadFile(path, input::kPem);
  if (!certificate) return std::unexpected(certificate.error());
  const auto key = input::ReadFile(KeyPath(kAuthorityName), input::kPem);
  if (!key) return std::unexpected(key.error());
  const auto described = host::DescribeCertificates(*certificate);
  if (!described) return std::unexpected(described.error().While(path));
  // While an authority is being replaced, the file has both; the newer one issues.
  const auto newest =
      std::ranges::max(*described, {}, [](const auto& each) { return each.validity.not_after; });
  if (newest.validity.not_after <= now_) {
    return Fail(Error::Kind::kCorrupt, path + " expired at " +
                                           FormatMoment(newest.validity.not_after) +
                                           ": create a new authority in another --dir");
  }
  return Authority{{*certificate, *key}, newest.cluster, newest.validity.not_after};
}

host::Validity CertificateDirectory::ValidityFor(int days, WallTime limit) const {
  // The clocks of other machines may be behind.
  return {{now_.ms - kHourMs}, std::min(WallTime{now_.ms + kHourMs * 24 * days}, limit)};
}

// Both files are written before either is renamed, so that a full disk leaves the old pair whole.
Result<void> CertificateDirectory::Store(const std::string& name,
                                         const Result<host::CertifiedKey>& issued) const {
  if (!issued) return std::unexpected(issued.error());
  const std::string key = KeyPath(name);
  const std::string certificate = CertificatePath(name);
  const std::string suffix = ".new-" + std::to_string(getpid());
  auto stored = WriteWholeFile(key + suffix, issued->key, Readers::kOwner);
  if (stored) stored = WriteWholeFile(certificate + suffix, issued->certificate, Readers::kAll);
  for (const std::string& path : {key, certificate}) {
    std::error_code error;
    if (stored) {
      CopyOwnership(path, path + suffix, path == key ? 0640 : 0644);
      fs::rename(path + suffix, path, error);
    }
    if (error) stored = Fail(Error::Kind::kIo, "cannot write " + path + ": " + error.message());
    fs::remove(path + suffix, error);
  }
  return stored;
}

}  // namespace weir::cli
