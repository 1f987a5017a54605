// SPDX-License-Identifier: Apache-2.0
#include "common/api/selection.h"

#include <google/protobuf/text_format.h>
#include <gtest/gtest.h>

#include "common/edge/methods.h"
#include "proto/admin/admin.pb.h"

namespace weir::api {
namespace {

using admin::v1::ListNodesRequest;
using admin::v1::ListNodesResponse;

constexpr char kMethod[] = "/weir.admin.v1.Nodes/ListNodes";

class Selections : public testing::Test {
 protected:
  // Odd nodes stand in eu-west, and every third has a full disk.
  ListNodesResponse Page(const ListNodesRequest& request) const {
    ListNodesResponse page;
    int id = request.page_token().empty() ? 0 : std::stoi(request.page_token());
    while (id < nodes_ &&
           page.nodes_size() < (request.page_size() > 0 ? request.page_size() : 100)) {
      auto* node = page.add_nodes();
      node->set_node_id(++id);
      node->set_rack(id % 2 == 1 ? "eu-west" : "us \"east\"");
      node->add_directories()->set_free_bytes(id);
      if (id % 3 == 0) node->add_directories()->set_full(true);
    }
    if (id < nodes_) page.set_next_page_token(std::to_string(id));
    page.set_metadata_index(7);
    return page;
  }

  // The response as text, or the words of a refusal.
  std::string Ask(const ListNodesRequest& request) {
    auto list = edge::Unary<ListNodesRequest, ListNodesResponse>(
        [this](const auto&, const auto& asked, auto respond) {
          respond(host::CallStatus::Ok(), Page(asked));
        });
    std::string told;
    std::get<host::UnaryMethod>(WithSelection({{kMethod, list}})[kMethod])(
        {}, Join(edge::Encode(request)), [&](host::CallStatus status, Pieces answer) {
          EXPECT_TRUE(edge::Decode(Join(answer), &response_));
          told = status.ok() ? response_.ShortDebugString() : status.message;
        });
    return told;
  }
  std::string Ask(const std::string& text) {
    ListNodesRequest request;
    EXPECT_TRUE(google::protobuf::TextFormat::ParseFromString(text, &request));
    return Ask(request);
  }

  // Their ids in a row, or the words of a refusal.
  std::string Matching(const std::string& filter) {
    ListNodesRequest request;
    request.set_filter(filter);
    const std::string told = Ask(request);
    std::string ids;
    for (const auto& node : response_.nodes()) ids += std::to_string(node.node_id());
    return response_.metadata_index() == 0 ? told : ids;
  }

  int nodes_ = 6;
  ListNodesResponse response_;
};

TEST_F(Selections, CompareNumbersTextsAndBooleans) {
  EXPECT_EQ(Matching(" "), "123456");
  EXPECT_EQ(Matching("node_id>=2 AND nodeId<5 AND node_id!=3"), "24");
  EXPECT_EQ(Matching("node_id > -1 AND node_id <= 2"), "12");
  EXPECT_EQ(Matching("rack = eu-west"), "135");
  EXPECT_EQ(Matching("rack = eu"), "");
  EXPECT_EQ(Matching("rack = EU-*"), "");
  EXPECT_EQ(Matching("rack ~ EU-* AND rack~'*weST' AND rack != a~b"), "135");
  EXPECT_EQ(Matching("rack = 'e*-*t'"), "135");
  EXPECT_EQ(Matching("rack = eu-w*west"), "");
  EXPECT_EQ(Matching(R"(rack = "us \"east\"")"), "246");
  EXPECT_EQ(Matching("directories.full = true"), "36");
  EXPECT_EQ(Matching("directories.free_bytes:4"), "4");
  EXPECT_EQ(Matching("directories:* AND NOT listeners:*"), "123456");
}

TEST_F(Selections, BindOrCloserThanAnd) {
  EXPECT_EQ(Matching("rack = eu* AND node_id = 1 OR node_id = 2"), "1");
  EXPECT_EQ(Matching("(rack = eu* AND node_id = 1) OR node_id = 2"), "12");
  EXPECT_EQ(Matching("-(node_id = 1 OR node_id > 2)"), "2");
}

TEST_F(Selections, SayWhatIsWrongWithAFilter) {
  EXPECT_TRUE(Matching("zone = a").starts_with("filter: Node has no field 'zone'; it has name, "));
  EXPECT_EQ(Matching("node_id = 1x"),
            "filter: node_id is a whole number (int32), and '1x' is none");
  EXPECT_EQ(Matching("rack"), "filter: expected one of = != < <= > >= : ~ at the end");
  EXPECT_EQ(Matching("rack = a and b"), "filter: expected AND or OR at 'and b'");
  EXPECT_EQ(Matching("rack = \"a"), "filter: expected a quote that is closed at '\"a'");
  EXPECT_EQ(Matching("(rack = a"), "filter: expected AND, OR or ) at the end");
  EXPECT_TRUE(Matching("directories = 1").contains("cannot be compared"));
  EXPECT_TRUE(Matching(std::string(2000, '(')).contains("no more than 16 levels"));
  EXPECT_TRUE(Matching(std::string(2001, ' ')).contains("2000 are the most"));
}

TEST_F(Selections, FillAPageFromSeveralAndGoOnWhereItEnded) {
  const std::string odd = "filter: 'rack=eu*' page_size: 2 read_mask { paths: 'nodes.node_id' }";
  EXPECT_EQ(Ask(odd),
            "nodes { node_id: 1 } nodes { node_id: 3 } next_page_token: \"3\" metadata_index: 7");
  EXPECT_EQ(Ask(odd + " page_token: '3'"), "nodes { node_id: 5 } metadata_index: 7");
}

TEST_F(Selections, EndAPageEarlyRatherThanLookAtEverything) {
  nodes_ = 1'000'000;
  EXPECT_EQ(Ask("filter: 'rack=moon'"), "next_page_token: \"2000\" metadata_index: 7");
}

TEST_F(Selections, MaskThroughLists) {
  nodes_ = 1;
  EXPECT_EQ(Ask("read_mask { paths: 'nodes.directories.free_bytes' }"),
            "nodes { directories { free_bytes: 1 } } metadata_index: 7");
  EXPECT_EQ(Ask("read_mask { paths: ['nodes.rack', 'nodes'] }"), Ask(""));
  EXPECT_EQ(Ask("read_mask { paths: '*' }"), Ask(""));
  EXPECT_TRUE(Ask("read_mask { paths: 'rack' }").contains("no field 'rack'; it has nodes, "));
  EXPECT_TRUE(Ask("read_mask { paths: 'nodes.rack.x' }").contains("has no fields within it"));
}

}  // namespace
}  // namespace weir::api
