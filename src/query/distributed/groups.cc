#include "query/distributed/groups.h"

#include <utility>

#include <mutex>
#include "query/distributed/rows.h"

namespace lynxdb::distributed {

namespace {

class GroupsSource final : public query::Source, public query::RemoteGroups {
 public:
  GroupsSource(std::unique_ptr<ScanTask> task, query::SourcePtr own, std::vector<Share> shares)
      : task_(std::move(task)), own_(std::move(own)) {
    for (Share& share : shares) begin(std::move(share));
  }

  Result<std::optional<event::EventBatch>> next() override { return own_->next(); }
  // Not while groups are collected. The work elsewhere ends soon.
  void stop() override {
    own_->stop();
    std::call_once(stopped_, [this] { answers_.clear(); });
  }
  Progress progress() const override { return own_->progress(); }
  query::RemoteGroups* remote_groups() override { return this; }
  void count_steps_with(CountSteps add) override { task_->count_steps = std::move(add); }

  Result<query::AggregationParts> collect(std::shared_ptr<const query::AggregationSpec> spec,
                                          const Aggregate& aggregate) override {
    query::AggregationParts parts;
    if (query::RemoteGroups* cached = own_->remote_groups())
      parts = TRY(cached->collect(spec, aggregate));
    for (std::size_t i = 0; i < answers_.size(); ++i) {  // Replacements join them.
      const auto answer = std::move(answers_[i]);
      auto part = take(*answer, spec);
      if (part) {
        parts.push_back(*std::move(part));
        continue;
      }
      if (!is_lost(task_->execution, part.error())) return part.error();
      const Share lost = shares_[i];
      Replacement again = TRY(hold_again(*task_, lost, part.error()));
      for (Share& share : again.others) begin(std::move(share));
      if (again.own.empty() && lost.segments.empty()) continue;
      const auto rows =
          TRY(open_here(*task_, lost.segments, std::move(again.own), scan::KeepOrder::kNo));
      for (auto& made : TRY(aggregate(*rows))) parts.push_back(std::move(made));
    }
    return parts;
  }

 private:
  void begin(Share share) {
    answers_.push_back(std::make_unique<ShareAnswer>(*task_, share));
    shares_.push_back(std::move(share));
  }

  Result<std::unique_ptr<query::PartialAggregation>> take(
      ShareAnswer& answer, const std::shared_ptr<const query::AggregationSpec>& spec) {
    auto part = std::make_unique<query::PartialAggregation>(spec, task_->execution);
    while (const std::optional<std::string> bytes = TRY(answer.next())) {
      const Frame frame = TRY(decode_frame(*bytes));
      if (frame.kind != FrameKind::kGroups)
        return Error{ErrorCode::kCorruption,
                     "another node answered with something other than groups"};
      TRY(part->merge_encoded(frame.payload));
    }
    return part;
  }

  const std::unique_ptr<ScanTask> task_;
  const query::SourcePtr own_;
  std::vector<Share> shares_;
  std::vector<std::unique_ptr<ShareAnswer>> answers_;  // Of each share.
  std::once_flag stopped_;
};

}  // namespace

query::SourcePtr with_share_groups(std::unique_ptr<ScanTask> task, query::SourcePtr own,
                                   std::vector<Share> shares) {
  return std::make_shared<GroupsSource>(std::move(task), std::move(own), std::move(shares));
}

}  // namespace lynxdb::distributed
