#include "cli/query/remote_query.h"

#include <algorithm>
#include <atomic>
#include <memory>
#include <optional>
#include <set>
#include <utility>
#include <variant>

#include "cli/exit_code.h"
#include "cli/query/other_indexes.h"
#include "cli/query/query_setup.h"
#include "cli/query/query_watch.h"
#include "cli/query/reading_writer.h"
#include "cli/query/remote_range.h"
#include "cli/remote/server_call.h"
#include "cli/remote/server_failure.h"
#include "cli/remote/server_target.h"
#include "cli/terminal/json_rows.h"
#include "cli/terminal/progress_line.h"
#include "cli/terminal/result_output.h"
#include "data/event/json_writer.h"
#include "data/event/value.h"
#include "platform/client/row_stream.h"
#include "query/engine/commands/view_commands.h"
#include "query/engine/explain.h"
#include "query/engine/parse_query.h"
#include "query/engine/run/found_events.h"
#include "query/output/number_text.h"
#include "query/spl2/expansion/expansion.h"
#include "services/queries/unsearched_indexes.h"

namespace lynxdb::cli {
namespace {

using output::OutputFormat;

std::string request_body(const std::string& query,
                         const std::vector<std::pair<std::string, std::string>>& range,
                         const Arguments& arguments) {
  event::JsonObject out;
  out.member("q", query);
  for (const auto& [name, time] : range) out.member(name, time);
  if (arguments.partial_results) out.member("partial_results", true);
  if (arguments.no_cache) out.member("cache", false);
  if (arguments.own<ExportFlags>().exact) out.member("exact", true);
  if (arguments.dialect) out.member("dialect", *arguments.dialect);
  if (arguments.zone) out.member("tz", *arguments.zone);
  return out.finish();
}

// What this program knows of the result before it comes: its columns and its type. The server has
// the last word on what is a query, so a text that does not parse here is no mistake yet.
struct Shape {
  std::optional<spl2::Query> query;
  bool aggregate = false;
  std::optional<std::vector<std::string>> columns;
  std::vector<std::string> hints;
  bool reads_table = false;  // It starts with inputlookup, or manages views.
  bool names_no_index = false;
  bool groups_by_origin = false;
};

Shape shape_of(const std::string& text, const spl2::ParseOptions& parsing,
               const query::QueryOptions& options) {
  Shape shape;
  auto parsed = query::parse_query(text, {.dialect = parsing.dialect});
  const auto* query = std::get_if<spl2::Query>(&parsed);
  const bool is_splunk = parsing.dialect == spl2::Dialect::kSplunk;
  // Only the server knows its macros and event types.
  if (query == nullptr || (is_splunk && spl2::calls_undefined(text, parsing))) return shape;
  shape.query = *query;
  for (const spl2::Hint& hint : query->hints)
    if (!is_splunk) shape.hints.push_back(hint.message);
  const std::vector<spl2::Command>& commands = query->main->commands;
  shape.reads_table = query::find_view_command(*query) != nullptr ||
                      (!commands.empty() &&
                       std::holds_alternative<spl2::InputLookupCommand>(commands.front().node));
  shape.names_no_index = !shape.reads_table && names_no_index(*query);
  shape.groups_by_origin = groups_by_origin(*query);
  const std::vector<query::PipelineDescription> plan = query::describe(*query, options);
  if (plan.empty()) return shape;
  shape.aggregate = plan.back().result_type != query::ResultType::kEvents || asks_for_table(*query);
  // The server's `loki.labels` may differ from ours.
  if (parsing.dialect != spl2::Dialect::kLogql) shape.columns = plan.back().columns;
  return shape;
}

// What `stats` without keys gives for no events.
bool counts_nothing(std::string_view row, const std::vector<std::string>& columns) {
  return std::ranges::all_of(columns, [&](const std::string& column) {
    const std::string value = json_member(row, column).value_or("null");
    return value == "0" || value == "null";
  });
}

// Rows pass through as they are: the server writes them as the ndjson writer would.
bool takes_lines(const output::WriterOptions& options) {
  const bool lines = options.format == OutputFormat::kAuto || options.format == OutputFormat::kJson;
  return options.format == OutputFormat::kNdjson || (lines && !options.terminal);
}

class RemoteQuery {
 public:
  RemoteQuery(const Session& session, const std::string& text, client::HttpClient::Options client,
              query::QueryOptions options, output::WriterOptions writer)
      : session_(session),
        console_(session.console),
        text_(text),
        options_(std::move(options)),
        writer_options_(std::move(writer)),
        spill_(options_.spill_directory, options_.spill_bytes_max),
        client_(std::move(client)) {}

  int run(const std::string& body, const RunOptions& options);

 private:
  bool confirms_write();
  Result<client::StreamEnd> receive(const std::string& body);
  Result<> take_row(std::string_view line);
  Result<> show_rows();
  Result<> finish_output();
  void report(const client::StreamEnd& end);
  void report_hints(const client::StreamEnd& end);
  std::string other_indexes();
  void report_statistics(const client::StreamEnd& end) const;

  const Session& session_;
  const Console& console_;
  const std::string& text_;
  const query::QueryOptions options_;
  output::WriterOptions writer_options_;
  query::SpillSpace spill_;
  client::HttpClient client_;
  ProgressLine progress_;
  std::unique_ptr<output::ByteSink> sink_;
  std::unique_ptr<output::OutputBuffer> buffer_;
  std::unique_ptr<output::Writer> writer_;  // Null when lines pass through.
  std::unique_ptr<JsonRows> rows_;
  Shape shape_;
  bool has_found_ = false;
  RunOptions run_;
  bool is_confirmed_ = false;
  std::optional<client::ServerError> refusal_;
  std::atomic<std::uint64_t> received_{0};
};

// After a refusal that a confirmation would lift.
bool RemoteQuery::confirms_write() {
  refusal_->suggestion = "check what it would write, then add --yes";
  if (is_confirmed_ || !session_.streams.error_is_terminal) return false;
  is_confirmed_ = console_.ask(text_ + "\n" + refusal_->message + ". Run it?");
  return is_confirmed_;
}

int RemoteQuery::run(const std::string& body, const RunOptions& options) {
  run_ = options;
  run_.allows_writes = run_.allows_writes && !session_.arguments.analyze;  // That runs it twice.
  is_confirmed_ = is_confirmed_ || session_.arguments.yes;
  refusal_.reset();
  sink_ = TRY(or_command_error(session_, open_output(session_, progress_)));
  std::optional<QueryWatch> watch(std::in_place,
                                  watch_options(session_, options_.timeout, progress_));
  watch->attach([this] { client_.cancel(); });
  if (session_.streams.error_is_terminal && !session_.arguments.quiet)
    progress_.show([this](std::string_view time) {
      return output::counted(received_.load(), "row") + " | " + std::string(time);
    });
  Result<client::StreamEnd> end = receive(body);
  if (end.has_value() && !refusal_) {
    const Result<> finished = finish_output();
    if (!finished.has_value()) end = finished.error();
  }
  progress_.stop();
  watch->detach();
  if (!end.has_value() && sink_->reader_gone()) return kExitOk;
  if (!end.has_value() && (watch->interrupted() || watch->timed_out()))
    return report_early_end(session_, watch->interrupted());
  if (!end.has_value()) return report_failure(console_, end.error());
  if (refusal_ && refusal_->code == "CONFIRM_WRITE") {
    watch.reset();
    if (confirms_write()) return run(body, options);
  }
  if (refusal_) {
    // Rows that came before the error stay on standard output, as those of a file would.
    static_cast<void>(buffer_ == nullptr ? Result<>{} : buffer_->flush());
    const int code = report_refusal(console_, *refusal_, text_);
    // They may say why the query reads another index than was meant, as in `index=a b OR c`.
    if (code == kExitAccess && shape_.names_no_index)
      for (const std::string& hint : shape_.hints) console_.hint(hint);
    return code;
  }
  watch.reset();
  report(*end);
  return received_.load() == 0 && session_.arguments.fail_on_empty ? kExitEmpty : kExitOk;
}

Result<client::StreamEnd> RemoteQuery::receive(const std::string& body) {
  shape_ = shape_of(text_, remote_parse_options(session_), options_);
  writer_options_.aggregate_result = shape_.aggregate;
  writer_options_.columns = shape_.columns;
  buffer_ = std::make_unique<output::OutputBuffer>(*sink_);
  if (!takes_lines(writer_options_)) {
    writer_ = make_reading_writer(session_, {text_, shape_.query ? &*shape_.query : nullptr},
                                  writer_options_, *buffer_);
    if (writer_ == nullptr) writer_ = output::make_writer(writer_options_, *buffer_, spill_);
    rows_ = std::make_unique<JsonRows>(*writer_);
  }
  client::RowStream stream([this](std::string_view line) { return take_row(line); });
  client::Request request{
      .method = "POST",
      .path = "/api/v1/query/stream",
      .headers = {{"Content-Type", "application/json"}, {"Accept", "application/x-ndjson"}}};
  if (!run_.allows_writes || is_confirmed_)
    request.headers.emplace_back("X-Allow-Writes", run_.allows_writes ? "true" : "false");
  if (session_.arguments.zone) request.headers.emplace_back("X-Local-Times", "true");
  if (writer_options_.format == OutputFormat::kRaw)
    request.headers.emplace_back("X-Lines-Only", "true");
  if (!run_.saved_search_id.empty())
    request.headers.emplace_back("X-Saved-Search", run_.saved_search_id);
  request.body = body;
  request.compressed_answer = false;
  const client::Response response =
      TRY(client_.send(request, [&](std::string_view bytes) -> Result<> {
        TRY(stream.add(bytes));
        return show_rows();
      }));
  if (!response.ok()) {
    refusal_ = client::read_server_error(response);
    return client::StreamEnd{};
  }
  client::StreamEnd end = TRY(stream.end());
  refusal_ = stream.failure();
  return end;
}

Result<> RemoteQuery::take_row(std::string_view line) {
  const bool is_first = received_.fetch_add(1, std::memory_order_relaxed) == 0;
  has_found_ = !is_first || !shape_.columns || !counts_nothing(line, *shape_.columns);
  if (rows_ != nullptr) return rows_->add(line);
  buffer_->append(line);
  buffer_->append('\n');
  return buffer_->flush_if_full();
}

// The next rows may be long in coming: what is there is shown now.
Result<> RemoteQuery::show_rows() {
  if (rows_ != nullptr) TRY(rows_->flush());
  if (buffer_->size() == 0) return {};
  return buffer_->flush();
}

Result<> RemoteQuery::finish_output() {
  if (rows_ != nullptr) TRY(rows_->flush());
  if (writer_ != nullptr) TRY(writer_->finish());
  TRY(buffer_->flush());
  return sink_->commit();
}

void RemoteQuery::report(const client::StreamEnd& end) {
  if (!end.partial.empty()) console_.print("warning: " + end.partial);
  report_hints(end);
  report_statistics(end);
}

void RemoteQuery::report_hints(const client::StreamEnd& end) {
  std::vector<std::string> hints = shape_.hints;
  hints.insert(hints.end(), end.hints.begin(), end.hints.end());
  const config::Settings::Value* since = session_.settings.find("default_since");
  const Arguments& arguments = session_.arguments;
  if (since != nullptr && !shape_.reads_table && !arguments.since && !arguments.from &&
      !arguments.to)
    hints.push_back("only events since " + since->text + " (default_since in " + since->origin +
                    ")");
  // A server also scans nothing where its indexes tell that nothing can match.
  if (received_.load() == 0 && !session_.is_half_of_answer && !query::explains_no_rows(hints))
    hints.emplace_back(shape_.reads_table ? "no rows match"
                       : end.scanned == 0 ? "no events match in this index and time range"
                                          : "no events match");
  // It lists more indexes than the server's hint does.
  if (std::string others = other_indexes(); !others.empty()) {
    std::erase_if(hints, [](const auto& hint) { return hint.starts_with(queries::kOnlyMainHint); });
    hints.push_back(std::move(others));
  }
  std::set<std::string_view> shown;
  for (const std::string& hint : hints)
    if (shown.insert(hint).second) console_.hint(hint);
}

std::string RemoteQuery::other_indexes() {
  if (!shape_.names_no_index || (has_found_ && !shape_.groups_by_origin)) return "";
  if (session_.arguments.quiet || session_.is_half_of_answer) return "";
  return other_indexes_hint(client_);
}

void RemoteQuery::report_statistics(const client::StreamEnd& end) const {
  if (session_.arguments.no_stats) return;
  const std::string events = output::counted(end.scanned.value_or(0), "event");
  const std::string results = output::counted(received_.load(), "result");
  const std::string time =
      output::duration_text(std::chrono::steady_clock::now() - session_.started);
  if (session_.streams.output_is_terminal)
    console_.note(results + " | " + (end.scanned ? events + " scanned | " : "") + client_.server() +
                  " | " + time);
  else
    console_.note((end.scanned ? "Scanned " + events + " | " : "") + results + " | " + time);
}

}  // namespace

int run_remote_query(const Session& session, const std::string& text, const RunOptions& run) {
  TRY(or_usage_error(session, refuse_input_flags(session)));
  if (!session.arguments.definitions.empty())
    return usage_error(session, "--definitions is for queries on files",
                       "store them on the server with lynxdb apply");
  const auto range = TRY(or_usage_error(session, remote_range(session)));
  query::QueryOptions options = TRY(or_usage_error(session, query_options(session)));
  output::WriterOptions writer = TRY(or_usage_error(session, writer_options(session)));
  client::HttpClient::Options client = TRY(or_usage_error(session, client_options(session)));
  const int code =
      RemoteQuery(session, text, std::move(client), std::move(options), std::move(writer))
          .run(request_body(text, range, session.arguments), run);
  if (code != kExitOk || !session.arguments.analyze) return code;
  return explain_remote_query(session, text, ExplainTo::kMessages);
}

}  // namespace lynxdb::cli
