// SPDX-License-Identifier: Apache-2.0
#include "cli/locate/location.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

namespace weir::locate {
namespace {

using testing::EndsWith;
using testing::HasSubstr;

constexpr char kMachine[] = "/api/v1/nodes/m";
constexpr char kService[] = "/api/v1/namespaces/weir/services/s";

class Location : public testing::Test {
 protected:
  std::string Said() {
    auto settings = Locate(question_, [this](const std::string& path) -> Result<std::string> {
      if (!objects_.contains(path)) return Fail(Error::Kind::kNotFound, "no " + path);
      return objects_.at(path);
    });
    return settings ? *settings : "error: " + settings.error().message;
  }

  void Balance(const std::string& ingress) {
    objects_[kService] =
        R"({"spec": {"type": "LoadBalancer", "ports": [{"port": 9094, "nodePort": 30001}]},
            "status": {"loadBalancer": {"ingress": [)" +
        ingress + "]}}}";
  }

  Question question_{{"weir-nodes-3", "weir", "10.0.0.7", "m"}, "k8s.io/zone", "s", ""};
  std::map<std::string, std::string> objects_ = {
      {kMachine, R"({"metadata": {"labels": {"k8s.io/zone": "east"}}, "status": {"addresses": [
           {"type": "InternalIP", "address": "10.1.0.1"}, {"type": "ExternalDNS", "address": ""},
           {"type": "ExternalIP", "address": "192.0.2.1"}]}})"},
      {kService, R"({"spec": {"type": "NodePort", "ports": [{"port": 9094, "nodePort": 30001}]}})"},
  };
};

TEST_F(Location, IsTheZoneAndTheOutermostAddressOfTheMachine) {
  EXPECT_EQ(Said(), "rack=east\nadvertise_kafka=kafka=10.0.0.7:9092,outside=192.0.2.1:30001\n");
}

TEST_F(Location, HasOnlyWhatIsAskedFor) {
  question_.outside_service = "";
  EXPECT_EQ(Said(), "rack=east\n");
}

TEST_F(Location, IsThatOfTheLoadBalancerOnceItHasOne) {
  Balance("");
  EXPECT_THAT(Said(), HasSubstr("error: no load balancer has given the Service s an address"));
  Balance(R"({"ip": "2001:db8::1"})");
  EXPECT_THAT(Said(), EndsWith("outside=[2001:db8::1]:9094\n"));
  Balance(R"({"ip": "192.0.2.9", "hostname": "lb.example"})");
  EXPECT_THAT(Said(), EndsWith("outside=lb.example:9094\n"));
}

TEST_F(Location, WaitsForNoLoadBalancerWhereAHostIsNamed) {
  Balance("");
  question_.outside_host = "three.example";
  EXPECT_THAT(Said(), EndsWith("outside=three.example:9094\n"));
}

TEST_F(Location, SaysWhatIsMissing) {
  objects_[kService] = R"({"spec": {"type": "ClusterIP", "ports": [{"port": 9094}]}})";
  EXPECT_THAT(Said(), HasSubstr("make it NodePort or LoadBalancer"));
  objects_.erase(kService);
  EXPECT_THAT(Said(), HasSubstr("add s, to the pod weir-nodes-3"));
  objects_[kMachine] = R"({"metadata": 3})";
  EXPECT_THAT(Said(), HasSubstr("kubectl label node m k8s.io/zone=ZONE"));
  objects_[kMachine] = "<html>";
  EXPECT_EQ(Said(), "error: /api/v1/nodes/m is no JSON object");
}

TEST_F(Location, AdvertisesTheInsideListenersThatItIsGiven) {
  question_.inside_listeners = "secure=weir-nodes-3.weir:9093";
  EXPECT_THAT(Said(),
              EndsWith("advertise_kafka=secure=weir-nodes-3.weir:9093,outside=192.0.2.1:30001\n"));
}

}  // namespace
}  // namespace weir::locate
