#include "cli/import/transformed_lines.h"

#include <algorithm>
#include <array>
#include <utility>
#include <variant>

#include "query/engine/plan/rewrite.h"
#include "query/engine/run/command_compiler.h"
#include "query/output/writer.h"
#include "query/spl2/command_table.h"
#include "query/spl2/parser.h"
#include "query/spl2/syntax/ascii_case.h"

namespace lynxdb::cli {
namespace {

class StringSink final : public output::ByteSink {
 public:
  explicit StringSink(std::string& out) : out_(out) {}
  Result<> write(std::string_view bytes) override {
    out_ += bytes;
    return {};
  }
  Result<> commit() override { return {}; }

 private:
  std::string& out_;
};

// `level=error | ...`, as a query may begin. Not `evil x=1`, which was meant as a command.
bool begins_with_search(std::string_view text) {
  if (text.starts_with("NOT ") || text.find_first_of("\"'(") == 0) return true;
  const std::size_t word_end = text.find_first_of(" \t\r\n=!<>|");
  const std::size_t next = text.find_first_not_of(" \t\r\n", word_end);
  return word_end != 0 && next != std::string_view::npos &&
         std::string_view("=!<>").find(text[next]) != std::string_view::npos;
}

// The server reads `"v":1.0` as 1 unless a space follows it: see event::with_marked_zero().
void append_with_marked_zeros(std::string_view json, std::string& out) {
  bool is_in_string = false;
  std::size_t copied = 0;
  for (std::size_t at = 0; at < json.size(); ++at) {
    const char c = json[at];
    if (c == '"') is_in_string = !is_in_string;
    if (c == '\\') ++at;
    if (is_in_string || (c != ',' && c != '}') || !json.substr(0, at).ends_with(".0")) continue;
    out.append(json.substr(copied, at - copied)) += ' ';
    copied = at;
  }
  out += json.substr(copied);
}

// Without a pipe, only the listed commands and those that may lead a query are commands. The names
// of the others, such as `keep` and `parse`, begin a search (docs/guide/load-files.md).
bool needs_pipe(std::string_view word) {
  constexpr std::array kWithoutPipe = {
      "accum",   "addcoltotals", "addtotals", "bucket",      "chart",    "compare",    "context",
      "convert", "delta",        "extract",   "facets",      "filldown", "makemv",     "mvexpand",
      "nomv",    "patterns",     "regex",     "replace",     "reverse",  "spath",      "spotlight",
      "strcat",  "transpose",    "unroll",    "fieldformat", "foreach",  "iplocation", "json",
      "kv",      "lookup",       "rangemap",  "select"};
  const std::string lower = spl2::to_lower(word);
  return spl2::is_command(lower) && !spl2::is_leading_command(lower) &&
         std::ranges::find(kWithoutPipe, lower) == kWithoutPipe.end();
}

// Written as behind a query, or as a query. A first word that is near no command begins a search.
Result<spl2::Query> parse_transform(const std::string& given) {
  const std::size_t begin = std::min(given.find_first_not_of(" \t\r\n"), given.size());
  const bool has_pipe = given[begin] == '|';
  const std::string text = given.substr(has_pipe ? begin + 1 : begin);
  const std::string word = text.substr(0, text.find_first_of(" \t\r\n|"));
  const bool is_search = !has_pipe && (begins_with_search(text) || needs_pipe(word));
  auto parsed = spl2::parse((is_search ? "| search " : "| ") + text);
  using Errors = std::vector<spl2::ParseError>;
  if (const auto* errors = std::get_if<Errors>(&parsed);
      errors != nullptr && !has_pipe && !text.starts_with("not ") &&
      !spl2::is_command(spl2::to_lower(word)) && errors->at(0).span.offset == 2 &&
      (errors->at(0).suggestion.empty() || needs_pipe(errors->at(0).suggestion)))
    parsed = spl2::parse("| search " + text);
  if (const auto* errors = std::get_if<Errors>(&parsed))
    return Error{ErrorCode::kInvalidArgument, "--transform: " + errors->at(0).message,
                 text.starts_with("not ") ? "the operators are AND, OR and NOT, in upper case"
                 : errors->at(0).suggestion.empty() ? ""
                                                    : "did you mean: " + errors->at(0).suggestion};
  return std::get<spl2::Query>(std::move(parsed));
}

}  // namespace

Result<ImportTransform> read_transform(const std::string& text, std::int64_t now_ns, bool is_text) {
  const spl2::Query parsed = TRY(parse_transform(text));
  // Neither the line as it was, nor what the server will say of it.
  const spl2::Query last = TRY(parse_transform(is_text ? "fields - _index, _sourcetype"
                                                       : "fields - _index, _sourcetype, _raw"));
  std::vector<spl2::Command> commands = parsed.main->commands;
  commands.push_back(last.main->commands.front());
  query::CompileContext context;
  context.now_ns = now_ns;
  std::vector<query::TransformPtr> steps;
  for (const spl2::Command& command : commands) {
    if (!query::is_transform(command))
      return Error{ErrorCode::kInvalidArgument,
                   "--transform: " + std::string(command.name) + " needs more than one event",
                   "commands such as eval, rex, where, rename and fields see one at a time"};
    steps.push_back(TRY(query::compile_transform(command, context)));
  }
  std::vector<std::string> hints;
  for (const spl2::Hint& hint : parsed.hints) hints.push_back(hint.message);
  return ImportTransform{std::move(steps), std::move(hints),
                         query::MissingFields(*parsed.main, query::Shape(), {})};
}

TransformedLines::TransformedLines(std::unique_ptr<query::ByteStream> input,
                                   ImportTransform transform, const event::ParserOptions& parser,
                                   std::optional<std::int64_t> written_ns,
                                   std::function<void(const std::string&)> hint)
    : ConvertedLines(std::move(input)),
      transform_(std::move(transform)),
      watch_(transform_.fields.watch()),
      hint_(std::move(hint)),
      written_ns_(written_ns),
      parser_(parser),
      probe_(parser) {}

Result<> TransformedLines::take_lines(std::string_view lines, std::string& out) {
  if (!traits_) traits_ = probe_.traits_of(lines, written_ns_);
  if (!traits_->starts.joins()) return take_events(lines, out);
  last_event_ += lines;
  const std::size_t whole = last_event_.size() > kRecordBytesMax
                                ? last_event_.size()
                                : traits_->starts.last_start(last_event_);
  TRY(take_events(std::string_view(last_event_).substr(0, whole), out));
  last_event_.erase(0, whole);
  return {};
}

Result<> TransformedLines::end_lines(std::string& out) {
  TRY(take_events(last_event_, out));
  if (first_fields_.empty()) return {};
  for (const std::string& hint : transform_.fields.hints(first_fields_, true, false)) hint_(hint);
  return {};
}

Result<> TransformedLines::take_events(std::string_view lines, std::string& out) {
  if (lines.empty()) return {};
  const auto text = std::make_shared<std::string>(lines);
  text->append(event::EventParser::kPaddingBytes, '\n');
  const event::ParsedChunk parsed =
      parser_.parse(std::string_view(*text).substr(0, lines.size()), text,
                    {.traits = &*traits_, .time_before_ns = time_before_ns_});
  if (parsed.last_time_ns) time_before_ns_ = parsed.last_time_ns;
  if (!parsed.errors.empty()) return Error{ErrorCode::kParse, parsed.errors.front().message};
  event::EventBatch batch = parsed.batch;
  if (first_fields_.empty())
    for (const event::Field& field : batch.fields()) first_fields_.insert(field.name);
  if (watch_ != nullptr) batch = TRY(watch_->apply(std::move(batch)));
  for (const query::TransformPtr& step : transform_.steps) {
    if (batch.rows() == 0) return {};
    batch = TRY(step->apply(std::move(batch)));
  }
  if (batch.rows() == 0) return {};
  std::string json;
  StringSink sink(json);
  output::OutputBuffer buffer(sink);
  const std::unique_ptr<output::Writer> writer = output::make_ndjson_writer(buffer);
  TRY(writer->write(batch));
  TRY(writer->finish());
  TRY(buffer.flush());
  append_with_marked_zeros(json, out);
  return {};
}

}  // namespace lynxdb::cli
