#include "query/engine/filtered_scan.h"

#include <atomic>
#include <memory>
#include <utility>

#include "data/event/attached_fields.h"
#include "query/engine/plan/scan_filters.h"
#include "query/engine/run/command_compiler.h"
#include "query/engine/run/shard_text.h"
#include "query/groups/remote_groups.h"
#include "query/spl2/printer.h"

namespace lynxdb::query {
namespace {

// Passes on nothing else that the source knows of its events, such as the names of their fields.
class FilteredSource final : public Source {
 public:
  FilteredSource(SourcePtr source, TransformPtr filter, std::vector<std::string> assumed)
      : source_(std::move(source)), filter_(std::move(filter)), assumed_(std::move(assumed)) {}

  Result<std::optional<event::EventBatch>> next() override {
    std::optional<event::EventBatch> batch = TRY(source_->next());
    if (!batch) return batch;
    const std::uint64_t sequence = batch->sequence();
    const std::uint64_t next_sequence = batch->next_sequence();
    batch = TRY(filter_->apply(std::move(*batch)));
    batch->set_sequence(sequence, next_sequence);
    events_ += batch->rows();
    return batch;
  }
  void stop() override { source_->stop(); }
  Progress progress() const override {
    return {.events = events_, .has_ended = source_->progress().has_ended};
  }
  std::vector<std::string> known_fields() const override { return assumed_; }
  RemoteGroups* remote_groups() override { return source_->remote_groups(); }

 private:
  const SourcePtr source_;
  const TransformPtr filter_;
  const std::vector<std::string> assumed_;
  std::atomic<std::uint64_t> events_{0};
};

Result<> put_first(const spl2::Command& filter, base::FeatureLevel level, std::string& text) {
  spl2::Pipeline pipeline;
  if (!text.empty()) pipeline = *TRY(read_shard_text(text, level)).main;
  pipeline.commands.insert(pipeline.commands.begin(), filter);
  text = spl2::to_text(pipeline);
  return {};
}

}  // namespace

Result<SourcePtr> open_filtered(const std::string& filter, const std::string& field,
                                ScanRequest request,
                                const std::function<Result<SourcePtr>(const ScanRequest&)>& open) {
  const spl2::Query parsed = TRY(read_shard_text(filter, request.level));
  const spl2::Command& command = parsed.main->commands.front();
  request.add_field(field);
  std::erase_if(request.matched, [&](const MatchedField& each) { return each.field == field; });
  // Its events alone tell which fields there are, and the filter here sees them once more.
  std::erase_if(request.only_filtered_by, [](const auto& name) {
    return name != event::kRaw && name != event::kAttachedValues;
  });
  std::erase(request.only_filtered_by, field);
  request.rows_wanted = 0;   // Rows that do not pass must not count.
  request.extremes.clear();  // The statistics of segments include those rows.
  const std::vector<ScanFilter> filters = scan_filters({{.command = command}}, 0);
  request.filters.insert(request.filters.begin(), filters.begin(), filters.end());
  TRY(put_first(command, request.level, request.filter_text));
  if (!request.shard_text.empty()) TRY(put_first(command, request.level, request.shard_text));
  TransformPtr keep = TRY(compile_transform(command, CompileContext()));
  SourcePtr source = TRY(open(request));
  // The query does not see the rows behind summaries and cached groups, so it cannot miss a field.
  std::vector<std::string> assumed;
  if (const RemoteGroups* groups = source->remote_groups(); groups && groups->is_on_this_node())
    assumed = request.fields;
  return SourcePtr(
      std::make_shared<FilteredSource>(std::move(source), std::move(keep), std::move(assumed)));
}

}  // namespace lynxdb::query
