// SPDX-License-Identifier: Apache-2.0
// The way of an admin call, whatever it is about: only the active controller takes it, the others
// say who that is. A question is answered once all is known that was committed before it came; a
// command, once its last part is decided. Outlives the methods that it makes. One strand.
#pragma once

#include <concepts>
#include <functional>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "common/consent/plan.h"
#include "common/edge/methods.h"
#include "common/host/host.h"
#include "controller/service/active.h"
#include "controller/service/fingerprint.h"
#include "controller/service/metadata_driver.h"
#include "controller/service/names.h"

namespace weir::access {
struct SecurityServices;
}  // namespace weir::access

namespace weir::service {

class AdminCalls {
 public:
  // As Quorum::AwaitReadable; asked for only where this controller is active.
  using AwaitReadable = std::function<void(Callback<void(bool)>)>;
  using Commanded = Callback<void(Answer<decide::Command>)>;
  using CorruptPartitions = std::function<std::set<PartitionId>()>;
  using Said = std::vector<decide::ControllerFeatures>;

  // `machine`, `active` and `security` outlive this.
  AdminCalls(
      host::Host host, MetadataDriver* machine, const ActiveController* active,
      AwaitReadable await_readable, access::SecurityServices* security = nullptr,
      CorruptPartitions corrupt_partitions = [] { return std::set<PartitionId>(); })
      : host_(host),
        machine_(machine),
        active_(active),
        await_readable_(std::move(await_readable)),
        security_(security),
        corrupt_partitions_(std::move(corrupt_partitions)) {}

  // `run(request, respond)`, at once.
  template <class Request, class Response, class Run>
  host::UnaryMethod AtOnce(Run run) const {
    return edge::Unary<Request, Response>(
        [this, run](const host::Caller&, Request request, edge::Respond<Response> respond) {
          if (!machine_->is_active()) return respond(active_->Redirect(), {});
          run(std::move(request), std::move(respond));
        });
  }

  // A question: `answer(request, respond)`.
  template <class Request, class Response, class Answering>
  host::UnaryMethod Ask(Answering answer) const {
    return AtOnce<Request, Response>(
        [this, answer](Request request, edge::Respond<Response> respond) {
          // A leader that was cut off has not heard of it yet: what it says might be old.
          await_readable_([this, answer, request = std::move(request),
                           respond = std::move(respond)](bool is_readable) mutable {
            if (!is_readable) return respond(active_->Redirect(), {});
            answer(std::move(request), std::move(respond));
          });
        });
  }

  // One that the image answers: `Answer<Response> answer(image, request)`.
  template <class Answering>
  host::UnaryMethod Read(Answering answer) const {
    return ReadWith(std::function(std::move(answer)));
  }

  // One whose answer depends on who asks: `Answer<Response> answer(image, request, caller)`.
  template <class Request, class Response, class Answering>
  host::UnaryMethod ReadForCaller(Answering answer) const {
    return [this, answer](const host::Caller& caller, Bytes bytes, host::Reply reply) {
      auto read = [answer, caller](const metadata::Image& image, const Request& request) {
        return answer(image, request, caller);
      };
      ReadWith<Request, Response>(read)(caller, std::move(bytes), std::move(reply));
    };
  }

  // `Answer<decide::Command> command(request)`, or `void command(request, commanded)` where others
  // are asked first; then `Response response(outcome)`.
  template <class Commanding, class Telling>
  host::UnaryMethod Change(Commanding command, Telling response) const {
    return ChangeWith(std::function(std::move(command)), std::function(std::move(response)));
  }
  // For what has nothing to say but that it is done.
  template <class Response, class Commanding>
  host::UnaryMethod Change(Commanding command) const {
    return Change(std::move(command), [](const decide::Outcome&) { return Response(); });
  }

  // Adds to the plan what the command does to tip().
  using Planner = std::function<void(const AdminCalls&, const host::Caller&, const decide::Command&,
                                     consent::Plan&)>;
  // A change that can destroy: `Answer<decide::Command> command(request)`, or `(caller, request)`.
  // It is planned in the turn in which it is decided, so nothing comes between consent and change.
  template <class Request, class Response, class Commanding>
  host::UnaryMethod ChangeWithConsent(
      consent::Destroys destroys, Commanding command, Planner planner,
      std::function<Response(const decide::Outcome&)> response = {}) const {
    return [=, this](const host::Caller& caller, Bytes bytes, host::Reply reply) {
      const auto effect = std::make_shared<admin::v1::Effect>();
      std::function commanding = [=](const Request& request, Commanded commanded) {
        if constexpr (std::invocable<Commanding, const Request&>) {
          commanded(command(request));
        } else {
          commanded(command(caller, request));
        }
      };
      std::function responding = [=](const decide::Outcome& outcome) {
        Response out = response ? response(outcome) : Response();
        *out.mutable_effect() = *effect;
        return out;
      };
      std::function checking = [=, this](const Request& request) {
        return ConsentCheck(caller, request.request_id(), consent::Plan::For(request, destroys),
                            planner, effect);
      };
      ChangeWith(commanding, responding, checking)(caller, std::move(bytes), std::move(reply));
    };
  }

  // What only other controllers know: what each of `asked` says that it supports, in their order.
  void Inquire(std::vector<metadata::Voter> asked, Callback<void(Said)> then) const;

  // For a call that has several steps. What it waits for is bound to lifetime().
  void Submit(const decide::Command& command, MetadataDriver::Done done) const {
    SubmitWhole(machine_, host_, command, lifetime_.Bind(std::move(done)));
  }
  host::CallStatus WhyNot(const Refusal& refusal) const;
  const Lifetime& lifetime() const { return lifetime_; }

  bool is_active() const { return machine_->is_active(); }
  const ActiveController& active() const { return *active_; }
  const metadata::Image& image() const { return machine_->committed(); }
  const metadata::Image& tip() const { return machine_->tip(); }
  access::SecurityServices& security() const { return *security_; }
  // Those of which a node has reported a corrupt replica.
  std::set<PartitionId> corrupt_partitions() const { return corrupt_partitions_(); }

 private:
  // The last word on a command before the machine decides it. It may be null.
  using Check = std::function<Answer<void>(const decide::Command&)>;

  Check ConsentCheck(const host::Caller& caller, const std::string& request_id,
                     Answer<consent::Plan> plan, Planner planner,
                     std::shared_ptr<admin::v1::Effect> effect) const;

  template <class Request, class Response>
  host::UnaryMethod ReadWith(
      std::function<Answer<Response>(const metadata::Image&, const Request&)> answer) const {
    return Ask<Request, Response>(
        [this, answer](const Request& request, edge::Respond<Response> respond) {
          edge::RespondWith(respond, answer(image(), request));
        });
  }

  template <class Request, class Response>
  host::UnaryMethod ChangeWith(std::function<Answer<decide::Command>(const Request&)> command,
                               std::function<Response(const decide::Outcome&)> response) const {
    return ChangeWith(std::function([command](const Request& request, Commanded commanded) {
                        commanded(command(request));
                      }),
                      std::move(response));
  }
  template <class Request, class Response>
  host::UnaryMethod ChangeWith(std::function<void(const Request&, Commanded)> command,
                               std::function<Response(const decide::Outcome&)> response,
                               std::function<Check(const Request&)> check_of = {}) const {
    return AtOnce<Request, Response>(
        [=, this](const Request& request, edge::Respond<Response> respond) {
          auto tell = [this, response,
                       respond = std::move(respond)](MetadataDriver::Told told) mutable {
            if (!told.answer) return respond(WhyNot(told.answer.error()), {});
            Response out = response(*told.answer);
            out.set_metadata_index(told.index);
            if constexpr (requires { out.operation(); }) {
              out.set_operation(OperationName(decide::OperationOf(*told.answer)));
            }
            respond(host::CallStatus::Ok(), std::move(out));
          };
          bool only_judges = false;
          if constexpr (requires { request.validate_only(); })
            only_judges = request.validate_only();
          const bool has_id = !request.request_id().empty() && !only_judges;
          const uint32_t fingerprint = FingerprintOf(request);
          command(request, [this, has_id, only_judges, fingerprint,
                            check = check_of ? check_of(request) : Check(),
                            tell = std::move(tell)](auto commanded) mutable {
            if (!commanded) return tell({std::unexpected(commanded.error()), 0});
            if (only_judges) decide::SetValidateOnly(*commanded);
            SetFingerprint(*commanded, fingerprint);
            Decide(*std::move(commanded), has_id, check, std::move(tell));
          });
        });
  }

  void Decide(decide::Command command, bool has_id, Check check, MetadataDriver::Done done) const;
  void SubmitChecked(decide::Command command, const Check& check, MetadataDriver::Done done) const;

  host::Host host_;
  MetadataDriver* const machine_;
  const ActiveController* const active_;
  const AwaitReadable await_readable_;
  access::SecurityServices* const security_;
  const CorruptPartitions corrupt_partitions_;
  Lifetime lifetime_;
};

}  // namespace weir::service
