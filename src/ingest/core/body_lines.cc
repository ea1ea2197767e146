#include "ingest/core/body_lines.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "data/event/parse/json_reader.h"
#include "data/input/encoding.h"
#include "data/input/json_responses.h"
#include "data/input/nul_runs.h"
#include "data/input/shape.h"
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

// Release 0.11 opened the wrappers that find_records() knows, and the results of Splunk.
bool is_opened_differently(std::string_view object) {
  const input::JsonRecords now = input::find_events(object, true);
  if (input::is_search_result(object) && !now.lines.empty()) return false;
  const input::JsonRecords then = input::find_records(object, true);
  return now.found != then.found || now.form != then.form || now.begin != then.begin;
}

// Text that is not JSON counts as a difference: storing it twice is safer than guessing.
bool are_opened_differently(std::string_view documents) {
  while (true) {
    documents.remove_prefix(std::min(documents.find_first_not_of(" \t\r\n\x1e"), documents.size()));
    if (documents.empty()) return false;
    event::JsonReader reader(documents);
    if (!reader.skip_value()) return true;
    const std::string_view value(documents.data(), reader.position());
    if (value.starts_with('{') ? is_opened_differently(value) : input::has_rows_of_pairs(value))
      return true;
    documents.remove_prefix(value.size());
  }
}

// For tables, the converter tells.
bool is_read_differently(std::string_view text, const input::Shape& shape, input::Kinds kinds) {
  if (shape.kind == input::Kind::kEventText) return true;
  std::string decoded;
  if (shape.kind == input::Kind::kDocuments && !shape.encoding.is_utf8()) {
    const auto decoder = input::make_converter({.encoding = shape.encoding});
    decoder->take(text, decoded);
    decoder->end(decoded);
    text = decoded;
  }
  if (text.starts_with(base::kByteOrderMark)) text.remove_prefix(base::kByteOrderMark.size());
  if (shape.kind == input::Kind::kDocuments) return are_opened_differently(text);
  if (shape.kind != input::Kind::kLines || shape.has_pieces || kinds == input::Kinds::kLines)
    return false;
  text = text.substr(0, input::kBeginningBytes);
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
  return text.starts_with('{') &&
         input::find_records(text, false).found == input::JsonRecords::Found::kYes;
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
