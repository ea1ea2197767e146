#include "cli/ingest/send_files.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <cerrno>
#include <charconv>
#include <cstring>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "cli/exit_code.h"
#include "cli/ingest/batch_pipeline.h"
#include "cli/ingest/ingest_journal.h"
#include "cli/query/query_watch.h"
#include "cli/remote/server_failure.h"
#include "cli/remote/server_target.h"
#include "cli/terminal/progress_line.h"
#include "platform/base/units.h"
#include "query/files/shaped_stream.h"
#include "query/output/number_text.h"

namespace lynxdb::cli {
namespace {

constexpr std::size_t kLinesMax = 5000;

Result<std::size_t> batch_lines(const Session& session) {
  if (!session.arguments.batch_size) return kLinesMax;
  const std::string& text = *session.arguments.batch_size;
  std::size_t lines = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), lines);
  if (error == std::errc() && end == text.data() + text.size() && lines >= 1 && lines <= kLinesMax)
    return lines;
  return Error{ErrorCode::kInvalidArgument,
               "--batch-size must be a number from 1 to 5000, not '" + text + "'"};
}

Result<std::chrono::milliseconds> retry_limit(const Session& session) {
  constexpr std::chrono::milliseconds kUsual{60'000};
  if (!session.arguments.timeout) return kUsual;
  auto limit = base::parse_duration_setting(*session.arguments.timeout);
  if (!limit.has_value()) return std::move(limit.error()).in("--timeout");
  return std::chrono::duration_cast<std::chrono::milliseconds>(*limit);
}

Result<> add_label(client::Headers& labels, const char* header, std::string_view flag,
                   const std::string& value) {
  const bool plain = std::ranges::all_of(
      value, [](char c) { return static_cast<unsigned char>(c) >= 0x20 && c != 0x7f; });
  if (!plain || value.empty())
    return Error{ErrorCode::kInvalidArgument,
                 "'" + value + "' is not a valid label: it is empty or holds control characters",
                 "name one with " + std::string(flag)};
  labels.emplace_back(header, value);
  return {};
}

Result<client::Headers> labels_of(const Session& session, const std::string& path, bool has_sources,
                                  bool is_text = false) {
  const Arguments& arguments = session.arguments;
  client::Headers labels;
  if (arguments.source || !has_sources)
    TRY(add_label(labels, "X-Source", "--source", source_label(session, path)));
  if (arguments.sourcetype && *arguments.sourcetype != "auto" && !is_text)
    TRY(add_label(labels, "X-Source-Type", "--sourcetype", *arguments.sourcetype));
  std::string time_fields;
  for (const std::string& name : arguments.time_fields)
    time_fields.append(time_fields.empty() ? "" : ",").append(name);
  if (!time_fields.empty()) TRY(add_label(labels, "X-Time-Field", "--time-field", time_fields));
  if (arguments.index) TRY(add_label(labels, "X-Index", "--index", *arguments.index));
  if (arguments.host) TRY(add_label(labels, "X-Host", "--host", *arguments.host));
  if (arguments.lines) labels.emplace_back("X-Multiline", "false");
  return labels;
}

class InputFile {
 public:
  static Result<InputFile> open(const std::string& path) {
    if (path == "-") return InputFile(STDIN_FILENO);
    const int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
    if (descriptor < 0)
      return Error{ErrorCode::kIo, "cannot read " + path + ": " + std::strerror(errno)};
    InputFile file(descriptor);
    struct stat status{};
    if (::fstat(descriptor, &status) == 0 && S_ISDIR(status.st_mode))
      return Error{ErrorCode::kIo, "cannot read " + path + ": it is a directory"};
    if (S_ISREG(status.st_mode)) {
      file.size_ = static_cast<std::uint64_t>(status.st_size);
      file.written_s_ = status.st_mtim.tv_sec;
    }
    return file;
  }
  InputFile(InputFile&& other) noexcept
      : descriptor_(std::exchange(other.descriptor_, STDIN_FILENO)),
        size_(other.size_),
        written_s_(other.written_s_) {}
  InputFile& operator=(InputFile&&) = delete;
  ~InputFile() {
    if (descriptor_ != STDIN_FILENO) ::close(descriptor_);
  }

  int descriptor() const { return descriptor_; }
  std::uint64_t size() const { return size_; }           // 0 when it is not known.
  std::int64_t written_s() const { return written_s_; }  // Since 1970; the same.

 private:
  explicit InputFile(int descriptor) : descriptor_(descriptor) {}
  int descriptor_;
  std::uint64_t size_ = 0;
  std::int64_t written_s_ = 0;
};

// One run of the command.
class Ingest {
 public:
  Ingest(const Session& session, const client::HttpClient::Options& client,
         const BatchSender::Options& sender, std::size_t lines_max, const ConvertInput& convert)
      : session_(session),
        console_(session.console),
        pipeline_(client, reporting_delays(sender)),
        lines_max_(lines_max),
        convert_(convert) {}

  int run(const std::vector<std::string>& paths);

 private:
  BatchSender::Options reporting_delays(BatchSender::Options sender);
  QueryWatch::Options watch_options();
  Result<> send_file(const std::string& path);
  Result<> await_oldest();
  std::string run_key(const std::string& path) const;
  void count(const BatchSender::Outcome& outcome, const std::string& path);
  void count_too_long(const std::vector<std::uint64_t>& lines, const std::string& path);
  void show_refused(std::uint64_t line, const std::string& path, const std::string& why);
  int failure(const Error& error, bool interrupted);
  void report_position() const;
  void report_summary(std::size_t files) const;
  std::string progress_text(std::string_view time) const;

  const Session& session_;
  const Console& console_;
  BatchPipeline pipeline_;
  struct SentBatch {
    std::uint64_t last_line = 0;
    std::uint64_t bytes = 0;              // Of all inputs, up to its end.
    std::vector<std::uint64_t> too_long;  // Lines that were left out of it.
  };
  std::deque<SentBatch> under_way_;
  const std::size_t lines_max_;
  const ConvertInput& convert_;
  query::Cancellation cancellation_;
  std::deque<IngestJournal> journals_;  // Of the files so far.
  ProgressLine progress_;
  std::string path_;                  // Being sent...
  std::uint64_t committed_line_ = 0;  // ...of which this is the last line that is committed.
  std::atomic<std::uint64_t> accepted_{0};
  std::atomic<std::uint64_t> bytes_{0};
  std::atomic<std::uint64_t> bytes_total_{0};
  std::uint64_t refused_ = 0;
  // What the server says of events ("are older than ..."), and how many these are.
  struct Hint {
    std::uint64_t events = 0;
    std::uint64_t shown = 0;  // So far.
  };
  std::map<std::string, Hint> hints_;
};

int Ingest::run(const std::vector<std::string>& paths) {
  std::optional<QueryWatch> watch(std::in_place, watch_options());
  // The batch under way gets its answer, so that we can say what is committed.
  watch->attach([this] {
    pipeline_.stop();
    cancellation_.cancel();
  });
  if (session_.streams.error_is_terminal && !session_.arguments.quiet)
    progress_.show([this](std::string_view time) { return progress_text(time); });
  Result<> sent;
  for (const std::string& path : paths) {
    sent = send_file(path);
    if (!sent.has_value()) break;
  }
  progress_.stop();
  watch->detach();
  const bool interrupted = watch->interrupted();
  watch.reset();
  if (!sent.has_value()) return failure(sent.error(), interrupted);
  // Not before all are sent: whoever repeats the command names all of them again.
  for (IngestJournal& journal : journals_) journal.complete();
  report_summary(paths.size());
  return refused_ == 0 ? kExitOk : kExitFailure;
}

BatchSender::Options Ingest::reporting_delays(BatchSender::Options sender) {
  sender.on_delay = [this,
                     limit = std::chrono::nanoseconds(sender.retry_max)](const std::string& why) {
    progress_.clear();
    console_.note("warning: " + why + "; retrying for up to " + base::duration_text(limit.count()));
  };
  return sender;
}

QueryWatch::Options Ingest::watch_options() {
  QueryWatch::Options options;
  options.on_tick = [this] { progress_.draw(); };
  options.grace = std::chrono::seconds(5);
  options.before_exit = [this](bool /*interrupted*/) {
    progress_.stop();
    console_.error("interrupted");
    console_.note(output::counted(accepted_.load(), "event") +
                  " committed; the batch in flight may be, too");
  };
  return options;
}

Result<> Ingest::send_file(const std::string& path) {
  path_ = path == "-" ? "standard input" : path;
  committed_line_ = 0;
  const InputFile file = TRY(InputFile::open(path));
  bytes_total_.fetch_add(file.size());
  IngestJournal& journal =
      journals_.emplace_back(IngestJournal::open(file.descriptor(), run_key(path)));
  if (journal.resumes())
    console_.hint(
        path_ + " is from an interrupted run: lines that are stored already are not stored again");
  const std::uint64_t bytes_before = bytes_.load();
  const bool is_json = convert_ || session_.arguments.sourcetype == "json";
  const std::shared_ptr<query::InputFile> opened = TRY(query::InputFile::open(path));
  std::unique_ptr<query::ByteStream> input = TRY(query::open_stream(opened, cancellation_));
  const auto lines_of = [&](std::unique_ptr<query::ByteStream> bytes,
                            std::function<void(std::string)> tell) {
    const std::optional<event::Format> format =
        event::format_named(session_.arguments.sourcetype.value_or("auto"));
    return query::open_lines_of(std::move(bytes),
                                {.kinds = query::kinds_of(format.value_or(event::Format::kAuto)),
                                 .name = path_,
                                 .tell = std::move(tell)});
  };
  std::function<Result<std::unique_ptr<query::ByteStream>>()> open_again;
  bool has_sources = false;
  bool is_text = false;
  bool is_exact = false;
  if (!convert_) {
    input =
        TRY(lines_of(std::move(input), [this](const std::string& what) { console_.hint(what); }));
    if (path != "-")
      open_again = [&]() -> Result<std::unique_ptr<query::ByteStream>> {
        return lines_of(TRY(query::open_stream(TRY(query::InputFile::open(path)), cancellation_)),
                        [](const std::string& /*known*/) {});
      };
  } else {
    const auto refuse = [&](std::uint64_t line, const std::string& why) {
      show_refused(line, path, why);
    };
    ConvertedInput converted =
        TRY(convert_({path, journal.begun_ns(), refuse, opened->written_ns()}, std::move(input)));
    input = std::move(converted.lines);
    has_sources = converted.has_sources;
    is_text = converted.is_text;
    is_exact = converted.is_exact;
  }
  client::Headers labels = TRY(labels_of(session_, path, has_sources, is_text || is_exact));
  if (is_exact) labels.emplace_back("X-Format", "exact");
  if (file.written_s() > 0) labels.emplace_back("X-Time", std::to_string(file.written_s()));
  pipeline_.begin_input(std::move(labels), [&journal](const LineBatch& batch) {
    return journal.batch_id(batch.numbers.front(), batch.body);
  });
  LineBatches batches(*input, file.descriptor(),
                      {.lines_max = lines_max_,
                       .reads_arrays = is_json && !is_text,
                       .joins_lines = !session_.arguments.lines,
                       .ends = journal.ends(),
                       .open_again = std::move(open_again),
                       .written_ns = opened->written_ns(),
                       .name = path});
  // The next batch of a pipe may take hours, and a converter tells of its lines as it reads them.
  const bool reads_ahead = file.size() > 0 && !convert_;
  Result<std::optional<LineBatch>> next = batches.next();
  for (; next.has_value() && *next; next = batches.next()) {
    LineBatch& batch = **next;
    while (pipeline_.is_full()) TRY(await_oldest());
    if (batch.is_last) journal.add_end(batch.numbers.back());
    under_way_.push_back({.last_line = batch.numbers.back(),
                          .bytes = bytes_before + input->input_bytes(),
                          .too_long = batches.take_too_long()});
    pipeline_.push(std::move(batch));
    if (!reads_ahead) TRY(await_oldest());
  }
  while (!under_way_.empty()) TRY(await_oldest());
  if (!next.has_value()) return std::move(next).error();
  count_too_long(batches.take_too_long(), path_);
  journal.release();
  return {};
}

Result<> Ingest::await_oldest() {
  count(TRY(pipeline_.pop()), path_);
  const SentBatch& batch = under_way_.front();
  count_too_long(batch.too_long, path_);
  committed_line_ = batch.last_line;
  bytes_.store(batch.bytes);
  under_way_.pop_front();
  return {};
}

// What makes up requests beside the lines: a run that differs in it cannot go on with another.
std::string Ingest::run_key(const std::string& path) const {
  const Arguments& arguments = session_.arguments;
  std::string key = arguments.server.value_or("") + '\n' + std::to_string(lines_max_);
  for (const auto* option : {&arguments.format, &arguments.delimiter, &arguments.transform})
    key += '\n' + option->value_or("");
  if (const auto labels = labels_of(session_, path, false))
    for (const auto& [name, value] : *labels)
      key.append("\n").append(name).append(":").append(value);
  return key;
}

void Ingest::count(const BatchSender::Outcome& outcome, const std::string& path) {
  accepted_.fetch_add(outcome.accepted);
  for (const std::string& hint : outcome.hints) {
    const std::size_t digits = std::min(hint.find_first_not_of("0123456789"), hint.size());
    std::uint64_t events = 0;
    std::from_chars(hint.data(), hint.data() + digits, events);
    const auto [known, is_new] = hints_.try_emplace(hint.substr(digits));
    known->second.events += events;
    if (!is_new) continue;
    // At once: who sends for hours wants to know it now.
    known->second.shown = events;
    progress_.clear();
    console_.hint(hint);
  }
  for (const BatchSender::RefusedLine& line : outcome.lines)
    show_refused(line.number, path, line.message);
  refused_ += outcome.refused - std::min<std::uint64_t>(outcome.refused, outcome.lines.size());
}

void Ingest::count_too_long(const std::vector<std::uint64_t>& lines, const std::string& path) {
  for (const std::uint64_t line : lines)
    show_refused(line, path, "the line is too long to be sent");
}

void Ingest::show_refused(std::uint64_t line, const std::string& path, const std::string& why) {
  constexpr std::uint64_t kShownMax = 10;
  if (++refused_ > kShownMax) return;
  progress_.clear();
  console_.error(path + ":" + std::to_string(line) + ": " + why);
}

int Ingest::failure(const Error& error, bool interrupted) {
  int code = kExitInterrupted;
  if (interrupted)
    console_.error("interrupted");
  else if (pipeline_.refusal())
    code = report_refusal(console_, *pipeline_.refusal());
  else
    code = report_failure(console_, error);
  // A line's own mistake is the server's to call one of the query; here it is only a failure.
  if (code == kExitQuery) code = kExitFailure;
  report_position();
  return code;
}

void Ingest::report_position() const {
  if (path_.empty()) return;
  const std::string line = std::to_string(committed_line_);
  console_.print(committed_line_ == 0 ? "no line of " + path_ + " is known to be committed"
                                      : "last committed line: " + line + " of " + path_);
  if (path_ != "standard input")
    console_.hint(
        "to resume, run the same command again within a day: lines that are stored already are not "
        "stored again");
}

void Ingest::report_summary(std::size_t files) const {
  const auto elapsed = std::chrono::steady_clock::now() - session_.started;
  const std::uint64_t accepted = accepted_.load();
  const double seconds = std::max(std::chrono::duration<double>(elapsed).count(), 1e-3);
  std::string text =
      "Ingested " + output::counted(accepted, "event") + " | " + output::counted(files, "file") +
      " | " + output::duration_text(elapsed) + " | " +
      output::counted(static_cast<std::uint64_t>(static_cast<double>(accepted) / seconds),
                      "event") +
      "/s";
  if (pipeline_.retries() > 0)
    text += " | " + output::counted(pipeline_.retries(), "repeated request");
  if (refused_ > 0) console_.error(output::counted(refused_, "line") + " refused");
  if (!session_.arguments.no_stats) console_.note(text);
  for (const auto& [words, hint] : hints_)
    if (hint.events > hint.shown) console_.hint(std::to_string(hint.events) + words);
  if (accepted == 0 && refused_ == 0) console_.hint("there was nothing to ingest");
}

std::string Ingest::progress_text(std::string_view time) const {
  std::string text = "ingested " + output::counted(accepted_.load(), "event");
  const std::uint64_t total = bytes_total_.load();
  constexpr std::uint64_t kWidth = 20;
  if (total > 0) {
    const std::uint64_t done = std::min(bytes_.load(), total) * kWidth / total;
    text += " [" + std::string(done, '#') + std::string(kWidth - done, '.') + "]";
  }
  return text + " | " + std::string(time);
}

}  // namespace

void declare_send_flags(FlagSet& flags, Arguments& arguments) {
  flags.value("--source", "LABEL", arguments.source,
              "set _source on every event (default: the file's path, or stdin)");
  flags.value("--index", "NAME", arguments.index, "target index (default main)");
  flags.value("--host", "NAME", arguments.host, "set host on every event");
  flags.value("--batch-size", "LINES", arguments.batch_size,
              "lines per request (default and maximum 5000)");
  flags.value("--timeout", "DURATION", arguments.timeout,
              "how long to retry a batch if the server is busy or unreachable (default 60s)");
  declare_time_field_flag(flags, arguments);
}

std::string source_label(const Session& session, const std::string& path) {
  if (session.arguments.source) return *session.arguments.source;
  if (const auto* usual = session.settings.find("default_source")) return usual->text;
  return path == "-" ? "stdin" : path;
}

Result<client::Headers> send_labels(const Session& session, const std::string& path) {
  return labels_of(session, path, false);
}

Result<std::size_t> send_batch_lines(const Session& session) { return batch_lines(session); }

Result<std::chrono::milliseconds> send_time_limit(const Session& session) {
  return retry_limit(session);
}

Result<std::vector<std::string>> paths_to_send(const Session& session) {
  std::vector<std::string> paths = session.arguments.positionals;
  if (paths.empty()) {
    if (session.streams.input != InputKind::kData)
      return Error{ErrorCode::kInvalidArgument, "no file given, and nothing on standard input"};
    paths = {"-"};
  }
  if (std::ranges::count(paths, "-") > 1)
    return Error{ErrorCode::kInvalidArgument, "standard input can be read only once"};
  return paths;
}

int send_files(const Session& session, const std::vector<std::string>& paths,
               const ConvertInput& convert) {
  const auto start = [&]() -> Result<int> {
    BatchSender::Options sender;
    sender.retry_max = TRY(retry_limit(session));
    const std::size_t lines = TRY(batch_lines(session));
    // All files are there and all labels fit before the first line goes out.
    for (const std::string& path : paths) {
      TRY(labels_of(session, path, false));
      TRY(InputFile::open(path));
    }
    return Ingest(session, TRY(client_options(session)), sender, lines, convert).run(paths);
  };
  const Result<int> code = start();
  return code.has_value() ? *code : report_failure(session.console, code.error());
}

}  // namespace lynxdb::cli
