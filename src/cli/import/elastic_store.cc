// Each slice is one scroll, which Elasticsearch and OpenSearch serve alike. A record is a bulk
// action and its document, with a tab between them.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "cli/import/log_store.h"
#include "cli/import/store_answers.h"
#include "platform/base/percent_encoding.h"

namespace lynxdb::cli {
namespace {

constexpr std::uint64_t kSliceDocumentsMax = 50'000;
// The pattern `-.*` could also exclude the backing indices of data streams.
constexpr std::string_view kInternalIndices =
    R"({"bool":{"filter":{"prefix":{"_index":"."}},"must_not":{"prefix":{"_index":".ds-"}}}},)"
    R"({"prefix":{"_index":".ds-."}})";

Result<> check_whole(std::string_view body) {
  const std::string_view shards = answers::at(body, {"_shards"});
  const std::string_view skipped = answers::at(body, {"_clusters", "skipped"});
  if (answers::at(body, {"timed_out"}) != "true" && answers::at(shards, {"failed"}) == "0" &&
      answers::at(shards, {"successful"}) == answers::at(shards, {"total"}) &&
      (skipped.empty() || skipped == "0"))
    return {};
  return Error{ErrorCode::kUnavailable,
               fmt::format("partial response: the search timed out or missed shards: {}",
                           shards.substr(0, 500)),
               "check the health of the cluster"};
}

// Shippers write to NAME, and the documents are found in .ds-NAME[-2026.01.15]-000001. As that
// index ages, a lifecycle policy puts shrink-ID-, restored- or partial- before its name.
std::string_view written_name(std::string_view index) {
  if (const std::size_t dash = index.find("-.ds-"); dash != std::string_view::npos)
    index.remove_prefix(dash + 1);
  if (!index.starts_with(".ds-")) return index;
  index.remove_prefix(4);
  index = index.substr(0, index.rfind('-'));
  const std::size_t dash = index.find_last_not_of("0123456789.");
  const bool has_date = index.size() > 11 && dash == index.size() - 11 && index[dash + 5] == '.';
  return has_date ? index.substr(0, dash) : index;
}

bool is_zoned_iso_time(std::string_view time) {
  return time.size() >= 20 && time[4] == '-' && time[10] == 'T' &&
         (time.ends_with('Z') || time.find_first_of("+-", 19) == time.size() - 6);
}

class ElasticStore final : public LogStore {
 public:
  explicit ElasticStore(Options options)
      : options_(std::move(options)),
        field_(answers::quote(options_.time_field)),
        indices_("/" + base::percent_encode(options_.match.empty() ? "*" : options_.match, "*,")) {}

  Result<std::uint64_t> count(Period period) override {
    if (!has_checked_times_) {
      const std::uint64_t timeless =
          TRY(count_matching(R"({"bool":{"must_not":{"exists":{"field":)" + field_ + "}}}}"));
      if (timeless > 0)
        options_.warn(fmt::format("documents without {} are left out ({}); see --time-field",
                                  options_.time_field, timeless));
      has_checked_times_ = true;
    }
    return count_matching(range(period));
  }

  Result<std::int64_t> read(Period period, const Emit& emit) override {
    const std::int64_t width_ms =
        std::min(width_ms_, (period.to_ns - period.from_ns) / kMillisecondNs);
    period.to_ns = period.from_ns + width_ms * kMillisecondNs;
    const std::uint64_t documents = TRY(count(period));
    if (documents > kSliceDocumentsMax && width_ms > 1) {
      width_ms_ = width_ms / 2;
      return period.from_ns;
    }
    std::string id;
    const Result<> done = documents == 0 ? Result<>() : scroll(period, emit, id);
    if (!id.empty())  // It would expire by itself.
      (void)call("DELETE", "/_search/scroll", R"({"scroll_id":)" + id + "}");
    if (!done.has_value()) {
      if (done.error().code != ErrorCode::kOutOfBudget || page_size_ == 1) return done.error();
      page_size_ /= 2;
      return period.from_ns;
    }
    if (documents < kSliceDocumentsMax / 2) width_ms_ = width_ms * 2;
    return period.to_ns;
  }

  client::Request ingest_request(std::string_view records, std::string& body) const override {
    body = records;
    std::ranges::replace(body, '\t', '\n');
    return {.method = "POST",
            .path = "/_bulk?filter_path=errors,items.*.error",
            .headers = {{"Content-Type", "application/x-ndjson"},
                        {"X-Time-Field", "lynxdb_timestamp," + options_.time_field}},
            .body = body};
  }

 private:
  Result<std::string> call(const char* method, std::string path, std::string_view body) const {
    return answers::body_of(options_.fetch({.method = method,
                                            .path = std::move(path),
                                            .headers = {{"Content-Type", "application/json"}},
                                            .body = body}));
  }

  std::string range(Period period) const {
    return fmt::format(R"({{"range":{{{}:{{"gte":"{}","lt":"{}","format":"epoch_millis"}}}}}})",
                       field_, period.from_ns / kMillisecondNs, period.to_ns / kMillisecondNs);
  }

  std::string query(const std::string& filter) const {
    return fmt::format(R"("query":{{"bool":{{"filter":{},"must_not":[{}]}}}})", filter,
                       options_.match.empty() ? kInternalIndices : "");
  }

  Result<std::uint64_t> count_matching(const std::string& filter) const {
    const std::string body =
        TRY(call("POST", indices_ + "/_count?allow_no_indices=false", "{" + query(filter) + "}"));
    TRY(check_whole(body));
    return static_cast<std::uint64_t>(TRY(answers::natural(answers::at(body, {"count"}))));
  }

  Result<> scroll(Period period, const Emit& emit, std::string& id) const {
    std::string body =
        TRY(call("POST", indices_ + "/_search?scroll=5m",
                 fmt::format(R"({{{},"size":{},"sort":["_doc"],"docvalue_fields":[{{"field":{},)"
                             R"("format":"strict_date_optional_time_nanos"}}]}})",
                             query(range(period)), page_size_, field_)));
    std::int64_t left = TRY(answers::natural(answers::at(body, {"hits", "total", "value"})));
    while (true) {
      id = answers::at(body, {"_scroll_id"});
      TRY(check_whole(body));
      const auto hits = answers::elements(answers::at(body, {"hits", "hits"}));
      std::string records;
      for (const std::string_view hit : hits) TRY(append_record(hit, records));
      TRY(emit(records));
      left -= std::ssize(hits);
      if (left == 0) return {};
      if (left < 0 || hits.empty())
        return Error{ErrorCode::kUnavailable, "partial response: a scroll differs from its total"};
      Result<std::string> next =
          call("POST", "/_search/scroll", R"({"scroll":"5m","scroll_id":)" + id + "}");
      if (!next.has_value() && next.error().code == ErrorCode::kInvalidArgument)
        next.error().code = ErrorCode::kUnavailable;  // The scroll has expired.
      body = TRY(std::move(next));
    }
  }

  Result<> append_record(std::string_view hit, std::string& out) const {
    const std::string index = answers::text(answers::at(hit, {"_index"}));
    const std::string_view document = answers::at(hit, {"_source"});
    if (!document.starts_with('{'))
      return Error{ErrorCode::kParse,
                   "the index " + index + " does not keep its documents' _source",
                   "leave it out with --match"};
    out += R"({"index":{"_index":)" + answers::quote(written_name(index)) + "}}\t{";
    // Only the index's mapping knows what a time in any other form means.
    if (!is_zoned_iso_time(answers::text(answers::at(document, {options_.time_field})))) {
      const auto times = answers::elements(answers::at(hit, {"fields", options_.time_field}));
      if (times.empty()) return answers::unexpected("a document has no time");
      out += R"("lynxdb_timestamp":)";
      answers::append_inline(times.front(), out);
      if (document.find('"') != std::string_view::npos) out += ',';
    }
    answers::append_inline(document.substr(1), out);
    out += '\n';
    return {};
  }

  const Options options_;
  const std::string field_;    // As JSON.
  const std::string indices_;  // As a path.
  std::int64_t width_ms_ = kHourInNs / kMillisecondNs;
  int page_size_ = 2000;
  bool has_checked_times_ = false;
};

}  // namespace

std::unique_ptr<LogStore> elastic_store(LogStore::Options options) {
  return std::make_unique<ElasticStore>(std::move(options));
}

}  // namespace lynxdb::cli
