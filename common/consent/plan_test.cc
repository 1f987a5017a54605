// SPDX-License-Identifier: Apache-2.0
#include "common/consent/plan.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>

#include "proto/admin/admin.pb.h"

namespace weir::consent {
namespace {

using admin::v1::AddPartitionsRequest;
using admin::v1::Effect;
using testing::HasSubstr;
using Build = std::function<void(Plan&)>;

AddPartitionsRequest RequestWith(const std::string& token) {
  AddPartitionsRequest request;
  request.set_name("topics/orders");
  request.set_partition_count(4);
  request.set_consent_token(token);
  return request;
}

Answer<Effect> Settled(const AddPartitionsRequest& request, Destroys destroys, const Build& build) {
  auto plan = Plan::For(request, destroys);
  if (!plan) return std::unexpected(plan.error());
  build(*plan);
  return plan->Settle();
}

std::string TokenOf(const Build& build) {
  AddPartitionsRequest request = RequestWith("");
  request.set_validate_only(true);
  return Settled(request, Destroys::kByName, build).value().consent_token();
}

ErrorCode Confirmation(const Build& previewed, const Build& now) {
  const auto effect = Settled(RequestWith(TokenOf(previewed)), Destroys::kByName, now);
  return effect ? ErrorCode::kNone : effect.error().code;
}

void Nothing(Plan& /*plan*/) {}

Build Losing(const std::string& resource, int64_t count) {
  return [=](Plan& plan) {
    plan.Add(Loss{.kind = kRecords,
                  .resource = resource,
                  .count = count,
                  .description = "deletes " + Counted(count, "record")});
  };
}

TEST(ConsentPlan, NeedsATokenOnlyForALossThatIsASideEffect) {
  EXPECT_TRUE(Settled(RequestWith(""), Destroys::kByName, Losing("a", 7)));
  EXPECT_TRUE(Settled(RequestWith(""), Destroys::kAsSideEffect, Nothing));
  const auto refused = Settled(RequestWith(""), Destroys::kAsSideEffect, Losing("a", 7));
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, ErrorCode::kConsentRequired);
  EXPECT_THAT(refused.error().message, HasSubstr("this deletes 7 records."));
  EXPECT_TRUE(
      Settled(RequestWith(TokenOf(Losing("a", 7))), Destroys::kAsSideEffect, Losing("a", 7)));
}

TEST(ConsentPlan, AcceptsLessThanWasShownButNotMore) {
  EXPECT_EQ(Confirmation(Losing("a", 7), Nothing), ErrorCode::kNone);
  EXPECT_EQ(Confirmation(Nothing, Losing("a", 7)), ErrorCode::kConsentRequired);
  EXPECT_EQ(Confirmation(Losing("a", 7), Losing("b", 7)), ErrorCode::kConsentRequired);
  EXPECT_EQ(Confirmation(Nothing, [](Plan& plan) { plan.Add(Dependent{"routes/r", "r reads"}); }),
            ErrorCode::kConsentRequired);
}

TEST(ConsentPlan, RefusesWhenABoundValueHasChanged) {
  const auto binding = [](std::string id) -> Build {
    return [id](Plan& plan) { plan.Bind("topic", id); };
  };
  EXPECT_EQ(Confirmation(binding("first"), binding("first")), ErrorCode::kNone);
  EXPECT_EQ(Confirmation(binding("first"), binding("second")), ErrorCode::kConsentRequired);
}

TEST(ConsentPlan, KeepsAPinnedTargetWhereThePreviewShowedIt) {
  const Build preview = [](Plan& plan) { EXPECT_EQ(plan.Pin("end of 0", 60), 60); };
  EXPECT_EQ(Confirmation(preview, [](Plan& plan) { EXPECT_EQ(plan.Pin("end of 0", 560), 60); }),
            ErrorCode::kNone);
  EXPECT_EQ(Confirmation(preview, [](Plan& plan) { plan.Pin("end of 1", 5); }),
            ErrorCode::kConsentRequired);
}

TEST(ConsentPlan, RejectsTheTokenOfAnotherRequest) {
  AddPartitionsRequest request = RequestWith(TokenOf(Nothing));
  request.set_request_id("0123456789abcdef");
  EXPECT_TRUE(Plan::For(request, Destroys::kByName));
  request.set_partition_count(5);
  EXPECT_EQ(Plan::For(request, Destroys::kByName).error().code, ErrorCode::kInvalidRequest);
  EXPECT_EQ(Plan::For(RequestWith("yes"), Destroys::kByName).error().code,
            ErrorCode::kInvalidRequest);
}

TEST(ConsentPlan, NamesAHiddenResourceNowhere) {
  AddPartitionsRequest request = RequestWith("");
  request.set_validate_only(true);
  const auto effect = Settled(request, Destroys::kByName, [](Plan& plan) {
    plan.Add(Loss{.kind = kRecords, .resource = "topics/secret", .is_hidden = true});
    plan.Add(Dependent{.resource = "groups/secret", .is_hidden = true});
  });
  EXPECT_EQ(effect->losses_size(), 1);
  EXPECT_THAT(effect->SerializeAsString(), testing::Not(HasSubstr("secret")));
}

}  // namespace
}  // namespace weir::consent
