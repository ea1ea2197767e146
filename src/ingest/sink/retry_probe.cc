#include "ingest/sink/retry_probe.h"

#include <atomic>
#include <span>
#include <utility>

namespace lynxdb::ingest {
namespace {

Result<> merge_probe_answers(std::span<const storage::AppendRequest> probes,
                             std::span<const Result<storage::Appended>> answers,
                             EarlierAttempt& earlier) {
  for (std::size_t i = 0; i < probes.size(); ++i) {
    const Result<storage::Appended>& answer = answers[i];
    if (!answer)
      return Error{ErrorCode::kUnavailable, answer.error().message, "retry with the same batch id"};
    earlier.has_batch = earlier.has_batch || answer->duplicate;
    for (const std::uint32_t row : answer->duplicate_rows)
      if (row < probes[i].event_ids.size())
        earlier.partition_of_event.emplace(probes[i].event_ids[row], probes[i].partition.value());
  }
  return {};
}

}  // namespace

void send_probes(const AppendParts& append, std::vector<storage::AppendRequest> probes,
                 std::shared_ptr<EarlierAttempt> earlier,
                 std::function<void(const Result<>&)> done) {
  struct Round {
    std::vector<storage::AppendRequest> probes;
    std::vector<Result<storage::Appended>> answers;
    std::atomic<std::size_t> left;
  };
  const auto round = std::make_shared<Round>();
  round->probes = probes;
  round->answers.assign(probes.size(), storage::Appended{});
  round->left = probes.size();
  append(std::move(probes), [round, earlier = std::move(earlier), done = std::move(done)](
                                std::size_t probe, Result<storage::Appended> answer) {
    round->answers[probe] = std::move(answer);
    if (--round->left == 0) done(merge_probe_answers(round->probes, round->answers, *earlier));
  });
}

}  // namespace lynxdb::ingest
