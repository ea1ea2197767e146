#include "services/queries/query_result.h"

#include <algorithm>
#include <ranges>

#include "data/event/json_writer.h"
#include "data/event/packed_fields.h"
#include "platform/base/units.h"
#include "query/engine/explain.h"
#include "query/engine/stages/timechart_span.h"
#include "query/execution/spill.h"
#include "query/output/output_buffer.h"
#include "query/output/row_buffer.h"
#include "query/output/writer.h"
#include "query/spl2/traits.h"
#include "services/queries/cut_values.h"

namespace lynxdb::queries {
namespace {

using event::EventBatch;
using query::ResultType;

constexpr std::size_t kSeparatorSlack = 64U << 20U;  // A last row, on top of the limit.

// Packs the sparse fields of events if they take a large part of the batch, with their empty cells.
EventBatch without_empty_cells(EventBatch batch) {
  if (batch.ordered()) return batch;
  const auto is_sparse = [&](const event::Column& column) {
    return event::is_sparse(batch.rows() - column.null_count(), batch.rows());
  };
  std::size_t sparse_bytes = 0;
  for (const event::Field& field : batch.fields())
    if (is_sparse(*field.column)) sparse_bytes += field.column->memory_bytes();
  if (sparse_bytes == 0 || sparse_bytes < batch.memory_bytes() / 3) return batch;
  return event::pack_fields(batch, [&](auto name) { return is_sparse(**batch.find(name)); });
}

// Appends the part of `batch` that belongs to the page, if any; `seen` rows came before.
bool add_to_page(const EventBatch& batch, std::uint64_t seen, std::uint64_t offset,
                 std::uint64_t limit, RowPage& page) {
  const std::uint64_t end = seen + batch.rows();
  const std::uint64_t from = std::max(seen, offset);
  const std::uint64_t to = std::min(end, limit > UINT64_MAX - offset ? UINT64_MAX : offset + limit);
  if (from >= to) return false;
  const auto size = static_cast<std::size_t>(to - from);
  page.batches.push_back(
      size == batch.rows() ? batch : batch.slice(static_cast<std::size_t>(from - seen), size));
  page.rows += size;
  return true;
}

Result<std::string> event_rows(const RowPage& page) {
  std::string rows = TRY(rows_json(page.batches));
  if (!rows.empty()) rows.pop_back();
  // Text in JSON has no line ends of its own: each is between two rows.
  std::ranges::replace(rows, '\n', ',');
  return rows;
}

void write_table(const RowPage& page, const std::vector<std::string>& names, std::string& text,
                 event::JsonWriter& out) {
  out.name("columns").strings(names).name("rows").begin_array();
  std::vector<const event::Column*> columns(names.size());
  for (const EventBatch& batch : page.batches) {
    for (std::size_t i = 0; i < names.size(); ++i) columns[i] = batch.column(names[i]);
    for (std::size_t row = 0; row < batch.rows(); ++row) {
      out.begin_array();
      for (const event::Column* column : columns)
        out.value(column == nullptr ? event::ValueView() : column->view(row));
      out.end_array();
      if (text.size() > kAnswerBytesMax + kSeparatorSlack) break;
    }
  }
  out.end_array();
}

std::vector<std::string> columns_of(const query::RunningQuery& running,
                                    const output::SeenColumns& seen) {
  auto fixed = running.columns();
  std::vector<std::string> names = seen.names();
  if (!fixed) return names;
  if (std::ranges::count(names, kCutField) > std::ranges::count(*fixed, kCutField))
    fixed->emplace_back(kCutField);
  return *std::move(fixed);
}

output::OutputFormat output_format(ResultFormat format) {
  switch (format) {
    case ResultFormat::kCsv:
      return output::OutputFormat::kCsv;
    case ResultFormat::kTsv:
      return output::OutputFormat::kTsv;
    case ResultFormat::kRaw:
      return output::OutputFormat::kRaw;
    case ResultFormat::kJson:
    case ResultFormat::kNdjson:
      break;
  }
  return output::OutputFormat::kNdjson;
}

}  // namespace

Result<> StringSink::write(std::string_view bytes) {
  if (text_.size() + bytes.size() > bytes_max_)
    return Error{ErrorCode::kOutOfBudget,
                 "the result is larger than " + base::size_text(bytes_max_),
                 "use POST /api/v1/query/stream, or a smaller limit"};
  text_ += bytes;
  return {};
}

Result<> for_each_unpacked(std::span<const EventBatch> batches,
                           const std::function<Result<>(const EventBatch&)>& visit) {
  for (const EventBatch& batch : batches)
    for (event::FieldUnpacker rows(batch, SIZE_MAX); !rows.empty();) TRY(visit(rows.take()));
  return {};
}

Result<std::string> rows_json(std::span<const EventBatch> batches) {
  StringSink sink(kAnswerBytesMax + kSeparatorSlack);
  output::OutputBuffer buffer(sink);
  const std::unique_ptr<output::Writer> writer = output::make_ndjson_writer(buffer);
  TRY(for_each_unpacked(batches, [&](const EventBatch& rows) { return writer->write(rows); }));
  TRY(writer->finish());
  TRY(buffer.flush());
  return std::move(sink.text());
}

KeptResult keep_page(RowPage page, ResultType type, std::string interval) {
  std::size_t bytes = 0;
  for (const EventBatch& batch : page.batches) bytes += batch.memory_bytes();
  const auto json = [all = std::make_shared<const RowPage>(std::move(page)), type,
                     interval = std::move(interval)](std::uint64_t offset, std::uint64_t limit) {
    RowPage part{.batches = {}, .total = all->total, .columns = all->columns, .hints = {}};
    std::uint64_t seen = 0;
    for (const EventBatch& batch : all->batches)
      add_to_page(batch, std::exchange(seen, seen + batch.rows()), offset, limit, part);
    part.has_more = all->has_more || (seen > offset && seen - offset > limit);
    return page_json(part, type, interval);
  };
  return {json, bytes};
}

std::shared_ptr<const spl2::Query> limited(const QueryContext& context,
                                           const std::shared_ptr<const spl2::Query>& query,
                                           std::uint64_t offset, std::uint64_t limit) {
  query::QueryOptions options;
  options.now_ns = context.now_ns();
  const bool is_events =
      query::describe(*query, options).back().result_type == query::ResultType::kEvents;
  if (!is_events || spl2::first_write(*query) != nullptr || offset >= UINT64_MAX - limit)
    return query;
  auto pipeline = std::make_shared<spl2::Pipeline>(*query->main);
  pipeline->commands.push_back({.node = spl2::HeadCommand{offset + limit + 1}, .name = "head"});
  auto copy = std::make_shared<spl2::Query>(*query);
  copy->main = std::move(pipeline);
  return copy;
}

Result<RowPage> read_page(query::RunningQuery& running, std::uint64_t offset, std::uint64_t limit,
                          std::size_t value_bytes_max, AnswerMemory* memory,
                          const std::function<void(RowPage&)>& grew, bool is_table) {
  RowPage page;
  std::uint64_t seen = 0;
  std::size_t bytes = 0;
  const bool counts_all = running.result_type() != ResultType::kEvents;
  output::SeenColumns columns;
  while (true) {
    std::optional<EventBatch> batch = TRY(running.next());
    if (!batch) break;
    if (page.rows < limit) batch = cut_values(*std::move(batch), value_bytes_max);
    if (add_to_page(*batch, seen, offset, limit, page)) {
      EventBatch& added = page.batches.back();
      if (!counts_all && !is_table) added = without_empty_cells(std::move(added));
      const std::size_t added_bytes = added.memory_bytes();
      bytes += added_bytes;
      if (memory != nullptr) TRY(memory->add(added_bytes + (2 * added.text_bytes())));
      if (grew) grew(page);
    }
    seen += batch->rows();
    if (counts_all) columns.add(*batch);
    if (bytes > kAnswerBytesMax) {
      page.has_more = true;
      page.hints.push_back("the result was truncated after " + std::to_string(page.rows) +
                           " rows, at the size limit; POST /api/v1/query/stream has no such limit");
      page.columns = columns_of(running, columns);
      return page;
    }
    if (!counts_all && seen > offset && seen - offset > limit) {
      page.has_more = true;
      return page;
    }
  }
  if (counts_all) page.columns = columns_of(running, columns);
  page.total = seen;
  page.has_more = seen > offset && seen - offset > limit;
  return page;
}

Result<std::string> page_json(const RowPage& page, ResultType type, std::string_view interval) {
  std::string text;
  event::JsonWriter out(text);
  out.begin_object();
  const bool is_events = type == ResultType::kEvents;
  if (is_events) {
    out.member("type", "events").name("events").raw("[" + TRY(event_rows(page)) + "]");
  } else {
    const bool is_timechart = type == ResultType::kTimechart;
    out.member("type", is_timechart ? "timechart" : "aggregate");
    if (is_timechart) out.member("interval", interval);
    write_table(page, page.columns, text, out);
  }
  out.name(is_events ? "total" : "total_rows");
  page.total ? out.number(*page.total) : out.null();
  out.member("has_more", page.has_more).end_object();
  return text;
}

Result<std::string> page_text(const RowPage& page, const query::RunningQuery& running,
                              ResultFormat format, const QueryLimits& limits) {
  query::SpillSpace spill(limits.spill_directory, limits.spill_bytes_max);
  StringSink sink(kAnswerBytesMax + kSeparatorSlack);
  output::OutputBuffer buffer(sink);
  output::WriterOptions options;
  options.format = output_format(format);
  options.aggregate_result = running.result_type() != ResultType::kEvents;
  options.columns = running.columns();
  if (options.aggregate_result) {
    options.columns = page.columns;
  } else if (options.columns) {
    output::SeenColumns seen;
    TRY(for_each_unpacked(page.batches, [&](const EventBatch& rows) {
      seen.add(rows);
      return Result<>();
    }));
    options.columns = columns_of(running, seen);
  }
  const std::unique_ptr<output::Writer> writer = output::make_writer(options, buffer, spill);
  TRY(for_each_unpacked(page.batches, [&](const EventBatch& rows) { return writer->write(rows); }));
  TRY(writer->finish());
  TRY(buffer.flush());
  return std::move(sink.text());
}

std::string timechart_interval(const spl2::Query& query, const query::RunningQuery& running,
                               const TimeBounds& bounds, std::int64_t now_ns) {
  for (const auto& command : std::views::reverse(query.main->commands))
    if (const auto* timechart = std::get_if<spl2::TimechartCommand>(&command.node)) {
      const auto span =
          query::timechart_span(*timechart, bounds.from_ns, bounds.to_ns.value_or(now_ns));
      const std::string fitted = timechart->span ? "" : running.fitted_span();
      return span && fitted.empty() ? span->text : fitted;
    }
  return running.result_type() == ResultType::kTimechart ? running.fitted_span() : "";
}

}  // namespace lynxdb::queries
