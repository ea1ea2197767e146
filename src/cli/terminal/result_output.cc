#include "cli/terminal/result_output.h"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <optional>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

#include "cli/query/pipe_input.h"
#include "query/files/listing.h"
#include "query/output/formula_guard.h"
#include "query/output/terminal_sink.h"
#include "query/spl2/syntax/ascii_case.h"

namespace lynxdb::cli {

namespace {

class CapturedOutput final : public output::ByteSink {
 public:
  explicit CapturedOutput(std::string& text) : text_(text) {}
  Result<> write(std::string_view bytes) override {
    text_ += bytes;
    return {};
  }
  Result<> commit() override { return {}; }

 private:
  std::string& text_;
};

class OutputAfterProgress final : public output::ByteSink {
 public:
  OutputAfterProgress(std::unique_ptr<output::ByteSink> out, ProgressLine& progress)
      : out_(std::move(out)), progress_(progress) {}
  Result<> write(std::string_view bytes) override {
    if (!bytes.empty()) progress_.stop();
    return out_->write(bytes);
  }
  Result<> commit() override { return out_->commit(); }
  bool reader_gone() const override { return out_->reader_gone(); }

 private:
  const std::unique_ptr<output::ByteSink> out_;
  ProgressLine& progress_;
};

std::string ending_of(const std::string& path) {
  return spl2::to_lower(std::filesystem::path(path).extension().string());
}

// Of `-o errors.csv`; nullopt when the ending says nothing.
std::optional<output::OutputFormat> format_of_file(const Session& session) {
  if (writes_to_standard_output(session)) return std::nullopt;
  const std::string ending = ending_of(*session.arguments.output);
  if (ending == ".csv") return output::OutputFormat::kCsv;
  if (ending == ".tsv") return output::OutputFormat::kTsv;
  if (ending == ".json" || ending == ".ndjson" || ending == ".jsonl")
    return output::OutputFormat::kNdjson;
  return std::nullopt;
}

// Also with --quiet: a script would otherwise pass on a file that its reader cannot open.
void warn_about_extension(const Session& session) {
  const std::string ending = ending_of(*session.arguments.output);
  const auto is_one_of = [&](std::string_view endings) {
    return endings.find(" " + ending + " ") != std::string_view::npos;
  };
  if (is_one_of(" .gz .tgz .zst .zip .xz .bz2 .lz4 .br .7z "))
    session.console.print(
        "warning: this file will not be compressed; for that, write ... | gzip >FILE");
  else if (is_one_of(" .xlsx .xls .ods "))
    session.console.print(
        "warning: this file will be text, not a workbook; for spreadsheets, use -o NAME.csv");
  else if (is_one_of(
               " .parquet .pq .avro .orc .arrow .feather .msgpack .cbor .bson .pb .db .sqlite "
               ".sqlite3 .duckdb .sql .xml .yaml .yml .toml .html .htm .md .pdf .png .svg .tar "))
    session.console.print(
        "warning: lynxdb does not write " + ending +
        " files, so this one will contain text (NDJSON by default); use .ndjson, .csv or .tsv");
}

// Under whatever name: through a link, a glob, or as standard input.
bool is_input(const Session& session, const std::string& path) {
  struct stat output{};
  if (::stat(path.c_str(), &output) != 0 || !S_ISREG(output.st_mode)) return false;
  const auto is_output = [&](const std::string& name) {
    struct stat input{};
    return (name == "-" ? ::fstat(STDIN_FILENO, &input) : ::stat(name.c_str(), &input)) == 0 &&
           input.st_dev == output.st_dev && input.st_ino == output.st_ino;
  };
  if (choose_mode(session) == Mode::kStandardInput) return is_output("-");
  const auto inputs = query::list_places(session.arguments.files);
  return inputs.has_value() &&
         std::ranges::any_of(inputs->files, is_output, &query::ListedFile::path);
}

Result<std::unique_ptr<output::ByteSink>> open_destination(const Session& session,
                                                           output::OwnColors colors) {
  if (writes_to_standard_output(session) && session.captured != nullptr)
    return std::unique_ptr<output::ByteSink>(std::make_unique<CapturedOutput>(*session.captured));
  if (writes_to_standard_output(session)) {
    std::unique_ptr<output::ByteSink> out =
        output::descriptor_sink(STDOUT_FILENO, "standard output");
    if (session.streams.output_is_terminal) out = output::terminal_sink(std::move(out), colors);
    return out;
  }
  if (is_input(session, *session.arguments.output))
    return Error{ErrorCode::kInvalidArgument,
                 "--output would replace " + *session.arguments.output + ", which the query reads",
                 "write to another file"};
  warn_about_extension(session);
  return TRY(output::file_sink(*session.arguments.output));
}

Result<std::unique_ptr<output::ByteSink>> open_delimited(const Session& session,
                                                         output::Delimited format) {
  std::unique_ptr<output::ByteSink> out =
      TRY(open_destination(session, output::OwnColors::kEscaped));
  if (session.arguments.escape_formulas) out = output::formula_guard_sink(std::move(out), format);
  return out;
}

}  // namespace

MakeWriter into(std::function<void(const event::EventBatch&)> take) {
  struct Taker final : output::Writer {
    Result<> write(const event::EventBatch& batch) override {
      on_batch(batch);
      return {};
    }
    std::function<void(const event::EventBatch&)> on_batch;
  } taker;
  taker.on_batch = std::move(take);
  return [taker](auto&&...) { return std::make_unique<Taker>(taker); };
}

bool writes_to_standard_output(const Session& session) {
  return !session.arguments.output || *session.arguments.output == "-";
}

Result<output::WriterOptions> writer_options(const Session& session) {
  std::string configured = session.settings.text("default_format", "auto");
  output::WriterOptions options;
  options.format = TRY(output::output_format_named(session.arguments.format.value_or(configured)));
  if (!session.arguments.format) options.format = format_of_file(session).value_or(options.format);
  if (session.arguments.own<ExportFlags>().exact) {
    using enum output::OutputFormat;
    const bool is_json =
        options.format == kAuto || options.format == kJson || options.format == kNdjson;
    if (!is_json && (session.arguments.format || format_of_file(session)))
      return Error{ErrorCode::kInvalidArgument, "--exact writes only NDJSON",
                   "leave out --format, and name the file NAME.ndjson"};
    options.format = kNdjson;
  }
  // What a command captures for itself may be in another format than what it prints.
  if (session.arguments.escape_formulas && session.captured == nullptr &&
      options.format != output::OutputFormat::kCsv && options.format != output::OutputFormat::kTsv)
    return Error{ErrorCode::kInvalidArgument, "--escape-formulas is only for csv and tsv",
                 "add --format csv, or write to a file with -o NAME.csv"};
  options.terminal = writes_to_standard_output(session) && session.streams.output_is_terminal;
  options.color = options.terminal && session.streams.color_wanted && !session.arguments.no_color;
  options.width = session.streams.output_width;
  return options;
}

Result<std::unique_ptr<output::ByteSink>> open_output(const Session& session) {
  using enum output::OutputFormat;
  const output::WriterOptions options = TRY(writer_options(session));
  if (options.format == kCsv) return open_delimited(session, output::Delimited::kCsv);
  if (options.format == kTsv) return open_delimited(session, output::Delimited::kTsv);
  const bool has_colors = options.color && (options.format == kAuto || options.format == kJson ||
                                            options.format == kTable);
  return open_destination(session,
                          has_colors ? output::OwnColors::kKept : output::OwnColors::kEscaped);
}

Result<std::unique_ptr<output::ByteSink>> open_output(const Session& session,
                                                      ProgressLine& progress) {
  std::unique_ptr<output::ByteSink> out = TRY(open_output(session));
  struct stat output{};
  if (writes_to_standard_output(session) && ::fstat(STDOUT_FILENO, &output) == 0 &&
      !S_ISREG(output.st_mode))
    out = std::make_unique<OutputAfterProgress>(std::move(out), progress);
  return out;
}

Result<std::unique_ptr<output::ByteSink>> open_csv_output(const Session& session) {
  return open_delimited(session, output::Delimited::kCsv);
}

std::string temporary_directory(const Session& session) {
  std::string configured = session.settings.text("query.spill_dir", "");
  if (!configured.empty()) return configured;
  // Spilling makes the directory that the configuration names; a mistyped variable must not make
  // any.
  const char* usual = std::getenv("TMPDIR");
  std::error_code unreadable;
  const bool is_usable = usual != nullptr && std::filesystem::is_directory(usual, unreadable);
  return is_usable ? usual : "/tmp";
}

}  // namespace lynxdb::cli
