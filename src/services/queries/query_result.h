// The rows of a query as answers print them.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/event_batch.h"
#include "platform/base/result.h"
#include "query/engine/engine.h"
#include "query/output/byte_sink.h"
#include "services/queries/query_context.h"

namespace lynxdb::queries {

enum class ResultFormat : std::uint8_t { kJson, kNdjson, kCsv, kTsv, kRaw };

// Collects output in memory, up to a limit.
class StringSink final : public output::ByteSink {
 public:
  explicit StringSink(std::size_t bytes_max) : bytes_max_(bytes_max) {}
  // kOutOfBudget beyond the limit.
  Result<> write(std::string_view bytes) override;
  Result<> commit() override { return {}; }
  std::string& text() { return text_; }

 private:
  const std::size_t bytes_max_;
  std::string text_;
};

// No answer is larger than this; longer ones are cut at a row and say so.
inline constexpr std::size_t kAnswerBytesMax = 64U << 20U;

// The rows of one page.
struct RowPage {
  std::vector<event::EventBatch> batches;  // Events may be packed: see for_each_unpacked().
  std::uint64_t rows = 0;
  std::optional<std::uint64_t> total;  // Known when the query ran to its end.
  bool has_more = false;
  std::vector<std::string> columns;  // Of a table: of all its rows, not only of the page's.
  std::vector<std::string> hints;    // What the page itself has to say.
};

// The query without the events behind the page and one more: so the source need not read them, and
// a sort need not keep them.
std::shared_ptr<const spl2::Query> limited(const QueryContext& context,
                                           const std::shared_ptr<const spl2::Query>& query,
                                           std::uint64_t offset, std::uint64_t limit);

// Pulls rows [offset, offset + limit). Events are not read beyond what the page needs; results of
// other types are counted to their end, which costs nothing more. `grew` is called whenever the
// page has got another batch. `memory` is charged for the rows and for their printed forms.
// `is_table`: events will be printed with their empty cells, which then count.
Result<RowPage> read_page(query::RunningQuery& running, std::uint64_t offset, std::uint64_t limit,
                          std::size_t value_bytes_max = 0, AnswerMemory* memory = nullptr,
                          const std::function<void(RowPage&)>& grew = nullptr,
                          bool is_table = false);

// Gives the rows with their packed fields as columns, a piece at a time. Errors: those of `visit`.
Result<> for_each_unpacked(std::span<const event::EventBatch> batches,
                           const std::function<Result<>(const event::EventBatch&)>& visit);

// The rows of `page` for later requests.
KeptResult keep_page(RowPage page, query::ResultType type, std::string interval);

// An object a line. Errors: kOutOfBudget.
Result<std::string> rows_json(std::span<const event::EventBatch> batches);

// {"type": "events", "events": [...], "total": 2, "has_more": false}, or the table of an aggregate.
// `interval`: of a timechart, or empty.
Result<std::string> page_json(const RowPage& page, query::ResultType type,
                              std::string_view interval);

// The rows alone, as the command line prints them.
Result<std::string> page_text(const RowPage& page, const query::RunningQuery& running,
                              ResultFormat format, const QueryLimits& limits);

// The interval of the timechart that gives the rows their shape; empty when there is none.
// `running` has ended.
std::string timechart_interval(const spl2::Query& query, const query::RunningQuery& running,
                               const TimeBounds& bounds, std::int64_t now_ns);

}  // namespace lynxdb::queries
