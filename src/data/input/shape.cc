#include "data/input/shape.h"

#include <array>
#include <utility>
#include <vector>

#include "data/event/parse/array_lines.h"
#include "data/event/parse/json_reader.h"
#include "data/input/binary_files.h"
#include "data/input/container_pieces.h"
#include "data/input/event_text.h"
#include "data/input/event_xml.h"
#include "data/input/exact_format.h"
#include "data/input/flow_log.h"
#include "data/input/journal_export.h"
#include "data/input/json_documents.h"
#include "data/input/json_records.h"
#include "data/input/json_responses.h"
#include "data/input/nul_runs.h"
#include "data/input/table_lines.h"
#include "data/input/table_record.h"
#include "data/input/w3c_lines.h"
#include "platform/base/text.h"
#include "platform/base/utf8.h"

namespace lynxdb::input {
namespace {

using Found = JsonRecords::Found;

constexpr std::string_view kSpaces = " \t\r\n";
constexpr char kRecordSeparator = '\x1e';

struct KindGuess {
  Kind kind = Kind::kLines;
  bool more_could_tell = false;
};

// `text` begins with `[`.
KindGuess look_at_array(std::string_view text) {
  const std::size_t next = text.find_first_not_of(kSpaces, 1);
  if (next == kNone) return {.more_could_tell = true};
  if (text[next] != '{' && text[next] != ']') return {};
  // The lines of a log may begin with their context: `[] started`, `[{user=amy}] started`.
  event::JsonReader reader(text);
  if (reader.skip_value()) {
    const auto end = static_cast<std::size_t>(reader.position() - text.data());
    const std::size_t behind = text.find_first_not_of(" \t\r", end);
    const bool is_context =
        behind != kNone && behind > end && behind < text.find('\n') && text[behind] != '[';
    return {.kind = is_context ? Kind::kLines : Kind::kArray};
  }
  const std::size_t mark = text.find_first_of("=:\"'\n", next);
  return {.kind = mark != kNone && text[mark] == '=' ? Kind::kLines : Kind::kArray};
}

bool begins_with_wrapper(std::string_view text) {
  for (bool is_first = true; !text.empty(); is_first = false) {
    const JsonRecords records = find_events(text, false);
    if (records.found == Found::kMoreCouldTell)
      return !is_first || find_records(text, false).found == Found::kYes || is_search_result(text);
    if (records.form != JsonRecords::Form::kEmpty)
      return records.found == Found::kYes || is_search_result(text);
    text.remove_prefix(std::min(text.find_first_not_of(kSpaces, records.begin), text.size()));
  }
  return true;
}

// `text` begins with `{`.
KindGuess look_at_object(std::string_view text) {
  const std::size_t next = text.find_first_not_of(kSpaces, 1);
  if (next == kNone) return {.more_could_tell = true};
  if (text[next] != '"' && text[next] != '}') return {};
  if (begins_with_wrapper(text)) return {.kind = Kind::kDocuments};

  const std::size_t line_end = text.find('\n');
  event::JsonReader reader(text);
  if (!reader.skip_value()) {
    if (is_cut_at(reader.position(), text.data() + text.size()))
      return {.kind = Kind::kDocuments, .more_could_tell = true};
    // A brace in a line of its own and a name: a mistake in this document is none of the others'.
    event::JsonReader members(text.substr(1));
    event::JsonString name;
    const bool is_document = line_end < next && members.read_name(name);
    return {.kind = is_document ? Kind::kDocuments : Kind::kLines};
  }
  const auto end = static_cast<std::size_t>(reader.position() - text.data());
  if (line_end < end) return {.kind = Kind::kDocuments};
  // Firehose puts documents one behind the other.
  const std::size_t behind = text.find_first_not_of(" \t\r", end);
  return {.kind = behind != kNone && text[behind] == '{' ? Kind::kDocuments : Kind::kLines};
}

KindGuess look_at_json(std::string_view text) {
  text = text.substr(std::min(text.find_first_not_of(kSpaces), text.size()));
  if (text.empty()) return {.more_could_tell = true};
  if (has_rows_of_pairs(text)) return {.kind = Kind::kDocuments};
  if (text.front() == '[') return look_at_array(text);
  if (text.front() == kRecordSeparator) return {.kind = Kind::kDocuments};
  return text.front() == '{' ? look_at_object(text) : KindGuess{};
}

// Lines that each look like a JSON object, more than may stand above a table's rows. To try every
// delimiter on them would take longer than to parse a small request.
bool begins_with_objects(std::string_view text) {
  constexpr std::size_t kLinesMin = kTitlesMax + 3;  // With `sep=;`, the header and one row.
  for (std::size_t lines = 0; lines < kLinesMin; ++lines) {
    const std::size_t end = text.find('\n');
    if (end == kNone) return false;
    const std::string_view line = text.substr(0, end);
    if (!line.starts_with("{\"") || !(line.ends_with('}') || line.ends_with("}\r"))) return false;
    text.remove_prefix(end + 1);
  }
  return true;
}

// Comments at the beginning, of which one names columns.
KindGuess look_at_comments(std::string_view text) {
  while (text.starts_with('#')) {
    const std::size_t line_end = text.find('\n');
    if (line_end == kNone) return {.more_could_tell = true};
    if (W3cLines::names_columns(text.substr(0, line_end))) return {.kind = Kind::kW3c};
    text.remove_prefix(line_end + 1);
  }
  return {.more_could_tell = text.empty()};
}

// Formats of single programs, which their first bytes tell.
KindGuess look_at_start(std::string_view text) {
  if (text.empty()) return {.more_could_tell = true};
  const char first = text.front();
  if (first == '#') return look_at_comments(text);
  constexpr std::size_t kTellingBytes = 24;
  if ((first == '_' || first == '<') && text.size() < kTellingBytes && text.find('\n') == kNone)
    return {.more_could_tell = true};
  if (first == '_' && JournalExport::begins(text)) return {.kind = Kind::kJournal};
  if ((first == '<' || first == ' ' || first == '\r' || first == '\n') && EventXml::begins(text))
    return {.kind = Kind::kEventXml};
  if (!FlowLogLines::may_begin_with(first)) return {};
  const bool is_flow_log = FlowLogLines::is_first_line(text.substr(0, text.find('\n')));
  return {.kind = is_flow_log ? Kind::kFlowLog : Kind::kLines};
}

std::string in_utf8(std::string_view text, const Encoding& encoding) {
  std::string out;
  Decoder(encoding).take(text, out);
  return out;
}

// Pieces that pass two converters.
class Chain final : public Converter {
 public:
  Chain(std::unique_ptr<Converter> first, std::unique_ptr<Converter> second)
      : first_(std::move(first)), second_(std::move(second)) {}

  void take(std::string_view piece, std::string& out) override {
    between_.clear();
    first_->take(piece, between_);
    second_->take(between_, out);
  }
  void end(std::string& out) override {
    between_.clear();
    first_->end(between_);
    second_->take(between_, out);
    second_->end(out);
  }
  Trouble trouble() const override { return second_->trouble(); }
  bool differs_from_level_10() const override { return second_->differs_from_level_10(); }
  bool met_invalid_bytes() const override { return first_->met_invalid_bytes(); }

 private:
  std::unique_ptr<Converter> first_;
  std::unique_ptr<Converter> second_;
  std::string between_;
};

class Elements final : public Converter {
 public:
  void take(std::string_view piece, std::string& out) override { lines_.take(piece, out); }
  void end(std::string& out) override { lines_.end(out); }

 private:
  event::ArrayLines lines_;
};

std::unique_ptr<Converter> decoder(const Encoding& encoding) {
  if (encoding.is_utf8()) return std::make_unique<Windows1252Converter>();
  return std::make_unique<Decoder>(encoding);
}

std::string_view name_of(char delimiter) {
  if (delimiter == ',') return "commas";
  if (delimiter == ';') return "semicolons";
  if (delimiter == '\t') return "tabs";
  return delimiter == '|' ? "bars" : "other characters";
}

// Null if the text is the lines already.
std::unique_ptr<Converter> lines_converter(const Shape& shape,
                                           std::span<const std::string> needles) {
  if (shape.kind == Kind::kArray) return std::make_unique<Elements>();
  if (shape.kind == Kind::kDocuments) return std::make_unique<JsonDocuments>();
  if (shape.kind == Kind::kTable) return std::make_unique<TableLines>(shape.table, needles);
  if (shape.kind == Kind::kW3c) return std::make_unique<W3cLines>();
  if (shape.kind == Kind::kFlowLog) return std::make_unique<FlowLogLines>();
  if (shape.kind == Kind::kEventXml) return std::make_unique<EventXml>();
  if (shape.kind == Kind::kEventText) return std::make_unique<EventText>();
  return shape.has_pieces ? std::make_unique<ContainerPieces>() : nullptr;
}

}  // namespace

Result<Shape> look_at(const Beginning& beginning) {
  std::string_view text = beginning.text;
  // A named format or encoding says that it is text.
  const bool is_said_text = beginning.kinds == Kinds::kLines || !beginning.encoding.is_utf8();
  if (const auto binary = is_said_text ? binary_file(text) : sure_binary_file(text))
    return Error{ErrorCode::kInvalidArgument, "this is " + std::string(binary->what) + ", not text",
                 std::string(binary->advice)};
  Shape shape{.encoding = guess_encoding(text, beginning.encoding)};
  std::string decoded;
  if (!shape.encoding.is_utf8()) {
    TRY(Encoding::named(shape.encoding.name()));  // The system may lack its module.
    text = decoded = in_utf8(text, shape.encoding);
  }
  if (text.starts_with(base::kByteOrderMark)) text.remove_prefix(base::kByteOrderMark.size());
  if (auto lines = without_nul_runs(text)) {
    shape.has_nul_runs = true;
    text = decoded = *std::move(lines);
  }
  // A lone CR may yet get its LF.
  const std::size_t cr = text.find('\r');
  shape.has_cr_lines = cr != kNone && cr + 1 < text.size() && text.find('\n') == kNone;
  if (shape.has_cr_lines) {
    std::string lines;
    LineEndConverter().take(text, lines);
    text = decoded = std::move(lines);
  }
  const bool is_all = beginning.is_all;
  const bool may_wait = !is_all && beginning.text.size() < kBeginningBytes;
  if (beginning.kinds == Kinds::kLines) {
    shape.more_could_tell = shape.has_cr_lines && may_wait;
    return shape;
  }

  if (is_exact_export(text)) return shape;
  shape.has_pieces = ContainerPieces::begins(text);
  if (shape.has_pieces) return shape;

  KindGuess found = look_at_json(text);
  if (beginning.kinds == Kinds::kAll && found.kind == Kind::kLines && !found.more_could_tell) {
    found = look_at_start(text);
    if (EventText::begins(text)) found = {.kind = Kind::kEventText};
    const bool may_be_table = beginning.is_named_table || !begins_with_objects(text);
    if (found.kind == Kind::kLines && !found.more_could_tell && may_be_table) {
      const TableGuess guess =
          guess_table(text, {.is_all = is_all, .is_expected = beginning.is_named_table});
      shape.table = guess.dialect;
      found.kind = guess.is_table == IsTable::kYes ? Kind::kTable : Kind::kLines;
      found.more_could_tell = guess.is_table == IsTable::kMoreCouldTell;
    }
  }
  shape.kind = found.kind;
  shape.more_could_tell = (found.more_could_tell || shape.has_cr_lines) && may_wait;
  // An object that never ends is text.
  if (found.more_could_tell && is_all) shape.kind = Kind::kLines;
  return shape;
}

Shape table_shape(std::string_view start, std::optional<char> delimiter, const Encoding& named) {
  Shape shape{.encoding = guess_encoding(start, named), .kind = Kind::kTable};
  std::string decoded;
  if (!shape.encoding.is_utf8()) start = decoded = in_utf8(start, shape.encoding);
  if (start.starts_with(base::kByteOrderMark)) start.remove_prefix(base::kByteOrderMark.size());
  shape.table = dialect_of(start, delimiter);
  return shape;
}

std::string description(const Shape& shape) {
  const std::string_view encoding =
      shape.encoding.newline().size() == 2 ? "UTF-16" : shape.encoding.name();
  std::string text = shape.encoding.is_utf8() ? "" : std::string(encoding) + ", ";
  if (shape.has_cr_lines) text += "CR line endings, ";
  // In the order of Kind.
  constexpr std::array<std::string_view, 9> kKindNames = {"lines",
                                                          "a JSON array",
                                                          "JSON documents",
                                                          "a table with ",
                                                          "a log with a fields header",
                                                          "an AWS flow log",
                                                          "a systemd journal export",
                                                          "Windows event XML",
                                                          "Windows events as text"};
  if (shape.kind == Kind::kLines && shape.has_pieces) return text + "a container log";
  text += kKindNames.at(static_cast<std::size_t>(shape.kind));
  if (shape.kind != Kind::kTable) return text;
  text += name_of(shape.table.delimiter);
  return text += shape.table.has_decimal_commas ? " and decimal commas" : "";
}

std::unique_ptr<Converter> make_converter(const Shape& shape,
                                          std::span<const std::string> needles) {
  // Its values have lengths in bytes.
  if (shape.kind == Kind::kJournal) return std::make_unique<JournalExport>();
  std::unique_ptr<Converter> text = decoder(shape.encoding);
  if (shape.has_cr_lines)
    text = std::make_unique<Chain>(std::move(text), std::make_unique<LineEndConverter>());
  text = std::make_unique<Chain>(std::move(text), std::make_unique<NulRunConverter>());
  std::unique_ptr<Converter> lines = lines_converter(shape, needles);
  if (lines == nullptr) return text;
  return std::make_unique<Chain>(std::move(text), std::move(lines));
}

bool names_table(std::string_view path) {
  for (const std::string_view packed : {".gz", ".zst", ".bz2", ".xz", ".lzma"})
    if (path.ends_with(packed)) path.remove_suffix(packed.size());
  if (path.size() < 4) return false;
  const std::string extension = base::lower_case(path.substr(path.size() - 4));
  return extension == ".csv" || extension == ".tsv";
}

}  // namespace lynxdb::input
