// lynxdb bench: how fast this machine runs five standard queries over generated events.
#include <fmt/format.h>
#include <unistd.h>

#include <array>
#include <chrono>
#include <cstdlib>
#include <optional>
#include <random>
#include <variant>

#include "cli/command.h"
#include "cli/exit_code.h"
#include "cli/query/query_setup.h"
#include "cli/remote/server_call.h"
#include "data/event/json_writer.h"
#include "query/engine/engine.h"
#include "query/files/line_source.h"
#include "query/output/byte_sink.h"
#include "query/output/output_buffer.h"
#include "query/spl2/parser.h"

namespace lynxdb::cli {
namespace {

struct BenchFlags {
  std::optional<std::string> events;
};

struct StandardQuery {
  std::string_view name;
  std::string_view text;
};

constexpr std::array<StandardQuery, 5> kQueries = {
    {{"count", "| stats count"},
     {"search", "timeout level=error | stats count"},
     {"group", "| stats count, avg(duration_ms), p99(duration_ms) by host"},
     {"timechart", "| timechart span=1m count by level"},
     {"sort", "status>=500 | sort -duration_ms | head 10"}}};

void declare_bench_flags(FlagSet& flags, Arguments& arguments) {
  flags.value("--events", "N", arguments.declare<BenchFlags>().events,
              "number of events to generate (default 100000)");
  flags.value("--max-memory", "SIZE", arguments.max_memory,
              "memory limit before spilling to disk (default 1gb)");
}

// A file that disappears with the object.
class TemporaryFile {
 public:
  static Result<std::unique_ptr<TemporaryFile>> create(const std::string& directory) {
    std::string path = directory + "/lynxdb-bench-XXXXXX";
    const int descriptor = ::mkstemp(path.data());
    if (descriptor < 0) return Error{ErrorCode::kIo, "cannot write to " + directory};
    return std::unique_ptr<TemporaryFile>(new TemporaryFile(std::move(path), descriptor));
  }
  ~TemporaryFile() {
    ::close(descriptor_);
    ::unlink(path_.c_str());
  }
  const std::string& path() const { return path_; }
  int descriptor() const { return descriptor_; }

 private:
  TemporaryFile(std::string path, int descriptor)
      : path_(std::move(path)), descriptor_(descriptor) {}
  std::string path_;
  int descriptor_;
};

// The same events every time: runs can be compared.
Result<> write_events(std::uint64_t events, output::ByteSink& sink) {
  constexpr std::array<std::string_view, 4> kLevels = {"info", "debug", "warn", "error"};
  constexpr std::array<std::string_view, 4> kMessages = {
      "request served", "cache miss", "connection reset by peer", "upstream timeout"};
  constexpr std::array<int, 5> kStatus = {200, 200, 301, 404, 503};
  constexpr std::int64_t kStartMs = 1'767'225'600'000;  // 2026-01-01
  std::minstd_rand random(42);
  output::OutputBuffer out(sink);
  for (std::uint64_t i = 0; i < events; ++i) {
    out.append(fmt::format(
        R"({{"timestamp":{},"level":"{}","host":"web-{:02}","status":{},"duration_ms":{},"user_id":{},"message":"{}"}})"
        "\n",
        kStartMs + static_cast<std::int64_t>(i * 10), kLevels[random() % kLevels.size()],
        random() % 20, kStatus[random() % kStatus.size()], random() % 5000, random() % 100'000,
        kMessages[random() % kMessages.size()]));
    TRY(out.flush_if_full());
  }
  return out.flush();
}

struct Measured {
  std::uint64_t rows = 0;
  std::chrono::nanoseconds time{};
};

Result<Measured> measure(std::string_view text, const std::string& path,
                         const query::QueryOptions& options) {
  const auto begin = std::chrono::steady_clock::now();
  auto parsed = spl2::parse(text);
  if (!std::holds_alternative<spl2::Query>(parsed))
    return Error{ErrorCode::kParse, "standard query does not parse: " + std::string(text)};
  auto query = std::make_shared<const spl2::Query>(std::move(std::get<spl2::Query>(parsed)));
  const query::OpenSource open = [&path](const std::vector<spl2::SourceName>& /*names*/,
                                         const query::ScanRequest& request,
                                         query::Execution& execution) {
    return query::open_lines({.paths = {path}, .parser = {}}, request, execution);
  };
  const std::unique_ptr<query::RunningQuery> running =
      TRY(query::start(std::move(query), options, open));
  Measured measured;
  while (const std::optional<event::EventBatch> batch = TRY(running->next()))
    measured.rows += batch->rows();
  measured.time = std::chrono::steady_clock::now() - begin;
  return measured;
}

Result<std::vector<std::string>> measure_all(std::uint64_t events,
                                             const query::QueryOptions& options) {
  const std::unique_ptr<TemporaryFile> file = TRY(TemporaryFile::create(options.spill_directory));
  const std::unique_ptr<output::ByteSink> sink =
      output::descriptor_sink(file->descriptor(), file->path());
  TRY(write_events(events, *sink));
  std::vector<std::string> rows;
  for (const StandardQuery& query : kQueries) {
    const Measured measured = TRY(measure(query.text, file->path(), options));
    const double seconds = std::chrono::duration<double>(measured.time).count();
    event::JsonObject out;
    out.member("name", query.name).member("query", query.text).member("results", measured.rows);
    out.member("time_ms", std::chrono::duration<double, std::milli>(measured.time).count());
    out.member("events_per_second",
               static_cast<std::int64_t>(static_cast<double>(events) / seconds));
    rows.push_back(out.finish());
  }
  return rows;
}

int run_bench_command(const Session& session) {
  const std::uint64_t events =
      TRY(or_usage_error(session, number_flag(session.arguments.own<BenchFlags>().events,
                                              "--events", 100'000, 1, 100'000'000)));
  const query::QueryOptions options = TRY(or_usage_error(session, query_options(session)));
  session.console.note(fmt::format("{} events, {} threads", events, options.threads));
  // A table everywhere unless asked otherwise: this is for people.
  Session shown = session;
  shown.arguments.format = session.arguments.format.value_or("table");
  return print_rows(shown, TRY(or_command_error(session, measure_all(events, options))));
}

}  // namespace

const Command kBenchCommand = {.name = "bench",
                               .summary = "benchmark five standard queries",
                               .declare_flags = declare_bench_flags,
                               .run = run_bench_command};

}  // namespace lynxdb::cli
