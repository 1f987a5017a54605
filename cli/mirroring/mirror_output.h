// SPDX-License-Identifier: Apache-2.0
// Mirrors and their topics as tables, and as JSON.
#pragma once

#include <cstdint>
#include <string>

#include "cli/command/cluster.h"
#include "proto/admin/mirrors.pb.h"

namespace weir::cli {

using MirrorTopics = google::protobuf::RepeatedPtrField<admin::v1::MirrorTopic>;

// "1 topic", "2 topics".
std::string CountOf(int64_t count, const std::string& noun);

void PrintMirrors(const Common& common, const admin::v1::ListMirrorsResponse& response);
void PrintMirror(const Common& common, const admin::v1::GetMirrorResponse& response);
void PrintMirrorCheck(const Common& common, const admin::v1::CheckMirrorResponse& response);
inline bool IsVerified(const admin::v1::VerifyMirrorResponse& response) {
  return response.differences().empty() && response.account().missing_count() == 0;
}
void PrintVerification(const Common& common, const admin::v1::VerifyMirrorResponse& response);

// On standard error, beside a listing of topics.
void WarnOfAccount(const admin::v1::MirrorAccount& account);

// How far each topic has come.
Listing ProgressListing(const MirrorTopics& topics);
// What the promotion of each topic has lost and aborted.
Listing PromotionListing(const MirrorTopics& topics);
void PrintFailback(const Common& common, const std::string& mirror, const std::string& status,
                   const admin::v1::FailBackMirrorResponse& response);

}  // namespace weir::cli
