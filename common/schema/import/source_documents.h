// SPDX-License-Identifier: Apache-2.0
// The routes and responses of Confluent's REST API that an import reads. An error never quotes the
// response, which could repeat the credentials. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/error.h"
#include "common/base/error_code.h"
#include "common/schema/import/registry_copy.h"
#include "proto/admin/schemas.pb.h"

namespace weir::schema {

// A schema of 1 MiB fits even if each of its bytes is escaped.
inline constexpr size_t kSourceResponseBytesMax = 8 << 20;
inline constexpr size_t kSourceNameBytesMax = 1'024;

// These are relative to the registry's URL. A registry may ignore the offset of the first or lower
// its limit, so only a page with nothing new ends the list.
std::string SubjectsRoute(const std::string& context, size_t offset);
std::string VersionsRoute(const std::string& subject, bool includes_deleted);
std::string VersionRoute(const SubjectVersion& key);
std::string MaxIdRoute(const std::string& context, int32_t any_id);
std::string UsesRoute(const std::string& context, int32_t id);

// The same request may succeed later.
bool IsPassingStatus(int status);
// What a status other than 200 means, in the codes of SourceRegistry::Get.
Refusal RefusalOfStatus(int status);

// GET /subjects and GET /contexts.
Result<std::vector<std::string>> ParseNameList(std::string_view body);
// GET /subjects/S/versions.
Result<std::vector<int32_t>> ParseVersionList(std::string_view body);
// GET /subjects/S/versions/V. It sets the subject, the id, the GUID and the schema.
Result<admin::v1::SchemaVersion> ParseVersionDocument(std::string_view body);
// Only its id, which a version has even if Weir cannot store it.
Result<int32_t> ParseVersionId(std::string_view body);
// GET /schemas/ids/N?fetchMaxId=true. Not every registry has it.
Result<int32_t> ParseMaxId(std::string_view body);
// GET /schemas/ids/N/versions.
Result<std::vector<SubjectVersion>> ParseUseList(std::string_view body);
// The names of fields of SchemaSettings, with their values.
using SettingTexts = std::vector<std::pair<std::string, std::string>>;
// GET /config and GET /mode. Members that Weir has no setting for are ignored.
Result<SettingTexts> ParseSettingsDocument(std::string_view body);

}  // namespace weir::schema
