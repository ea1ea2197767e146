#include "server/query/explain_reads.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <memory>
#include <string>
#include <utility>

#include "consensus/metadata/state.h"
#include "data/event/label_fields.h"
#include "query/engine/plan/row_condition.h"
#include "query/scan/key_pruning.h"
#include "query/scan/read_estimate.h"
#include "services/auth/caller.h"
#include "services/queries/materialized.h"
#include "services/queries/restricted_view.h"

namespace lynxdb::server {
namespace {

constexpr std::chrono::seconds kEstimateTime{3};

// LogQL's labels have an internal prefix.
std::string shown_term(std::string text) {
  for (std::size_t at = text.find(event::kSpelledAs); at != std::string::npos;
       at = text.find(event::kSpelledAs, at))
    text.erase(at, event::kSpelledAs.size());
  return text;
}

std::vector<std::string> filter_terms(const query::ScanRequest& request, bool are_indexed) {
  std::vector<std::string> terms;
  for (const query::ScanFilter& filter : request.filters) {
    const bool is_time = filter.condition != nullptr && filter.condition->times;
    if (!is_time && scan::key_index_serves(filter) == are_indexed)
      terms.push_back(shown_term(filter.text));
  }
  return terms;
}

bool searches_text_for_id(const query::ScanFilter& filter) {
  return filter.condition != nullptr && filter.condition->is_word &&
         filter.text.find_first_of("0123456789") != std::string::npos;
}

// `estimate` is null if there is none.
std::vector<std::string> reading_advice(const query::ScanRequest& request,
                                        const scan::ReadEstimate* estimate) {
  std::vector<std::string> advice;
  if (estimate != nullptr && estimate->older_segments > 0)
    advice.emplace_back(
        "older segments have no index or summary, so a range that leaves them out is faster");
  if (estimate != nullptr && estimate->method < scan::ReadMethod::kColumns) return advice;
  if (request.filters.empty() && request.passing_wanted > 0) return advice;
  const bool is_unindexed = filter_terms(request, true).empty();
  const bool has_common_keys = estimate != nullptr && estimate->has_common_keys;
  if (estimate != nullptr && estimate->summary_minutes > 0) {
    advice.push_back(fmt::format("use span={}m or a multiple of it, which summaries can answer",
                                 estimate->summary_minutes));
  } else if (is_unindexed) {
    if (const auto others = filter_terms(request, false); !others.empty())
      advice.push_back(fmt::format("the index cannot look up {}", fmt::join(others, ", ")));
    advice.emplace_back(
        "start the search with a whole id, a rare word or a label such as pod=NAME");
  } else if (has_common_keys) {
    advice.emplace_back("the index rules out little for these terms: add a rarer word or a label");
  }
  if ((is_unindexed || has_common_keys) &&
      std::ranges::any_of(request.filters, searches_text_for_id))
    advice.emplace_back("search for a short id or number as field=value, if a field holds it");
  advice.emplace_back("shorten the time range, or search fewer indexes");
  return advice;
}

class ReadsWriter {
 public:
  ReadsWriter(event::JsonWriter& out, queries::QueryService& service,
              const queries::QueryContext& context, const auth::Caller* caller)
      : out_(out), service_(service), context_(context), caller_(caller) {}

  // The parser bounds the nesting.
  void write_all(const std::vector<query::PipelineDescription>& pipelines) {
    for (const query::PipelineDescription& pipeline : pipelines) {
      if (!pipeline.indexes.empty()) write_scan(pipeline);
      write_all(pipeline.subs);
    }
  }

  bool has_full_scan() const { return has_full_scan_; }

 private:
  void write_scan(const query::PipelineDescription& pipeline) {
    const query::ScanRequest& request = pipeline.scan;
    const Result<scan::ReadEstimate> estimate = estimate_scan(pipeline);
    out_.begin_object().member("pipeline", pipeline.label).member("from", pipeline.sources);
    if (estimate)
      write_estimate(*estimate);
    else
      out_.member("unavailable", estimate.error().message);
    const bool stops_early = request.rows_wanted > 0 || request.passing_wanted > 0;
    has_full_scan_ |= estimate && estimate->method == scan::ReadMethod::kFull && !stops_early;
    out_.member("stops_early", stops_early);
    out_.name("indexed_terms").strings(filter_terms(request, true));
    std::vector<std::string> advice;
    if (estimate || is_withheld())
      advice = reading_advice(request, estimate ? &*estimate : nullptr);
    if (pipeline.rereads)
      advice.emplace_back("a command reads further events, which are not counted here");
    out_.name("advice").strings(advice).end_object();
  }

  void write_estimate(const scan::ReadEstimate& estimate) {
    constexpr std::array<std::string_view, 5> kMethods = {"none", "summary", "index", "columns",
                                                          "full"};
    out_.member("method", kMethods[static_cast<std::size_t>(estimate.method)]);
    out_.member("segments", estimate.segments).member("events", estimate.events);
    out_.member("stored_bytes", estimate.stored_bytes);
    out_.member("estimated_bytes", estimate.read_bytes);
    out_.member("older_segments", estimate.older_segments);
    out_.member("sampled_segments", estimate.sampled_segments);
  }

  bool is_withheld() const { return caller_ != nullptr && caller_->is_filtered(); }
  bool must_stop() const {
    return context_.cancelled() || std::chrono::steady_clock::now() >= deadline_;
  }

  // Not the context's view, which would wait for a lost node as long as a query does.
  Result<const queries::QueryView*> view() {
    if (view_ == nullptr) {
      view_ = TRY(service_.open_view({.partial_results = true, .deadline = deadline_}));
      if (caller_ != nullptr) view_ = queries::restricted_view(view_, *caller_);
    }
    return view_.get();
  }

  Result<std::vector<metadata::SegmentPtr>> segments_of(
      const query::PipelineDescription& pipeline) {
    const queries::QueryView& events = *TRY(view());
    if (TRY(queries::find_materialized(events, pipeline.indexes)))
      return Error{ErrorCode::kInvalidArgument, "there are no estimates for materialised views"};
    for (const spl2::SourceName& index : pipeline.indexes)
      if (caller_ != nullptr && !index.glob) TRY(caller_->check_read(index.name));
    std::vector<metadata::SegmentPtr> segments;
    for (const query::SegmentSize& size : events.segments(pipeline.indexes, pipeline.scan))
      if (const metadata::SegmentId id(size.id); events.state()->segments.contains(id))
        segments.push_back(events.state()->segments.at(id));
    return segments;
  }

  Result<scan::ReadEstimate> estimate_scan(const query::PipelineDescription& pipeline) {
    if (is_withheld())
      return Error{ErrorCode::kForbidden, "estimates would include data that your access hides"};
    scan::SegmentOpener* const opener = service_.reader().segment_opener();
    if (opener == nullptr) return scan::ReadEstimate();
    if (!must_stop()) {
      auto segments = TRY(segments_of(pipeline));
      auto estimate = scan::estimate_reads(*opener, std::move(segments), pipeline.scan,
                                           context_.now_ns(), [this] { return must_stop(); });
      if (estimate || !must_stop()) return estimate;
    }
    return Error{ErrorCode::kTimeout, "the estimate took too long; try again"};
  }

  event::JsonWriter& out_;
  queries::QueryService& service_;
  const queries::QueryContext& context_;
  const auth::Caller* const caller_;
  const std::chrono::steady_clock::time_point deadline_ =
      std::chrono::steady_clock::now() + kEstimateTime;
  std::shared_ptr<queries::QueryView> view_;
  bool has_full_scan_ = false;
};

}  // namespace

bool write_reads(event::JsonWriter& out, queries::QueryService& service,
                 const queries::QueryContext& context, const auth::Caller* caller,
                 const std::vector<query::PipelineDescription>& plan) {
  out.name("reads").begin_array();
  ReadsWriter writer(out, service, context, caller);
  writer.write_all(plan);
  out.end_array();
  return writer.has_full_scan();
}

}  // namespace lynxdb::server
