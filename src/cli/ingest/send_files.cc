#include "cli/ingest/send_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <atomic>
#include <charconv>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <utility>

#include "cli/exit_code.h"
#include "cli/import/import_flags.h"
#include "cli/ingest/batch_pipeline.h"
#include "cli/ingest/file_bundles.h"
#include "cli/ingest/ingest_journal.h"
#include "cli/query/pipe_input.h"
#include "cli/query/query_watch.h"
#include "cli/remote/server_failure.h"
#include "cli/remote/server_target.h"
#include "cli/terminal/progress_line.h"
#include "platform/base/clock.h"
#include "platform/base/hash.h"
#include "platform/base/random_id.h"
#include "platform/base/units.h"
#include "query/files/members.h"
#include "query/files/shaped_stream.h"
#include "query/output/number_text.h"

namespace lynxdb::cli {
namespace {

constexpr std::size_t kLinesMax = 5000;
constexpr std::int64_t kSecondNs = 1'000'000'000;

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
  const auto& own = arguments.own<SendFlags>();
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
  if (own.host) TRY(add_label(labels, "X-Host", "--host", *own.host));
  if (arguments.lines) labels.emplace_back("X-Multiline", "false");
  return labels;
}

// A file that two places hold is sent once.
Result<query::Listing> files_to_send(const std::vector<std::string>& places) {
  query::Listing listing = TRY(query::list_places(places));
  if (places.size() > 1) {
    std::set<std::string> seen;
    std::erase_if(listing.files, [&](const auto& file) { return !seen.insert(file.path).second; });
  }
  return listing;
}

// One run of the command.
class Ingest {
 public:
  Ingest(const Session& session, const client::HttpClient::Options& client,
         const BatchSender::Options& sender, std::size_t lines_max, const ConvertInput& convert)
      : session_(session),
        console_(session.console),
        pipeline_(client, reporting_delays(sender)),
        bundles_(journal_, lines_max, std::bind_front(&Ingest::send_bundle, this)),
        lines_max_(lines_max),
        convert_(convert) {}

  int run(query::Listing listing);

 private:
  // The member being sent.
  struct Input {
    query::Member member;
    std::string name{};  // For messages.
    std::uint64_t key = 0;
    IngestJournal::Earlier earlier{};
    std::int64_t begun_ns = 0;
    bool has_level_11_cuts = true;
    ConvertedInput content{};

    // Its next batch may take hours.
    bool is_live() const { return member.file != nullptr && !member.is_stored; }
    std::int64_t written_s() const {
      const bool is_stdin = name == "standard input";
      return is_stdin ? 0 : std::max<std::int64_t>(member.written_ns.value_or(0) / kSecondNs, 0);
    }
  };
  struct SentBatch {
    std::string file;  // Where it ends.
    std::uint64_t last_line = 0;
    std::vector<std::uint64_t> too_long{};  // Lines that were left out of it.
    std::uint64_t bundle = 0;
    bool has_lost_files = false;
  };

  BatchSender::Options reporting_delays(BatchSender::Options sender);
  QueryWatch::Options watch_options();
  Result<> send_all();
  Result<> send_member(query::Member member);
  void recall(Input& input);
  Result<std::unique_ptr<query::ByteStream>> lines_of(const Input& input,
                                                      std::unique_ptr<query::ByteStream> bytes,
                                                      bool tells) const;
  Result<ConvertedInput> content_of(Input& input);
  LineBatches::Options batch_options(const Input& input);
  Result<bool> bundle(const Input& input, LineBatch& batch);
  Result<> send_bundle(client::Headers labels, LineBatch batch, std::uint64_t bundle);
  Result<> send_alone(const Input& input, std::optional<LineBatch> batch, LineBatches& batches);
  Result<> push(LineBatch batch, SentBatch sent);
  Result<> await_all();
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
  IngestJournal journal_{progress::default_directory("ingest"), [this](const std::string& text) {
                           progress_.clear();
                           console_.note("warning: " + text);
                         }};
  FileBundles bundles_;
  std::optional<client::Headers> bundle_labels_;  // While pipeline_ carries bundles.
  bool has_failed_ = false;                       // A batch has: no other may follow.
  std::deque<SentBatch> under_way_;
  const std::size_t lines_max_;
  const ConvertInput& convert_;
  query::Cancellation cancellation_;
  std::unique_ptr<query::Members> members_;
  const std::int64_t begun_ns_ = base::real_clock().wall_ns();
  std::size_t resumed_ = 0;
  std::atomic<std::uint64_t> files_{0};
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

int Ingest::run(query::Listing listing) {
  members_ =
      query::Members::of(std::make_shared<query::Listing>(std::move(listing)), cancellation_);
  std::optional<QueryWatch> watch(std::in_place, watch_options());
  // The batch under way gets its answer, so that we can say what is committed.
  watch->attach([this] {
    pipeline_.stop();
    cancellation_.cancel();
  });
  if (session_.streams.error_is_terminal && !session_.arguments.quiet)
    progress_.show([this](std::string_view time) { return progress_text(time); });
  Result<> sent = send_all();
  // What was read before a damaged file is still sent.
  if (!sent.has_value() && !has_failed_) {
    Result<> rest = cancellation_.cancelled() ? Result<>() : bundles_.flush();
    if (rest.has_value()) rest = await_all();
    if (!rest.has_value()) sent = std::move(rest);
  }
  progress_.stop();
  watch->detach();
  const bool interrupted = watch->interrupted();
  watch.reset();
  const query::SkippedFiles& skipped = members_->skipped();
  if (skipped.unreadable() > 0 && sent.has_value())
    sent = Error{ErrorCode::kIo, skipped.text(), "everything else was sent"};
  else if (skipped.unreadable() > 0)
    console_.error(skipped.text());
  else if (skipped.count() > 0)
    console_.hint(skipped.text());
  // Not before all are sent: whoever repeats the command names all of them again.
  if (sent.has_value()) sent = journal_.complete();
  if (!sent.has_value() && refused_ > 0)
    console_.error(output::counted(refused_, "line") + " refused");
  if (!sent.has_value()) return failure(sent.error(), interrupted);
  report_summary(files_);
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

Result<> Ingest::send_all() {
  TRY(journal_.load());
  while (std::optional<query::Member> member = TRY(members_->next())) {
    TRY(send_member(*std::move(member)));
    ++files_;
  }
  TRY(bundles_.flush());
  TRY(bundles_.finish());
  return await_all();
}

Result<> Ingest::send_member(query::Member member) {
  Input input{.member = std::move(member)};
  input.name = input.member.name == "stdin" ? "standard input" : input.member.name;
  if (path_.empty()) path_ = input.name;
  recall(input);
  input.content = TRY(content_of(input));
  LineBatches batches(*input.content.lines, input.is_live() ? input.member.file->descriptor() : -1,
                      batch_options(input));
  std::optional<LineBatch> batch = TRY(batches.next());
  if (batch && TRY(bundle(input, *batch))) batch = TRY(batches.next());
  if (batch) TRY(send_alone(input, std::move(batch), batches));
  count_too_long(batches.take_too_long(), input.name);
  return {};
}

// Finds what an interrupted run has sent of it.
void Ingest::recall(Input& input) {
  constexpr std::size_t kNamedMax = 3;
  if (const std::string& identity = input.member.identity; !identity.empty())
    input.key = base::xxh3(identity + ":" + run_key(input.member.source));
  input.earlier = journal_.take(input.key);
  const auto& sent = input.earlier.alone ? input.earlier.alone : input.earlier.bundled;
  input.begun_ns = sent ? sent->begun_ns() : begun_ns_;
  input.has_level_11_cuts = !sent || sent->has_level_11_cuts();
  if (sent && ++resumed_ <= kNamedMax)
    console_.hint(
        input.name +
        " is from an interrupted run: lines that are stored already are not stored again");
}

Result<std::unique_ptr<query::ByteStream>> Ingest::lines_of(
    const Input& input, std::unique_ptr<query::ByteStream> bytes, bool tells) const {
  const std::optional<event::Format> format =
      event::format_named(session_.arguments.sourcetype.value_or("auto"));
  return query::open_lines_of(std::move(bytes),
                              {.kinds = query::kinds_of(format.value_or(event::Format::kAuto)),
                               .name = input.name,
                               .tell =
                                   [this, tells](const std::string& what) {
                                     if (tells) console_.hint(what);
                                   },
                               .encoding = TRY(input_encoding(session_.arguments)),
                               .tell_loss = std::bind_front(&UnreadInput::add, session_.unread)});
}

Result<ConvertedInput> Ingest::content_of(Input& input) {
  query::Member& member = input.member;
  if (!convert_) return ConvertedInput{.lines = TRY(lines_of(input, member.take_bytes(), true))};
  const auto refuse = [this, &member](std::uint64_t line, const std::string& why) {
    show_refused(line, member.name, why);
  };
  return convert_({member.source, input.begun_ns, refuse, member.written_ns}, member.take_bytes());
}

LineBatches::Options Ingest::batch_options(const Input& input) {
  const bool is_json = convert_ || session_.arguments.sourcetype == "json";
  LineBatches::Options options{.lines_max = lines_max_,
                               .reads_arrays = is_json && !input.content.is_text,
                               .joins_lines = !session_.arguments.lines,
                               .written_ns = input.member.written_ns,
                               .name = input.member.name,
                               .cuts_at_level_10 = !input.has_level_11_cuts};
  for (const auto* sent : {&input.earlier.alone, &input.earlier.bundled})
    if (*sent)
      options.ends.insert(options.ends.end(), (*sent)->ends().begin(), (*sent)->ends().end());
  std::ranges::sort(options.ends);
  if (!convert_ && input.member.is_stored)
    options.open_again = [this, &input]() -> Result<std::unique_ptr<query::ByteStream>> {
      return lines_of(input, TRY(members_->read_again()), false);
    };
  return options;
}

// Takes a member's first batch if it belongs into a bundle. It goes the way that it went before.
Result<bool> Ingest::bundle(const Input& input, LineBatch& batch) {
  progress::SentFile record;
  record.set_key(input.key);
  record.set_lines_hash(base::xxh3(batch.body));
  record.add_ends(batch.numbers.back());
  record.set_begun_ns(input.begun_ns);
  record.set_has_level_11_cuts(input.has_level_11_cuts);
  if (input.earlier.bundled) {
    if (input.earlier.bundled->lines_hash() != record.lines_hash()) return false;
    record = *input.earlier.bundled;
  } else if (input.earlier.alone || !batch.is_last || input.is_live() || input.content.is_exact ||
             !bundles_.takes_next()) {
    return false;
  }
  const std::string& source = input.member.source;
  const bool is_by_file = !input.content.has_sources && source_label(session_, source) == source;
  client::Headers labels = TRY(
      labels_of(session_, source, is_by_file || input.content.has_sources, input.content.is_text));
  batch.files = {{.name = input.name,
                  .source = is_by_file ? source : "",
                  .written_ns = std::max<std::int64_t>(
                      batch.written_ns.value_or(input.written_s() * kSecondNs), 0)}};
  TRY(bundles_.add({std::move(batch), std::move(labels), record}));
  return true;
}

Result<> Ingest::send_bundle(client::Headers labels, LineBatch batch, std::uint64_t bundle) {
  if (batch.has_lost_files && journal_.was_committed(bundle)) {
    accepted_ += batch.event_count();
    return {};
  }
  if (bundle_labels_ != labels) {
    TRY(await_all());
    pipeline_.begin_input(bundle_labels_.emplace(std::move(labels)), {});
  }
  if (batch.has_lost_files)
    console_.hint(
        "some files of an unconfirmed request have changed or gone; check the counts of the "
        "others, from " +
        batch.files.front().name + " to " + batch.files.back().name);
  SentBatch sent{.file = batch.files.back().name,
                 .last_line = batch.numbers.back(),
                 .bundle = bundle,
                 .has_lost_files = batch.has_lost_files};
  return push(std::move(batch), std::move(sent));
}

Result<> Ingest::send_alone(const Input& input, std::optional<LineBatch> batch,
                            LineBatches& batches) {
  TRY(bundles_.flush());
  TRY(await_all());
  bundle_labels_.reset();
  path_ = input.name;
  committed_line_ = 0;
  progress::SentFile record;
  record.set_key(input.key);
  record.set_begun_ns(input.begun_ns);
  record.set_has_level_11_cuts(input.has_level_11_cuts);
  record.set_run(input.earlier.alone ? input.earlier.alone->run() : base::random_id());
  const ConvertedInput& content = input.content;
  client::Headers labels = TRY(labels_of(session_, input.member.source, content.has_sources,
                                         content.is_text || content.is_exact));
  if (content.is_exact) labels.emplace_back("X-Format", "exact");
  if (input.written_s() > 0) labels.emplace_back("X-Time", std::to_string(input.written_s()));
  // The id covers the lines, so a file that has changed since has other batches.
  pipeline_.begin_input(std::move(labels), [run = record.run()](const LineBatch& lines) {
    return fmt::format("cli-{}-{}-{:016x}", run, lines.numbers.front(), base::xxh3(lines.body));
  });
  for (bool is_new = !input.earlier.alone; batch; is_new = false) {
    if (batch->is_last) record.add_ends(batch->numbers.back());
    if (is_new || batch->is_last) TRY(journal_.add({&record, 1}));
    SentBatch sent{input.name, batch->numbers.back(), batches.take_too_long()};
    TRY(push(*std::move(batch), std::move(sent)));
    // A converter tells of its lines as it reads them.
    if (input.is_live() || convert_) TRY(await_oldest());
    batch = TRY(batches.next());
  }
  return await_all();
}

Result<> Ingest::push(LineBatch batch, SentBatch sent) {
  while (pipeline_.is_full()) TRY(await_oldest());
  bytes_ = members_->bytes_read();
  bytes_total_ = members_->bytes_total();
  under_way_.push_back(std::move(sent));
  pipeline_.push(std::move(batch));
  return {};
}

Result<> Ingest::await_all() {
  while (!under_way_.empty()) TRY(await_oldest());
  return {};
}

Result<> Ingest::await_oldest() {
  const Result<BatchSender::Outcome> outcome = pipeline_.pop();
  has_failed_ = true;
  if (!outcome.has_value()) return outcome.error();
  const SentBatch& batch = under_way_.front();
  if (batch.bundle != 0)
    TRY(journal_.commit(batch.bundle, batch.has_lost_files && !outcome->is_conflict));
  has_failed_ = false;
  path_ = batch.file;
  committed_line_ = batch.last_line;
  count(*outcome, path_);
  count_too_long(batch.too_long, path_);
  under_way_.pop_front();
  return {};
}

// What makes up requests beside the lines: a run that differs in it cannot go on with another.
std::string Ingest::run_key(const std::string& path) const {
  const Arguments& arguments = session_.arguments;
  const auto& own = arguments.own<ImportFlags>();
  std::string key = arguments.server.value_or("") + '\n' + std::to_string(lines_max_);
  for (const auto* option : {&arguments.format, &own.delimiter, &own.transform})
    key += '\n' + option->value_or("");
  if (arguments.encoding) key += "\nencoding:" + *arguments.encoding;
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
    show_refused(line.number, line.file.empty() ? path : line.file, line.message);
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
  if (journal_.can_resume() && path_ != "standard input" && !path_.starts_with("stdin/"))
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
  if (files_ > 1) text += " | " + output::counted(files_.load(), "file");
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
  auto& own = arguments.declare<SendFlags>();
  flags.value("--source", "LABEL", arguments.source,
              "set _source on every event (default: the file's path, or stdin)");
  flags.value("--index", "NAME", arguments.index, "target index (default main)");
  flags.value("--host", "NAME", own.host, "set host on every event");
  flags.value("--batch-size", "LINES", own.batch_size,
              "lines per request (default and maximum 5000)");
  flags.value("--timeout", "DURATION", arguments.timeout,
              "how long to retry a batch if the server is busy or unreachable (default 60s)");
  declare_encoding_flag(flags, arguments);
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

Result<std::size_t> send_batch_lines(const Session& session) {
  return number_flag(session.arguments.own<SendFlags>().batch_size, "--batch-size", kLinesMax, 1,
                     kLinesMax);
}

Result<std::chrono::milliseconds> send_time_limit(const Session& session) {
  return time_limit(session.arguments, std::chrono::seconds(60));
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
    sender.retry_max = TRY(send_time_limit(session));
    const std::size_t lines = TRY(send_batch_lines(session));
    // All files are there and all labels fit before the first line goes out.
    for (const std::string& path : paths) TRY(labels_of(session, path, false));
    query::Listing listing = TRY(files_to_send(paths));
    return Ingest(session, TRY(client_options(session)), sender, lines, convert)
        .run(std::move(listing));
  };
  return TRY(or_failure(session, start()));
}

}  // namespace lynxdb::cli
