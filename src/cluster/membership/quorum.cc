#include "cluster/membership/quorum.h"

#include <fmt/format.h>

#include <vector>

namespace lynxdb::cluster {
namespace {

std::vector<std::string> voters_in(std::span<const VoterStatus> voters, VoterState state) {
  std::vector<std::string> names;
  for (const VoterStatus& voter : voters)
    if (voter.state == state) names.push_back(voter.name);
  return names;
}

}  // namespace

VoterState voter_state(const std::optional<Introduction>& answer, const std::string& cluster_id) {
  if (!answer) return VoterState::kSilent;
  const bool is_stranger = !answer->cluster_id.empty() && answer->cluster_id != cluster_id;
  if (answer->is_joining || is_stranger) return VoterState::kEmptied;
  if (!answer->in_group) return VoterState::kSilent;  // Still starting.
  return answer->doubts_log ? VoterState::kInDoubt : VoterState::kReady;
}

std::optional<Error> quorum_problem(std::span<const VoterStatus> voters) {
  const std::size_t needed = voters.size() / 2 + 1;
  const auto silent = voters_in(voters, VoterState::kSilent);
  const auto emptied = voters_in(voters, VoterState::kEmptied);
  const auto in_doubt = voters_in(voters, VoterState::kInDoubt);
  const std::size_t ready = voters_in(voters, VoterState::kReady).size();
  if (voters.size() == 1 && !in_doubt.empty())
    return Error{
        ErrorCode::kUnavailable,
        "the metadata of " + in_doubt.front() + " is behind the manifest in the object store",
        "start the other nodes; if their data is lost, stop that node and run `lynxdb "
        "cluster recover --config FILE` on it"}
        .caused_by(ErrorCause::kNoQuorum);
  const bool all_take_part = silent.empty() && emptied.empty();
  if (ready >= needed || all_take_part || (emptied.empty() && in_doubt.empty()))
    return std::nullopt;
  std::string message = fmt::format("{} of {} metadata voters can vote, and {} are needed", ready,
                                    voters.size(), needed);
  if (!emptied.empty())
    message +=
        fmt::format("; running without the cluster's metadata: {}", fmt::join(emptied, ", "));
  if (!in_doubt.empty())
    message += fmt::format("; may lack committed metadata, and waiting for all other voters: {}",
                           fmt::join(in_doubt, ", "));
  if (!silent.empty()) message += fmt::format("; no answer from {}", fmt::join(silent, ", "));
  std::string advice = "stop this node and run `lynxdb cluster recover --config FILE` on it";
  const bool can_return = emptied.empty() || ready + silent.size() >= needed;
  if (can_return)
    advice =
        fmt::format("start {}; if the data there is lost, {}", fmt::join(silent, ", "), advice);
  return Error{ErrorCode::kUnavailable, std::move(message), std::move(advice)}.caused_by(
      ErrorCause::kNoQuorum);
}

}  // namespace lynxdb::cluster
