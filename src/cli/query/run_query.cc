#include "cli/query/run_query.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "cli/exit_code.h"
#include "cli/query/explain_query.h"
#include "cli/query/index_flag.h"
#include "cli/query/pipe_input.h"
#include "cli/query/query_setup.h"
#include "cli/query/query_watch.h"
#include "cli/query/reading_writer.h"
#include "cli/query/remote_query.h"
#include "cli/terminal/progress_line.h"
#include "cli/terminal/result_output.h"
#include "query/engine/engine.h"
#include "query/engine/explain.h"
#include "query/engine/logql/written_text.h"
#include "query/engine/run/found_events.h"
#include "query/lookups/directory.h"
#include "query/output/local_times.h"
#include "query/output/number_text.h"
#include "query/spl2/printer.h"

namespace lynxdb::cli {
namespace {

// One query from start to end.
class QueryRun {
 public:
  QueryRun(const Session& session, const std::string& text, const RunOptions& run,
           query::QueryOptions options, output::WriterOptions writer_options)
      : session_(session),
        text_(text),
        run_options_(run),
        console_(session.console),
        options_(std::move(options)),
        writer_options_(std::move(writer_options)),
        spill_(options_.spill_directory, options_.spill_bytes_max) {}

  int run(const std::shared_ptr<const spl2::Query>& query);

 private:
  Result<> start(std::shared_ptr<const spl2::Query> query, const PipeInput& input);
  Result<> pump(const ShownQuery& query);
  Result<> write_rows(output::Writer& writer, output::OutputBuffer& buffer);
  bool reader_gone() const { return sink_ != nullptr && sink_->reader_gone(); }

  std::string progress_text(std::string_view time) const;
  void report(const spl2::Query& query, const PipeInput& input) const;
  void report_hints(const spl2::Query& query, const PipeInput& input) const;
  void report_statistics(const PipeInput& input) const;
  void report_analysis(const spl2::Query& query) const;

  const Session& session_;
  const std::string& text_;
  const RunOptions& run_options_;
  const Console& console_;
  query::QueryOptions options_;
  output::WriterOptions writer_options_;
  query::SpillSpace spill_;
  ProgressLine progress_;
  std::unique_ptr<output::ByteSink> sink_;
  std::unique_ptr<query::RunningQuery> running_;
  std::uint64_t results_ = 0;
};

int QueryRun::run(const std::shared_ptr<const spl2::Query>& query) {
  // Finding the files may take long, too.
  std::optional<QueryWatch> watch(std::in_place,
                                  watch_options(session_, options_.timeout, progress_));
  const PipeInput input = TRY(or_input_error(session_, resolve_input(session_, options_.now_ns)));
  sink_ = TRY(or_input_error(session_, open_output(session_, progress_)));
  Result<> done = start(query, input);
  if (done.has_value()) {
    watch->attach([this] { running_->cancel(); });
    if (session_.streams.error_is_terminal && !session_.arguments.quiet)
      progress_.show([this](std::string_view time) { return progress_text(time); });
    done = pump({text_, query.get(), input.listing->files.size() > 1});
    progress_.stop();
    watch->detach();
  }
  // Nobody reads the rest: as good as done, and no reason to disturb whoever closed the pipe.
  if (!done.has_value() && reader_gone()) return kExitOk;
  if (!done.has_value() &&
      (watch->interrupted() || watch->timed_out() || done.error().code == ErrorCode::kTimeout))
    return report_early_end(session_, watch->interrupted());
  if (!done.has_value()) return report_query_error(console_, done.error(), text_);
  watch.reset();
  report(*query, input);
  return results_ == 0 && session_.arguments.fail_on_empty ? kExitEmpty : kExitOk;
}

Result<> QueryRun::start(std::shared_ptr<const spl2::Query> query, const PipeInput& input) {
  if (query::stored_scans(*query) > 1)
    TRY(make_rereadable(input, options_.spill_directory, options_.spill_bytes_max));
  if (input.is_small()) options_.threads = 1;
  TRY(query::yield_to_own_range(*query, options_.now_ns, options_.from_ns, options_.to_ns));
  writer_options_.aggregate_result = asks_for_table(*query);
  running_ = TRY(query::start(std::move(query), options_, open_pipe_input(input)));
  return {};
}

Result<> QueryRun::pump(const ShownQuery& query) {
  if (running_->result_type() != query::ResultType::kEvents)
    writer_options_.aggregate_result = true;
  writer_options_.columns = running_->columns();
  // A part of the query's budget, so that the two together stay near it.
  writer_options_.buffer_bytes_max =
      std::min(writer_options_.buffer_bytes_max, options_.memory_limit_bytes / 4);
  output::OutputBuffer buffer(*sink_);
  std::unique_ptr<output::Writer> writer =
      run_options_.make ? run_options_.make(writer_options_, buffer, spill_)
                        : make_reading_writer(session_, query, writer_options_, buffer);
  if (writer == nullptr) writer = output::make_writer(writer_options_, buffer, spill_);
  TRY(write_rows(*writer, buffer));
  TRY(writer->finish());
  if (const std::optional<std::uint64_t> rows = writer->rows_written()) results_ = *rows;
  TRY(buffer.flush());
  return sink_->commit();
}

Result<> QueryRun::write_rows(output::Writer& writer, output::OutputBuffer& buffer) {
  std::optional<event::TimeZone> zone;
  if (session_.arguments.zone) zone = TRY(event::TimeZone::named(*session_.arguments.zone));
  while (const std::optional<event::EventBatch> batch = TRY(running_->next())) {
    results_ += batch->rows();
    TRY(writer.write(zone ? output::with_local_times(*batch, *zone) : *batch));
    if (buffer.size() == 0) continue;
    // The next batch may be long in coming (a followed log): what is there is shown now.
    TRY(buffer.flush());
  }
  return {};
}

std::string QueryRun::progress_text(std::string_view time) const {
  const query::Source::Progress progress = running_->progress();
  std::string text = "scanned " + output::counted(progress.events, "event");
  if (progress.bytes_total > 0)
    text += fmt::format(" | {:.0f}%", 100.0 * static_cast<double>(progress.bytes) /
                                          static_cast<double>(progress.bytes_total));
  return text + " | " + std::string(time);
}

void QueryRun::report(const spl2::Query& query, const PipeInput& input) const {
  report_hints(query, input);
  report_statistics(input);
  report_analysis(query);
}

void QueryRun::report_hints(const spl2::Query& query, const PipeInput& input) const {
  std::vector<std::string> hints;
  for (const spl2::Hint& hint : query.hints) hints.push_back(hint.message);
  for (std::string& hint : running_->hints()) hints.push_back(std::move(hint));
  if (const config::Settings::Value* since = session_.settings.find("default_since");
      since != nullptr && options_.from_ns && !session_.arguments.since && !session_.arguments.from)
    hints.push_back("only events since " + since->text + " (default_since in " + since->origin +
                    ")");
  const query::Source::Progress progress = running_->progress();
  const bool stdin_only = input.paths.size() == 1 && input.reads_standard_input();
  // What can give no rows (`where 1=2`) reads nothing: then nobody knows whether it is empty.
  if (progress.bytes == 0 && progress.has_ended && stdin_only)
    hints.emplace_back("standard input is empty");
  else if (results_ == 0 && !run_options_.explains_no_rows && !session_.is_half_of_answer &&
           !query::explains_no_rows(hints))
    hints.emplace_back(options_.from_ns || options_.to_ns ? "no events match in this time range"
                                                          : "no events match");
  std::set<std::string_view> shown;
  for (const std::string& hint : hints)
    if (shown.insert(hint).second) console_.hint(hint);
}

void QueryRun::report_statistics(const PipeInput& input) const {
  if (session_.arguments.no_stats) return;
  const std::string events = output::counted(running_->progress().events, "event");
  const std::string results = output::counted(results_, "result");
  const std::string time =
      output::duration_text(std::chrono::steady_clock::now() - session_.started);
  if (!session_.streams.output_is_terminal) {
    console_.note("Scanned " + events + " | " + results + " | " + time);
    return;
  }
  const std::string inputs = input.reads_standard_input() && input.paths.size() == 1
                                 ? "stdin"
                                 : output::counted(input.files_read->load(), "file");
  console_.note(results + " | " + events + " scanned | " + inputs + " | " + time);
}

void QueryRun::report_analysis(const spl2::Query& query) const {
  console_.detail("memory: peak " + output::counted(running_->memory_peak_bytes(), "byte") +
                  ", spilled " +
                  output::counted(running_->spilled_bytes() + spill_.spilled_bytes(), "byte") +
                  ", threads: " + std::to_string(options_.threads));
  if (!session_.arguments.analyze) return;
  std::string text;
  if (*session_.arguments.analyze == "trace")
    text = query::render(query::describe(query, options_)) + "\n";
  text += query::render(running_->profile());
  if (*session_.arguments.analyze != "basic") {
    const query::Source::Progress progress = running_->progress();
    text += "scanned " + output::counted(progress.events, "event") + ", " +
            output::counted(progress.bytes, "byte") + "\nmemory peak " +
            output::counted(running_->memory_peak_bytes(), "byte") + ", spilled " +
            output::counted(running_->spilled_bytes() + spill_.spilled_bytes(), "byte") + "\n";
  }
  if (run_options_.analysis_is_data)
    print_data(console_, text);
  else
    console_.print(text);
}

}  // namespace

int run_query(const Session& session, const std::string& text, const RunOptions& run) {
  const std::string scoped = TRY(or_usage_error(session, in_chosen_index(session, text)));
  if (choose_mode(session) == Mode::kServer)
    return session.arguments.explain ? explain_remote_query(session, scoped, ExplainTo::kOutput)
                                     : run_remote_query(session, scoped, run);
  if (session.arguments.explain) return explain_query(session, text);
  query::QueryOptions options = TRY(or_usage_error(session, query_options(session)));
  if (run.allows_writes)
    options.writer = lookups::directory_writer(session.arguments.lookup_directory.value_or("."));
  output::WriterOptions writer = TRY(or_usage_error(session, writer_options(session)));
  std::shared_ptr<const spl2::Query> query = parse_or_report(session, text);
  if (query == nullptr) return kExitQuery;
  session.console.debug("config file: " + session.settings.config_path());
  const int code = QueryRun(session, text, run, std::move(options), std::move(writer)).run(query);
  session.unread->report(session.console);  // Now, for `shell` and `watch`.
  return code;
}

int run_filtered_query(const Session& session, const std::string& filter,
                       const std::string& commands) {
  // On a line of their own: the filter may end in a comment.
  if (remote_parse_options(session).dialect != spl2::Dialect::kLogql)
    return run_query(session, (filter.empty() ? "" : filter + "\n") + commands);
  Session translated = session;
  translated.arguments.dialect.reset();
  if (filter.empty()) return run_query(translated, commands);
  if (choose_mode(session) == Mode::kServer)
    return usage_error(session, "this command takes LogQL only for files",
                       "use lynxdb query --dialect logql");
  TRY(or_usage_error(
      session, query::refuse_logql_metric_query(filter, spl2::Dialect::kLogql, "this command")));
  const std::shared_ptr<const spl2::Query> query = parse_or_report(session, filter);
  if (query == nullptr) return kExitQuery;
  return run_query(translated, spl2::to_text(*query) + "\n" + commands);
}

}  // namespace lynxdb::cli
