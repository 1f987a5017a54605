// SPDX-License-Identifier: Apache-2.0
#include "common/host/posix/bucket/bucket.h"

#include <cstdlib>
#include <utility>

#include "common/flags/paths.h"
#include "common/flags/values.h"
#include "common/host/posix/bucket/bucket_flags.h"
#include "common/host/posix/bucket/credential_source.h"
#include "common/host/posix/download/download.h"

namespace weir::cloud {
namespace {

class StrandStore final : public host::ObjectStore {
 public:
  StrandStore(Client& client, host::Strand& strand, std::string location)
      : client_(client), strand_(strand), location_(std::move(location)) {}

  const std::string& location() const override { return location_; }

  void Put(std::string key, Pieces content, Callback<void(Result<void>)> done) override {
    Write({.kind = Operation::Kind::kPut, .key = std::move(key), .content = std::move(content)},
          std::move(done));
  }

  void Get(std::string key, std::optional<host::ByteRange> range,
           Callback<void(Result<Bytes>)> done) override {
    Read({.kind = Operation::Kind::kGet, .key = std::move(key), .range = range}, &Reply::content,
         std::move(done));
  }

  void List(host::ListRequest request, Callback<void(Result<host::ObjectListing>)> done) override {
    Read({.kind = Operation::Kind::kList,
          .key = std::move(request.prefix),
          .groups_folders = request.groups_folders,
          .continuation = std::move(request.continuation)},
         &Reply::listing, std::move(done));
  }

  void Delete(std::string key, Callback<void(Result<void>)> done) override {
    Write({.kind = Operation::Kind::kDelete, .key = std::move(key)}, std::move(done));
  }

 private:
  template <class T>
  void Read(Operation operation, T Reply::* part, Callback<void(Result<T>)> done) {
    client_.Submit(std::move(operation), strand_,
                   [part, done = std::move(done)](Result<Reply> reply) mutable {
                     if (!reply) return done(std::unexpected(reply.error()));
                     done(std::move((*reply).*part));
                   });
  }

  void Write(Operation operation, Callback<void(Result<void>)> done) {
    client_.Submit(std::move(operation), strand_,
                   [done = std::move(done)](const Result<Reply>& reply) mutable {
                     done(reply ? Result<void>() : std::unexpected(reply.error()));
                   });
  }

  Client& client_;
  host::Strand& strand_;
  const std::string location_;
};

std::string EnvironmentVariable(const char* name) {
  const char* value = std::getenv(name);
  return value == nullptr ? "" : flags::Unquoted(value);
}

Result<void> CheckFiles(BucketConfig& config) {
  if (!config.ca_file.empty()) {
    const auto path = flags::PathIn(config.ca_file);
    const auto checked = path ? host::CheckAuthorityFile(*path) : std::unexpected(path.error());
    if (!checked) return std::unexpected(checked.error().While("--bucket_ca"));
    config.ca_file = *path;
  }
  auto* file = std::get_if<CredentialsFile>(&config.credentials);
  if (file == nullptr) return {};
  const auto path = flags::PathIn(file->path);
  if (!path) return std::unexpected(path.error().While("--bucket_credentials"));
  file->path = *path;
  const auto loaded = LoadCredentials(config.credentials, nullptr);
  if (!loaded) return Fail(Error::Kind::kInvalid, loaded.error().message);
  return {};
}

}  // namespace

Result<std::optional<BucketConfig>> ReadBucketFlags(const BucketFlags& flags) {
  auto config = ParseBucketFlags(flags, EnvironmentVariable);
  if (!config || !*config) return config;
  RETURN_IF_ERROR(CheckFiles(**config));
  return config;
}

host::ObjectStore& Bucket::StoreFor(host::Strand& strand) {
  return *stores_.emplace_back(std::make_unique<StrandStore>(client_, strand, location_));
}

}  // namespace weir::cloud
