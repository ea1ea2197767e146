#include "services/messages/change_barrier.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "platform/base/shared_threads.h"
#include "services/messages/fixed_frame.h"

namespace lynxdb::messages {
namespace {

using CatchUp = EmptyMessage<30, Ack>;

constexpr std::chrono::milliseconds kBarrierRetryPause{50};

Result<> ask_to_catch_up(const LivePeer& peer, const std::string& follow_up,
                         base::SteadyTime deadline) {
  TRY(peer.send(encode_with_type(CatchUp()), deadline));
  if (!follow_up.empty()) TRY(peer.send(follow_up, deadline));
  return {};
}

}  // namespace

ChangeBarrier::ChangeBarrier(Messenger& messenger, Options options) : options_(std::move(options)) {
  messenger.handle<CatchUp>([catch_up = options_.catch_up](const CatchUp&) -> Result<Ack> {
    if (!catch_up || catch_up()) return Ack();
    return Error{ErrorCode::kUnavailable, "its metadata is behind"};
  });
}

std::vector<std::string> ChangeBarrier::await_replies(const std::string& follow_up) const {
  if (!options_.peers) return {};
  const std::vector<LivePeer> peers = options_.peers();
  std::vector<Result<>> outcomes(peers.size());
  base::SharedThreads::of_process().run_all(
      peers.size(), [&](std::size_t i) { outcomes[i] = await_peer(peers[i], follow_up); });
  std::vector<std::string> warnings;
  for (std::size_t i = 0; i < peers.size(); ++i) {
    if (outcomes[i]) continue;
    warnings.push_back("node " + peers[i].name + " has not confirmed the change (" +
                       outcomes[i].error().message +
                       "), and may not use it yet; see `lynxdb cluster status`");
    options_.log(base::Severity::kWarning, warnings.back());
  }
  return warnings;
}

// Retries, since the node may be starting, reconnecting, or waiting for an election.
Result<> ChangeBarrier::await_peer(const LivePeer& peer, const std::string& follow_up) const {
  const base::SteadyTime deadline =
      base::steady_now() + (peer.is_silent ? options_.silent_timeout : options_.timeout);
  for (;;) {
    Result<> outcome = ask_to_catch_up(peer, follow_up, deadline);
    if (outcome || !is_live(peer.name)) return {};
    if (base::steady_now() + kBarrierRetryPause >= deadline) return outcome;
    base::sleep_for(kBarrierRetryPause);
  }
}

bool ChangeBarrier::is_live(const std::string& name) const {
  return std::ranges::count(options_.peers(), name, &LivePeer::name) > 0;
}

}  // namespace lynxdb::messages
