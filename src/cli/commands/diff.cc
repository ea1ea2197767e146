// lynxdb diff: the same question about two time ranges, side by side.
#include <algorithm>
#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <variant>

#include "cli/arguments/time_range.h"
#include "cli/command.h"
#include "cli/diff/compared_rows.h"
#include "cli/diff/written_range.h"
#include "cli/exit_code.h"
#include "cli/query/index_flag.h"
#include "cli/query/query_setup.h"
#include "cli/query/run_query.h"
#include "cli/remote/server_call.h"
#include "data/event/value.h"
#include "platform/base/clock.h"
#include "platform/base/units.h"
#include "query/engine/explain.h"
#include "query/engine/parse_query.h"

namespace lynxdb::cli {
namespace {

struct DiffFlags {
  std::optional<std::string> ago;
};

void declare_diff_flags(FlagSet& flags, Arguments& arguments) {
  flags.value("--ago", "DURATION", arguments.declare<DiffFlags>().ago,
              "compare with the range this long ago (1d, 1w; default: the preceding range)");
  declare_filter_flags(flags, arguments);
}

struct Ranges {
  std::int64_t from_ns = 0;
  std::int64_t to_ns = 0;
  std::int64_t shift_ns = 0;  // How much earlier the other one is.
};

// `written`: what the query says of its range, which narrows that of the flags.
Result<Ranges> ranges_of(const Session& session, const TimeRange& written, std::int64_t now_ns) {
  constexpr std::int64_t kUsualLength = 3'600'000'000'000;
  TimeRange range = TRY(time_range(session, now_ns));
  range.from_ns = std::max(range.from_ns, written.from_ns);
  if (written.to_ns) range.to_ns = std::min(range.to_ns.value_or(*written.to_ns), *written.to_ns);
  Ranges ranges;
  ranges.to_ns = range.to_ns.value_or(now_ns);
  ranges.from_ns = range.from_ns.value_or(ranges.to_ns - kUsualLength);
  ranges.shift_ns = ranges.to_ns - ranges.from_ns;
  if (ranges.shift_ns <= 0)
    return Error{ErrorCode::kInvalidArgument, "the time range ends before it begins"};
  const auto& own = session.arguments.own<DiffFlags>();
  if (!own.ago) return ranges;
  auto ago = base::parse_duration_setting(*own.ago);
  if (!ago.has_value()) return std::move(ago.error()).in("--ago");
  if (ago->count() <= 0)
    return Error{ErrorCode::kInvalidArgument, "--ago must be a duration, such as 1d"};
  ranges.shift_ns = std::chrono::duration_cast<std::chrono::nanoseconds>(*ago).count();
  return ranges;
}

std::string range_text(std::int64_t from_ns, std::int64_t to_ns) {
  constexpr std::int64_t kSecond = 1'000'000'000;
  return event::timestamp_text(from_ns / kSecond * kSecond) + " to " +
         event::timestamp_text(to_ns / kSecond * kSecond);
}

struct Question {
  std::string text;
  AnswerColumns columns;
  TimeRange range;
};

// Events cannot be compared, but their number can.
Question question_of(const Session& session, const std::string& text, std::int64_t now_ns) {
  Question question{text, {}, {}};
  const Result<spl2::ParseOptions> options = parse_options(session);
  if (!options) return question;
  auto parsed = query::parse_query(text, *options);
  const auto* query = std::get_if<spl2::Query>(&parsed);
  if (query == nullptr) return question;  // Whoever runs it says what is wrong.
  const WrittenRange written = written_range(*query, text, now_ns);
  question.text = written.rest;
  question.range = written.range;
  if (written.has_other_bounds)
    session.console.hint(
        "the condition on _time is not moved to the earlier range; earliest= and latest= at the "
        "start of the query are");
  const auto plan = query::describe(*query, {});
  if (!plan.empty() && plan.back().result_type == query::ResultType::kEvents) {
    question.text += "\n| stats count";
    question.columns.counts = {"count"};
  } else {
    question.columns = answer_columns(*query);
  }
  return question;
}

// The rows of one range, a JSON object a line.
int ask(const Session& given, const std::string& text, std::int64_t from_ns, std::int64_t to_ns,
        std::string& rows) {
  Session session = given;
  Arguments& arguments = session.arguments;
  arguments.since.reset();
  arguments.output.reset();
  arguments.from = event::timestamp_text(from_ns);
  arguments.to = event::timestamp_text(to_ns);
  arguments.format = "ndjson";
  arguments.quiet = true;
  arguments.no_stats = true;
  arguments.fail_on_empty = false;
  session.is_half_of_answer = true;
  session.captured = &rows;
  return run_query(session, text);
}

int run_diff_command(const Session& given) {
  const std::vector<std::string>& words = given.arguments.positionals;
  if (words.size() != 1)
    return wrong_arguments(given, kDiffCommand, "diff takes one query, in quotes");
  if (given.arguments.dialect == "logql")
    return wrong_arguments(given, kDiffCommand,
                           "diff does not take LogQL: compare with `offset` in a metric query");
  if (given.arguments.files.empty() && given.streams.input == InputKind::kData)
    given.console.hint(
        "diff queries the server and does not read standard input; for a file: lynxdb diff QUERY "
        "FILE");
  Session session = given;
  session.streams.input = InputKind::kNone;
  if (std::ranges::find(session.arguments.files, "-") != session.arguments.files.end())
    return wrong_arguments(given, kDiffCommand, "standard input cannot be read twice");
  const std::int64_t now_ns = base::real_clock().wall_ns();
  const Question question = question_of(session, words.front(), now_ns);
  const Ranges ranges = TRY(or_usage_error(session, ranges_of(session, question.range, now_ns)));
  const auto [from_ns, to_ns, shift_ns] = ranges;
  ComparedRows rows{.before = "", .now = "", .shift_ns = shift_ns};
  if (session.arguments.zone)
    rows.zone = TRY(or_usage_error(session, event::TimeZone::named(*session.arguments.zone)));
  if (const int code = ask(session, question.text, from_ns, to_ns, rows.now); code != kExitOk)
    return code;
  Session earlier = session;  // Its hints would be the same.
  earlier.console = Console({.quiet = true, .color = given.streams.color_wanted});
  if (const int code =
          ask(earlier, question.text, from_ns - shift_ns, to_ns - shift_ns, rows.before);
      code != kExitOk)
    return code;
  const auto compared = TRY(or_command_error(session, compare_rows(rows, question.columns)));
  const int code = print_rows(session, compared);
  if (compared.empty()) session.console.hint("no events match in either range");
  if (!session.arguments.no_stats)
    session.console.note(range_text(from_ns, to_ns) +
                         ", before: " + range_text(from_ns - shift_ns, to_ns - shift_ns));
  return code;
}

}  // namespace

const Command kDiffCommand = {.name = "diff",
                              .arguments = "QUERY [FILE...]",
                              .summary = "compare a query's results between two time ranges",
                              .declare_flags = declare_diff_flags,
                              .run = run_diff_command,
                              .words_before_files = 1};

}  // namespace lynxdb::cli
