#include "ingest/core/body_lines.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "data/event/parse/json_reader.h"
#include "data/input/encoding.h"
#include "data/input/json_members.h"
#include "data/input/json_responses.h"
#include "data/input/nul_runs.h"
#include "data/input/shape.h"
#include "data/input/table_header.h"
#include "platform/base/utf8.h"

namespace lynxdb::ingest {
namespace {

// What the sender leaves open.
input::Kinds kinds_of(const BodyHints& says) {
  std::optional<event::Format> format = event::format_named(says.sourcetype);
  if (!says.format.empty()) format = event::format_named(says.format);
  if (says.type == BodyType::kJsonLines) return input::Kinds::kLines;
  if (format == event::Format::kJson || says.type == BodyType::kJson) return input::Kinds::kJson;
  return format.value_or(event::Format::kAuto) == event::Format::kAuto ? input::Kinds::kAll
                                                                       : input::Kinds::kLines;
}

// Arrays are the parser's where it looks for them; it says what is wrong with their elements.
bool parser_reads_arrays(const BodyHints& says, std::string_view body) {
  if (says.format == "json" || says.sourcetype == "json") return true;
  if (says.lines_only || says.type == BodyType::kText) return false;
  if (says.type != BodyType::kUnknown) return true;
  // One that is only nearly JSON it would take for text.
  const Result<BodyPlan> plan = plan_body(says, body);
  return !plan.has_value() || plan->format == event::Format::kJson;
}

Body in_utf8(Body body, std::vector<std::string>& hints) {
  bool met_invalid = false;
  std::optional<std::string> converted = input::repaired_lines(body.view(), &met_invalid);
  if (met_invalid) hints.push_back(invalid_body_hint({}));
  return converted ? make_body(std::move(*converted)) : std::move(body);
}

// Release 0.11 opened the wrappers that find_records() knows, and else every `result` of Splunk.
bool is_opened_differently(std::string_view object) {
  using input::JsonRecords;
  const JsonRecords now = input::find_events(object, true);
  const JsonRecords then = input::find_records(object, true);
  bool has_result = false;
  if (then.found != JsonRecords::Found::kYes && input::is_search_result(object))
    input::for_each_member(object, [&](std::string_view name, std::string_view value) {
      has_result |= name == "result" && value.starts_with('{');
    });
  if (has_result) return now.form != JsonRecords::Form::kLines || now.lines.empty();
  const auto name = &input::JsonMember::name;
  return now.found != then.found || now.form != then.form || now.begin != then.begin ||
         now.open_objects != then.open_objects ||
         !std::ranges::equal(now.labels, then.labels, {}, name, name);
}

bool has_row_of_pairs(std::string_view array) {
  bool has_any = false;
  input::for_each_element(array, [&](std::string_view element) {
    has_any |= element.starts_with('[') && input::has_rows_of_pairs('[' + std::string(element));
  });
  return has_any;
}

bool are_opened_differently(std::string_view documents) {
  while (true) {
    documents.remove_prefix(std::min(documents.find_first_not_of(" \t\r\n\x1e"), documents.size()));
    if (documents.empty()) return false;
    event::JsonReader reader(documents);
    // After a syntax error, whatever might be a wrapper counts: twice is safer than lost.
    if (!reader.skip_value())
      return documents.find('[') != input::kNone || documents.find("\"preview\"") != input::kNone;
    const std::string_view value(documents.data(), reader.position());
    if (value.starts_with('{') ? is_opened_differently(value) : has_row_of_pairs(value))
      return true;
    documents.remove_prefix(value.size());
  }
}

// Release 0.11 took `@` for part of a column's name, as both take `~`.
bool at_signs_decide_table(std::string_view start, std::string_view head, bool is_all) {
  const auto begins_cell = [](std::string_view text, std::size_t at) {
    return at == 0 || std::string_view("\n,;\t|\" ").find(text[at - 1]) != input::kNone;
  };
  std::string masked;
  for (std::size_t at = head.find('@'); at != input::kNone; at = head.find('@', at + 1)) {
    if (!begins_cell(head, at) || (at > 0 && head.substr(at - 1, 3) == " @ ")) continue;
    if (masked.empty()) masked = start;
    masked[at] = '~';
  }
  if (masked.empty()) return false;
  const input::TableGuess now = input::guess_table(start, {.is_all = is_all});
  const input::TableGuess then = input::guess_table(masked, {.is_all = is_all});
  return now.is_table != then.is_table || now.dialect.delimiter != then.dialect.delimiter ||
         now.dialect.lines_above != then.dialect.lines_above;
}

// Release 0.11 took a header directly below another for a row, and so may have seen a table.
bool has_two_headers(std::string_view head) {
  for (const char delimiter : {',', ';', '\t', '|'}) {
    if (head.find(delimiter) == input::kNone) continue;
    const input::RecordSyntax syntax{.delimiter = delimiter, .is_padded = delimiter != '\t'};
    std::vector<input::TableCell> above;
    std::vector<input::TableCell> cells;
    for (std::string_view rest = head; !rest.empty();) {
      const std::size_t bytes = input::read_record(rest, syntax, true, cells);
      if (bytes == input::kNone || bytes == 0) break;
      rest.remove_prefix(bytes);
      if (input::is_blank(cells)) continue;
      const auto text = &input::TableCell::text;
      if (above.size() > 1 && input::look_at_header(above, syntax, false).is_likely &&
          !std::ranges::equal(above, cells, {}, text, text) &&
          input::HeaderChange(above).judge(cells) != input::HeaderChange::Verdict::kRow)
        return true;
      std::swap(above, cells);
    }
  }
  return false;
}

// Whether the two releases may disagree that `text` is a table, or on its header.
bool is_detected_differently(std::string_view text) {
  const std::string_view start = text.substr(0, input::kBeginningBytes);
  std::size_t end = 0;
  for (std::size_t lines = 0; lines < input::kTitlesMax + 3 && end < start.size(); ++lines) {
    end = std::min(start.find_first_not_of("\r\n", end), start.size());
    end = std::min(start.find('\n', end), start.size() - 1) + 1;
  }
  const std::string_view head = start.substr(0, end);
  return at_signs_decide_table(start, head, start.size() == text.size()) || has_two_headers(head);
}

// The converter of a table tells the rest.
bool is_read_differently(std::string_view text, input::Shape shape, input::Kinds kinds) {
  using input::Kind;
  const Kind kind = std::exchange(shape.kind, Kind::kLines);
  if (kind == Kind::kEventText) return true;
  if (kinds == input::Kinds::kLines || shape.has_pieces ||
      (kind != Kind::kLines && kind != Kind::kDocuments && kind != Kind::kTable))
    return false;
  std::string decoded;
  if (!shape.is_plain()) {
    const std::unique_ptr<input::Converter> decoder = input::make_converter(shape);
    decoder->take(text, decoded);
    decoder->end(decoded);
    text = decoded;
  }
  if (text.starts_with(base::kByteOrderMark)) text.remove_prefix(base::kByteOrderMark.size());
  if (kind == Kind::kDocuments) return are_opened_differently(text);
  const std::string_view json =
      text.substr(std::min(text.find_first_not_of(" \t\r\n"), text.size()), input::kBeginningBytes);
  if (json.starts_with('{'))
    return input::find_records(json, false).found == input::JsonRecords::Found::kYes;
  return kinds == input::Kinds::kAll && is_detected_differently(text);
}

// Release 0.11 ignored `charset=`, but recognised UTF-16 and Windows-1252.
bool is_decoded_differently(std::string_view body, std::string_view decoded) {
  return input::guess_encoding(body.substr(0, input::kBeginningBytes)).is_utf8() &&
         input::lines_in_utf8(body).value_or(std::string(body)) != decoded;
}

}  // namespace

std::string invalid_body_hint(const input::Encoding& encoding) {
  return input::invalid_bytes_hint(encoding,
                                   "charset= in Content-Type, or lynxdb ingest --encoding");
}

Result<BodyLines> body_in_lines(Body body, const BodyHints& says, bool has_batch_id,
                                std::size_t bytes_max, std::vector<std::string>& hints) {
  input::LabelledText labelled = input::decode_labelled(body.view(), says.charset);
  bool differs =
      has_batch_id && labelled.utf8 && is_decoded_differently(body.view(), *labelled.utf8);
  if (labelled.utf8) body = make_body(*std::move(labelled.utf8));
  if (!labelled.hint.empty()) hints.push_back(std::move(labelled.hint));
  if (says.is_part) return BodyLines{in_utf8(std::move(body), hints), differs};
  const std::string_view text = body.view();
  const input::Beginning beginning{.text = text.substr(0, input::kBeginningBytes),
                                   .is_all = text.size() <= input::kBeginningBytes,
                                   .kinds = kinds_of(says)};
  input::Shape shape = TRY(input::look_at(beginning));
  differs = differs || (has_batch_id && is_read_differently(text, shape, beginning.kinds));
  if (shape.kind == input::Kind::kArray && parser_reads_arrays(says, text))
    shape.kind = input::Kind::kLines;
  if (shape.is_plain()) return BodyLines{in_utf8(std::move(body), hints), differs};

  constexpr std::size_t kPieceBytes = std::size_t{1} << 20U;
  const std::unique_ptr<input::Converter> converter = input::make_converter(shape);
  std::string lines;
  for (std::size_t at = 0; at < text.size(); at += kPieceBytes) {
    converter->take(text.substr(at, kPieceBytes), lines);
    if (lines.size() <= std::max(bytes_max, text.size())) continue;
    hints.push_back("the body was not converted: as lines, " + input::description(shape) +
                    " would be larger than " + std::to_string(bytes_max) +
                    " bytes; send it in parts, or with lynxdb ingest");
    return BodyLines{in_utf8(std::move(body), hints), differs};
  }
  converter->end(lines);
  if (converter->met_invalid_bytes()) hints.push_back(invalid_body_hint(shape.encoding));
  if (const input::Trouble trouble = converter->trouble(); trouble.places > 0)
    hints.push_back("errors in the body: " + std::to_string(trouble.places) +
                    "; the first: " + trouble.first);
  return BodyLines{make_body(std::move(lines)), differs || converter->differs_from_level_10()};
}

}  // namespace lynxdb::ingest
