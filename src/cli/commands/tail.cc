// lynxdb tail: the last events of a server, then new ones as they come.
#include <thread>
#include <variant>

#include "cli/arguments/file_words.h"
#include "cli/command.h"
#include "cli/query/index_flag.h"
#include "cli/query/query_setup.h"
#include "cli/query/reading_writer.h"
#include "cli/query/remote_range.h"
#include "cli/remote/server_call.h"
#include "cli/remote/server_failure.h"
#include "cli/remote/server_target.h"
#include "cli/terminal/json_rows.h"
#include "cli/terminal/log_line_writer.h"
#include "data/event/time/timestamp.h"
#include "platform/base/random_id.h"
#include "platform/base/text.h"
#include "platform/client/address.h"
#include "platform/client/event_source.h"
#include "platform/client/retry.h"
#include "query/engine/explain.h"
#include "query/engine/parse_query.h"
#include "query/output/local_times.h"

namespace lynxdb::cli {
namespace {

using output::OutputFormat;

struct TailFlags {
  std::optional<std::string> events;
  bool follow = false;
};

void declare_tail_flags(FlagSet& flags, Arguments& arguments) {
  auto& own = arguments.declare<TailFlags>();
  flags.value("--count,-n", "N", own.events, "number of recent events to show first (default 100)");
  flags.value("--since,-s", "DURATION", arguments.since,
              "how far back to look for recent events (default 1h)");
  flags.value("--from", "TIME", arguments.from, "look for recent events from this time on");
  flags.value("--tz", "ZONE", arguments.zone,
              "time zone for the query and the output (default UTC)");
  declare_dialect_flag(flags, arguments);
  declare_index_flag(flags, arguments);
  flags.toggle("--follow,-f", own.follow, "ignored: tail always follows");
}

// Only formats that can print a row before they have seen the last.
Result<std::unique_ptr<output::Writer>> tail_writer(const Session& session, const std::string& text,
                                                    output::OutputBuffer& out,
                                                    query::SpillSpace& spill) {
  output::WriterOptions options = TRY(writer_options(session));
  const auto parsed = query::parse_query(text, remote_parse_options(session));
  const auto* query = std::get_if<spl2::Query>(&parsed);
  const ShownQuery shown{.text = text, .parsed = query, .is_live = true};
  if (auto lines = make_reading_writer(session, shown, options, out)) return lines;
  if (options.format == OutputFormat::kTable ||
      (options.format == OutputFormat::kAuto && options.terminal))
    return make_log_line_writer(TRY(event::TimeZone::named(session.arguments.zone.value_or("UTC"))),
                                options.color, out);
  if (query != nullptr) options.columns = query::describe(*query, {}).back().columns;
  if (query != nullptr && !options.columns &&
      (options.format == OutputFormat::kCsv || options.format == OutputFormat::kTsv))
    return Error{ErrorCode::kInvalidArgument, "csv and tsv need their columns before the first row",
                 session.arguments.dialect == "logql"
                     ? "LogQL cannot name them; use --format ndjson"
                     : "name them: lynxdb tail '| table _time, host, message'"};
  return output::make_writer(options, out, spill);
}

// The server's rows have `_time` as text, in UTC.
event::EventBatch with_local_time(event::EventBatch rows, const event::TimeZone& zone) {
  const event::ColumnPtr* const times = rows.find(event::kTime);
  if (times == nullptr) return rows;
  event::ColumnBuilder local;
  for (std::size_t row = 0; row < rows.rows(); ++row) {
    const event::ValueView time = (*times)->view(row);
    const std::optional<std::int64_t> ns = event::parse_timestamp(event::text(time), {});
    local.append(ns ? event::ValueView::timestamp(*ns) : time);
  }
  rows.set(event::kTime, local.finish());
  return output::with_local_times(rows, zone);
}

class Follower {
 public:
  Follower(const Session& session, std::string text, client::HttpClient::Options options,
           output::Writer& writer, output::OutputBuffer& out)
      : console_(session.console),
        text_(std::move(text)),
        client_(std::move(options)),
        out_(out),
        rows_([&writer, zone = event::TimeZone::named(session.arguments.zone.value_or("UTC")),
               has_zone = session.arguments.zone.has_value()](const event::EventBatch& batch) {
          return writer.write(has_zone && zone ? with_local_time(batch, *zone) : batch);
        }) {}

  // Comes back after whatever ends the connection, once it has had one. Errors: of the output.
  Result<int> run(const std::string& path) {
    while (true) {
      const Result<client::Response> response = connect(path + "&batch=true");
      TRY(written_);
      if (exit_code_) return *exit_code_;
      std::string why = response ? "the server ended the stream" : response.error().message;
      if (!response && !was_connected_) return int{report_failure(console_, response.error())};
      if (response && !response->ok()) {
        const client::ServerError error = client::read_server_error(*response);
        const bool may_pass =
            response->status == 503 ||
            (was_connected_ && (response->status >= 500 || response->status == 429));
        if (!may_pass) return int{report_refusal(console_, error, text_)};
        why = error.message;
      }
      if (!std::exchange(is_away_, true)) console_.note(why + "; trying again");
      client_.pass_on();
      std::this_thread::sleep_for(backoff_.next(std::nullopt));
    }
  }

 private:
  Result<client::Response> connect(const std::string& path) {
    // Two heartbeats were missed.
    client::Request request{
        .path = path, .compressed_answer = false, .silence_max = std::chrono::seconds(40)};
    if (!last_id_.empty()) request.headers.emplace_back("Last-Event-ID", last_id_);
    client::EventSource events([this](const client::ServerEvent& event) { return take(event); });
    return client_.send(request, [&](std::string_view bytes) {
      written_ = events.add(bytes);
      if (written_) written_ = show();
      return written_;
    });
  }

  Result<> take(const client::ServerEvent& event) {
    if (std::exchange(is_away_, false) && was_connected_) console_.note("connected again");
    was_connected_ = true;
    backoff_.reset();
    if (!event.id.empty()) last_id_ = event.id;
    if (event.name == "result") return add_rows(event.data);
    TRY(show());
    if (event.name == "done") exit_code_ = kExitOk;
    if (event.name == "error")
      exit_code_ = report_refusal(console_, client::read_error_object(event.data, 0), text_);
    if (event.name == "dropped")
      console_.print("warning: " + json_member(event.data, "count").value_or("some") +
                     " events were skipped: they arrive faster than they are read");
    if (const std::string reason = json_string_member(event.data, "waits_for"); !reason.empty())
      console_.note("waiting: " + reason);
    return {};
  }

  Result<> add_rows(std::string_view lines) {
    while (!lines.empty()) TRY(rows_.add(base::take_until(lines, '\n')));
    return {};
  }

  Result<> show() {
    TRY(rows_.flush());
    return out_.flush();
  }

  const Console& console_;
  const std::string text_;
  client::HttpClient client_;
  client::Backoff backoff_{base::random_number()};
  output::OutputBuffer& out_;
  JsonRows rows_;
  std::string last_id_;
  Result<> written_;
  std::optional<int> exit_code_;
  bool was_connected_ = false;
  bool is_away_ = false;
};

Result<int> follow(Session session, const std::string& written) {
  session.streams.input = InputKind::kNone;
  const std::string text = TRY(in_chosen_index(session, written));
  auto parameters = TRY(remote_range(session));
  parameters.emplace_back("q", text);
  const auto& own = session.arguments.own<TailFlags>();
  if (own.events) parameters.emplace_back("count", *own.events);
  if (session.arguments.dialect) parameters.emplace_back("dialect", *session.arguments.dialect);
  if (session.arguments.zone) parameters.emplace_back("tz", *session.arguments.zone);
  const std::unique_ptr<output::ByteSink> sink = TRY(open_output(session));
  output::OutputBuffer out(*sink);
  query::SpillSpace spill("", 0);
  const std::unique_ptr<output::Writer> writer = TRY(tail_writer(session, text, out, spill));
  Result<int> code = Follower(session, text, TRY(client_options(session)), *writer, out)
                         .run(client::with_parameters("/api/v1/tail", parameters));
  return sink->reader_gone() ? int{kExitOk} : code;
}

int run_tail_command(const Session& session) {
  const std::vector<std::string>& words = session.arguments.positionals;
  if (words.size() > 1)
    return wrong_arguments(session, kTailCommand, "tail takes one query, in quotes");
  if (!words.empty() && names_file(words.front()))
    session.console.hint("this follows a server; for a file: tail -f " + words.front() +
                         " | lynxdb 'QUERY'");
  const std::string everything = session.arguments.dialect == "logql" ? "" : "*";
  return TRY(or_failure(session, follow(session, words.empty() ? everything : words.front())));
}

}  // namespace

const Command kTailCommand = {.name = "tail",
                              .alias = "t",
                              .arguments = "[QUERY]",
                              .summary = "stream new events from a server",
                              .declare_flags = declare_tail_flags,
                              .run = run_tail_command};

}  // namespace lynxdb::cli
