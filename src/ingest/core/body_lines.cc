#include "ingest/core/body_lines.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include "data/input/encoding.h"
#include "data/input/event_text.h"
#include "data/input/nul_runs.h"
#include "data/input/shape.h"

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

Body in_utf8(Body body, const Rules& rules, std::vector<std::string>& hints) {
  bool met_invalid = false;
  std::optional<std::string> converted = rules.is_before_level_9()
                                             ? input::lines_in_utf8(body.view())
                                             : input::repaired_lines(body.view(), &met_invalid);
  if (met_invalid) hints.push_back(invalid_body_hint({}));
  return converted ? make_body(std::move(*converted)) : std::move(body);
}

// Judges by the beginning only.
bool is_read_otherwise_now(input::Beginning beginning, const input::Shape& frozen) {
  if (beginning.kinds == input::Kinds::kLines) return false;
  beginning.is_frozen = false;
  // Trying every delimiter again would cost a small request as much as parsing it.
  if (frozen.kind == input::Kind::kLines && !beginning.text.starts_with('@') &&
      !input::EventText::begins(beginning.text))
    beginning.kinds = input::Kinds::kJson;
  const Result<input::Shape> now = input::look_at(beginning);
  if (!now.has_value() || now->kind != frozen.kind) return true;
  if (frozen.kind != input::Kind::kDocuments && frozen.kind != input::Kind::kTable) return false;
  const auto lines_of = [&](const input::Shape& shape) {
    const std::unique_ptr<input::Converter> converter = input::make_converter(shape);
    std::string lines;
    converter->take(beginning.text, lines);
    converter->end(lines);
    return lines;
  };
  return lines_of(*now) != lines_of(frozen);
}

}  // namespace

std::string invalid_body_hint(const input::Encoding& encoding) {
  return input::invalid_bytes_hint(encoding,
                                   "charset= in Content-Type, or lynxdb ingest --encoding");
}

Result<Body> body_in_lines(Body body, const BodyHints& says, const Rules& rules, bool has_batch_id,
                           std::size_t bytes_max, std::vector<std::string>& hints) {
  input::LabelledText labelled = input::decode_labelled(body.view(), says.charset);
  if (labelled.utf8) body = make_body(*std::move(labelled.utf8));
  if (!labelled.hint.empty()) hints.push_back(std::move(labelled.hint));
  if (says.is_part) return in_utf8(std::move(body), rules, hints);
  const std::string_view text = body.view();
  const input::Beginning beginning{.text = text.substr(0, input::kBeginningBytes),
                                   .is_all = text.size() <= input::kBeginningBytes,
                                   .kinds = kinds_of(says),
                                   .before_level_9 = rules.is_before_level_9(),
                                   .is_frozen = has_batch_id};
  input::Shape shape = TRY(input::look_at(beginning));
  if (has_batch_id && is_read_otherwise_now(beginning, shape))
    hints.emplace_back(
        "a body with a batch id is split into events as in release 0.10, which misreads this one; "
        "send it with lynxdb ingest, without the id, or as application/x-ndjson if it is JSON "
        "lines");
  if (shape.kind == input::Kind::kArray && parser_reads_arrays(says, text))
    shape.kind = input::Kind::kLines;
  if (shape.is_plain()) return in_utf8(std::move(body), rules, hints);

  constexpr std::size_t kPieceBytes = std::size_t{1} << 20U;
  const std::unique_ptr<input::Converter> converter = input::make_converter(shape);
  std::string lines;
  for (std::size_t at = 0; at < text.size(); at += kPieceBytes) {
    converter->take(text.substr(at, kPieceBytes), lines);
    if (lines.size() <= std::max(bytes_max, text.size())) continue;
    hints.push_back("the body was not converted: as lines, " + input::description(shape) +
                    " would be larger than " + std::to_string(bytes_max) +
                    " bytes; send it in parts, or with lynxdb ingest");
    return in_utf8(std::move(body), rules, hints);
  }
  converter->end(lines);
  if (converter->met_invalid_bytes()) hints.push_back(invalid_body_hint(shape.encoding));
  if (const input::Trouble trouble = converter->trouble(); trouble.places > 0)
    hints.push_back("errors in the body: " + std::to_string(trouble.places) +
                    "; the first: " + trouble.first);
  return make_body(std::move(lines));
}

}  // namespace lynxdb::ingest
