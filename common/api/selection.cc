// SPDX-License-Identifier: Apache-2.0
#include "common/api/selection.h"

#include <algorithm>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "common/api/filter.h"
#include "common/api/read_mask.h"
#include "common/edge/methods.h"

namespace weir::api {
namespace {

using google::protobuf::FieldDescriptor;
using google::protobuf::Message;
using google::protobuf::MethodDescriptor;

constexpr int kPageDefault = 100;
constexpr int kPageMost = 1'000;
// Of the method's own pages, for one that is filtered. Then the caller has to ask again.
constexpr int kPagesMax = 20;

std::unique_ptr<Message> Empty(const google::protobuf::Descriptor* type) {
  return std::unique_ptr<Message>(
      google::protobuf::MessageFactory::generated_factory()->GetPrototype(type)->New());
}

const FieldDescriptor* Field(const Message& message, const char* name) {
  return message.GetDescriptor()->FindFieldByName(name);
}

std::string TextIn(const Message& message, const char* name) {
  const FieldDescriptor* field = Field(message, name);
  return field ? message.GetReflection()->GetString(message, field) : "";
}

google::protobuf::FieldMask MaskIn(const Message& request) {
  google::protobuf::FieldMask mask;
  mask.CopyFrom(request.GetReflection()->GetMessage(request, Field(request, "read_mask")));
  return mask;
}

// Returns how many are left.
int KeepItems(Message& message, const FieldDescriptor* list, const Filter& keeps) {
  const google::protobuf::Reflection& reflection = *message.GetReflection();
  int kept = 0;
  for (int i = 0; i < reflection.FieldSize(message, list); ++i) {
    if (keeps(reflection.GetRepeatedMessage(message, list, i)))
      reflection.SwapElements(&message, list, kept++, i);
  }
  while (reflection.FieldSize(message, list) > kept) reflection.RemoveLast(&message, list);
  return kept;
}

// Each page repeats the caveats of its list.
void DropRepeatedCaveats(Message& response) {
  const FieldDescriptor* field = Field(response, "caveats");
  if (field == nullptr) return;
  std::set<std::string> seen;
  KeepItems(response, field,
            [&](const Message& caveat) { return seen.insert(caveat.SerializeAsString()).second; });
}

// One call that selects.
class Selection : public std::enable_shared_from_this<Selection> {
 public:
  Selection(const MethodDescriptor& rpc, host::UnaryMethod method, host::Caller caller,
            std::unique_ptr<Message> request, host::Reply reply)
      : method_(std::move(method)),
        caller_(std::move(caller)),
        request_(std::move(request)),
        response_(Empty(rpc.output_type())),
        reply_(std::move(reply)) {}

  void Begin() {
    auto mask = ReadMask::Parse(response_->GetDescriptor(), MaskIn(*request_));
    if (!mask) return reply_(edge::ToStatus(mask.error()), {});
    mask_ = *std::move(mask);
    if (const std::string text = TextIn(*request_, "filter"); !text.empty()) {
      auto filter = ParseFilter(items()->message_type(), text);
      if (!filter) return reply_(edge::ToStatus(filter.error()), {});
      filter_ = *std::move(filter);
      const int size =
          request_->GetReflection()->GetInt32(*request_, Field(*request_, "page_size"));
      wanted_ = size > 0 ? std::min(size, kPageMost) : kPageDefault;
    }
    Ask();
  }

 private:
  const FieldDescriptor* items() const { return response_->GetDescriptor()->FindFieldByNumber(1); }

  void Ask() {
    method_(caller_, Join(edge::Encode(*request_)),
            [self = shared_from_this()](host::CallStatus status, Pieces answer) {
              if (!status.ok()) return self->reply_(std::move(status), {});
              self->Take(Join(answer));
            });
  }

  void Take(const Bytes& answer) {
    const std::unique_ptr<Message> page = Empty(response_->GetDescriptor());
    if (!edge::Decode(answer, page.get())) {
      return reply_(edge::ToStatus({ErrorCode::kUnknownServerError,
                                    "the answer is no valid " + page->GetTypeName()}),
                    {});
    }
    if (filter_) wanted_ -= KeepItems(*page, items(), filter_);
    response_->MergeFrom(*page);
    const std::string token = TextIn(*page, "next_page_token");
    if (wanted_ > 0 && !token.empty() && ++pages_ < kPagesMax) return AskAfter(token);
    DropRepeatedCaveats(*response_);
    mask_.Trim(*response_);
    reply_(host::CallStatus::Ok(), edge::Encode(*response_));
  }

  // For no more than are still wanted, so that the method's token is good for the caller too.
  void AskAfter(const std::string& token) {
    response_->GetReflection()->ClearField(response_.get(), Field(*response_, "next_page_token"));
    request_->GetReflection()->SetString(request_.get(), Field(*request_, "page_token"), token);
    request_->GetReflection()->SetInt32(request_.get(), Field(*request_, "page_size"), wanted_);
    Ask();
  }

  const host::UnaryMethod method_;
  const host::Caller caller_;
  const std::unique_ptr<Message> request_;
  const std::unique_ptr<Message> response_;
  host::Reply reply_;
  ReadMask mask_;
  Filter filter_;
  int wanted_ = 0;
  int pages_ = 0;
};

host::UnaryMethod Selecting(const MethodDescriptor* rpc, host::UnaryMethod method) {
  return [rpc, method = std::move(method)](const host::Caller& caller, Bytes bytes,
                                           host::Reply reply) {
    std::unique_ptr<Message> request = Empty(rpc->input_type());
    const bool selects = edge::Decode(bytes, request.get()) &&
                         (!MaskIn(*request).paths().empty() || !TextIn(*request, "filter").empty());
    if (!selects) return method(caller, std::move(bytes), std::move(reply));
    std::make_shared<Selection>(*rpc, method, caller, std::move(request), std::move(reply))
        ->Begin();
  };
}

}  // namespace

host::Methods WithSelection(host::Methods methods) {
  for (auto& [path, method] : methods) {
    std::string name = path.substr(1);
    std::ranges::replace(name, '/', '.');
    const MethodDescriptor* rpc =
        google::protobuf::DescriptorPool::generated_pool()->FindMethodByName(name);
    if (!rpc || !rpc->input_type()->FindFieldByName("read_mask")) continue;
    method = Selecting(rpc, std::get<host::UnaryMethod>(std::move(method)));
  }
  return methods;
}

}  // namespace weir::api
