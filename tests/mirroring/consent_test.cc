// SPDX-License-Identifier: Apache-2.0
// What the methods of mirrors destroy, and that a token binds them to their preview.
#include <string>

#include "common/base/planted_bug.h"
#include "proto/admin/restore.pb.h"
#include "tests/mirroring/mirror_fixture.h"

namespace weir::mirroring {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;

class MirrorConsent : public MirrorTest {
 protected:
  template <class Response, class Request>
  v1::Effect Preview(const std::string& method, Request request) {
    request.set_validate_only(true);
    return west_.Call<Response>(method, request).effect();
  }
  v1::Effect PreviewUpdate(const v1::MirrorSpec& spec) {
    auto request = Named<v1::UpdateMirrorRequest>(kMirror);
    *request.mutable_spec() = spec;
    return Preview<v1::UpdateMirrorResponse>("Mirrors/UpdateMirror", request);
  }
  // Unlike Region::Try, it does not consent by itself.
  template <class Response, class Request>
  std::string ReasonOf(const std::string& method, const Request& request) {
    std::string reason;
    client::Admin admin(west_.agent().host(), west_.cluster().routing(),
                        {kPatience, kPatience / 2});
    admin.Call<Response>(method, request,
                         [&](auto got) { reason = got ? "OK" : got.error().reason; });
    EXPECT_TRUE(Eventually([&] { return !reason.empty(); }));
    return reason;
  }
};

TEST_F(MirrorConsent, AnUpdateAsksBeforeItFollowsDeletionsOrRetention) {
  StartMirror([](v1::MirrorSpec& spec) { spec.add_excluded_settings("retention.*"); });
  const v1::MirrorSpec present = Describe(west_).mirror().spec();
  v1::MirrorSpec spec = present;
  spec.add_excluded_groups("audit");
  EXPECT_THAT(PreviewUpdate(spec).losses(), IsEmpty());
  spec.clear_excluded_settings();
  EXPECT_THAT(PreviewUpdate(spec).DebugString(), HasSubstr("retention.ms does not keep"));
  spec = present;
  spec.set_follow_deletions(true);
  auto request = Named<v1::UpdateMirrorRequest>(kMirror);
  *request.mutable_spec() = spec;
  EXPECT_EQ(ReasonOf<v1::UpdateMirrorResponse>("Mirrors/UpdateMirror", request),
            "CONSENT_REQUIRED");
  request.set_consent_token(PreviewUpdate(spec).consent_token());
  EXPECT_EQ(ReasonOf<v1::UpdateMirrorResponse>("Mirrors/UpdateMirror", request), "OK");
}

TEST_F(MirrorConsent, AFailoverTakesNoTopicThatWasNotShown) {
  StartMirror();
  auto request = Named<v1::FailOverMirrorRequest>(kMirror);
  const v1::Effect effect = Preview<v1::FailOverMirrorResponse>("Mirrors/FailOverMirror", request);
  EXPECT_THAT(effect.DebugString(), HasSubstr("fails over 1 topic, after which"));
  east_.CreateTopic("later");
  AwaitCopy("later");
  request.set_consent_token(effect.consent_token());
  EXPECT_EQ(ReasonOf<v1::FailOverMirrorResponse>("Mirrors/FailOverMirror", request),
            "CONSENT_REQUIRED");
}

TEST_F(MirrorConsent, AFailbackRemovesNoMoreThanWasShown) {
  east_.Write(kOrders, {"east"});
  west_.CreateTopic(kOrders);
  west_.Write(kOrders, {"west"});
  CreateMirror(west_, SpecOf(east_));
  auto request = Named<v1::FailBackMirrorRequest>(kMirror);
  const auto preview = [&] {
    return Preview<v1::FailBackMirrorResponse>("Mirrors/FailBackMirror", request);
  };
  EXPECT_THAT(preview().DebugString(), HasSubstr("removes 1 offset from the end of orders"));
  request.set_consent_token(preview().consent_token());
  west_.Write(kOrders, {"late"});
  EXPECT_EQ(ReasonOf<v1::FailBackMirrorResponse>("Mirrors/FailBackMirror", request),
            "CONSENT_REQUIRED");
  request.set_consent_token(preview().consent_token());
  EXPECT_EQ(ReasonOf<v1::FailBackMirrorResponse>("Mirrors/FailBackMirror", request), "OK");
  ExpectExactCopy();
}

TEST_F(MirrorConsent, ABackupAfterTheDeletionCountsOnlyIfItCanBeRestored) {
  StartMirror();
  Promote(west_);
  AwaitWritable(west_);
  auto request = Named<v1::DeleteMirrorRequest>(kMirror);
  const v1::Effect effect = Preview<v1::DeleteMirrorResponse>("Mirrors/DeleteMirror", request);
  EXPECT_THAT(effect.DebugString(), HasSubstr("deletes mirror dr with its secrets"));
  request.set_consent_token(effect.consent_token());
  west_.Call<v1::DeleteMirrorResponse>("Mirrors/DeleteMirror", request);
  const auto back_up = [&] {
    return west_.Try<v1::CreateBackupResponse>("Restores/CreateBackup", v1::CreateBackupRequest());
  };
  EXPECT_TRUE(back_up());
  if (!kHasPlantedBugs) return;
  planted_bug = "restore: a deleted mirror leaves an unknown setting";
  EXPECT_FALSE(back_up());
  EXPECT_TRUE(Eventually([&] { return west_.Health().contains("weir.mirror.former"); }));
  planted_bug = {};
}

}  // namespace
}  // namespace weir::mirroring
