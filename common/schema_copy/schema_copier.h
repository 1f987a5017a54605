// SPDX-License-Identifier: Apache-2.0
// Reads another registry's subjects and versions, and copies them into this one with their ids. An
// import and a mirror differ only in what they ask it to copy, and when. One strand.
#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/error.h"
#include "common/base/excerpt.h"
#include "common/host/work.h"
#include "common/schema_copy/registries.h"
#include "common/schema_copy/schema_ledger.h"

namespace weir::schema {

inline constexpr size_t kShownNameBytesMax = 100;

Refusal HiddenByAlias();
std::string Shown(const SubjectVersion& key);

struct CopyOptions {
  // As in MovedSubject. The copier's arguments and its ledger have the source's names.
  std::string context = {};
  // Otherwise a version that was copied before the source deleted it stays as it is.
  bool repeats_soft_deletes = false;
};

class SchemaCopier {
 public:
  struct Progress {
    SchemaLedger ledger;
    // It may have been registered here, and is soft-deleted at the source.
    std::optional<SubjectVersion> to_soft_delete;
  };
  // One subject on both sides.
  struct Listing {
    std::set<int32_t> all;
    std::set<int32_t> live;
    std::map<int32_t, admin::v1::SchemaVersion> here;
    std::string alias_here;
  };

  // It serves one pass over the source, and the references outlive it.
  SchemaCopier(host::Work& work, SourceRegistry& source, LocalRegistry& local, Progress& progress,
               CopyOptions options = {})
      : work_(work),
        source_(source),
        local_(local),
        progress_(progress),
        options_(std::move(options)) {}

  template <class Document>
  host::Task<Answer<Document>> Get(std::string route, Result<Document> (*parse)(std::string_view)) {
    const std::string request = "GET /" + Excerpt(route, kShownNameBytesMax) + ": ";
    Answer<std::string> body = co_await source_.Get(std::move(route));
    if (!body) co_return Refuse(body.error().code, request + body.error().message);
    auto job = [parse, text = *std::move(body)] { return parse(text); };
    Result<Document> document = co_await host::Computed(work_, std::move(job));
    if (!document) co_return Refuse(ErrorCode::kInvalidRequest, request + document.error().message);
    co_return *std::move(document);
  }

  host::Task<Answer<std::set<std::string>>> ListContexts();
  // It fails with `too_many` if a ledger of them would need more than `bytes_max`.
  host::Task<Answer<std::set<std::string>>> ListSubjects(size_t bytes_max, Refusal too_many);
  host::Task<Answer<Listing>> List(std::string subject);
  // It skips the versions that the ledger has as copied. `listing` is that of the key's subject.
  host::Task<Answer<void>> CopyWithReferences(SubjectVersion key, const Listing* listing);

 private:
  // The versions that a version references and that are not here.
  using Missing = std::vector<SubjectVersion>;

  host::Task<Answer<Missing>> TryToCopy(SubjectVersion key, const Listing* listing);
  host::Task<Answer<void>> Write(SubjectVersion key, admin::v1::SchemaVersion wanted, bool is_new,
                                 bool replaces);
  SubjectVersion Here(const SubjectVersion& key) const {
    return {MovedSubject(key.subject, options_.context), key.version};
  }

  host::Work& work_;
  SourceRegistry& source_;
  LocalRegistry& local_;
  Progress& progress_;
  const CopyOptions options_;
  SchemaLedger& ledger_ = progress_.ledger;
  // In this pass.
  std::set<SubjectVersion> compared_;
  // Referenced versions that neither side has.
  std::set<SubjectVersion> dangling_;
};

}  // namespace weir::schema
