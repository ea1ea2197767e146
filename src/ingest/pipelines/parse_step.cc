// `parse`: detects the format of a field's text, as for a line of a file, and adds its fields.
#include <algorithm>
#include <optional>
#include <span>
#include <utility>

#include "data/event/attached_fields.h"
#include "data/event/kubernetes_names.h"
#include "data/event/parse/event_parser.h"
#include "data/event/parse/field_edits.h"
#include "data/event/parse/held_lines.h"
#include "data/event/parse/shipper_names.h"
#include "ingest/core/body.h"
#include "ingest/pipelines/columns.h"
#include "ingest/pipelines/step.h"
#include "query/expression/nodes/field.h"

namespace lynxdb::pipelines {
namespace {

bool has_visible_text(event::ValueView value) {
  return value.type() == event::Type::kString &&
         std::ranges::any_of(value.as_string(), [](unsigned char c) { return c > ' '; });
}

// One line for each row.
ingest::Body lines_to_parse(const event::Column& texts, std::span<const std::uint32_t> rows) {
  std::string lines;
  for (const std::uint32_t row : rows) {
    std::string_view text = texts.view(row).as_string();
    text.remove_prefix(std::min(text.find_first_not_of("\r\n"), text.size()));
    // A text of several lines is one event, as a shipper's message is. JSON may be indented.
    if (!text.starts_with('{') && text.find('\n') != std::string_view::npos) {
      lines += R"({"fields":{},"event":)";
      event::append_json_string(text.substr(0, text.find_last_not_of("\r\n") + 1), lines);
      lines += "}\n";
      continue;
    }
    const auto begin = static_cast<std::ptrdiff_t>(lines.size());
    lines += text;
    if (text.find('\n') != std::string_view::npos)
      std::replace(lines.begin() + begin, lines.end(), '\n', ' ');
    lines += '\n';
  }
  return ingest::make_body(std::move(lines));
}

// Null where the parser found no time and fell back on `fallback_ns`.
event::ColumnPtr found_times(const event::Column& times, std::int64_t fallback_ns) {
  event::NullBitmap missing;
  for (std::size_t row = 0; row < times.size(); ++row)
    if (times.int_values()[row] == fallback_ns) missing.set(row);
  return event::Column::timestamps({times.int_values().begin(), times.int_values().end()},
                                   std::move(missing));
}

// Which of an event's values came from its shipper, as far as the event still shows that.
class ShipperFields {
 public:
  explicit ShipperFields(const event::EventBatch& batch)
      : batch_(batch), cut_off_(batch.find(event::kTruncatedField)) {
    if (const event::ColumnPtr* names = batch.find(event::kAttachedNames))
      attached_.emplace(**names);
  }

  RowMask rows_of(const std::string& name) const {
    RowMask rows(batch_.rows(), true);
    const auto has_name = [&](const auto& names) { return std::ranges::count(names, name) > 0; };
    if (name.starts_with("kubernetes.") || name.starts_with("k8s.") || name == "tenant" ||
        name == event::kTruncatedField ||
        std::ranges::any_of(event::kKubernetesSpellings, has_name))
      return rows;
    const event::ColumnPtr* const lost = batch_.find(std::string(event::kLinePrefix) + name);
    const bool is_origin = !is_built_in(name) && event::describes_origin(name, {}, {}) &&
                           std::ranges::count(event::kLineHolders, name) == 0;
    rows.filter([&](std::size_t row) {
      // An event that was cut off may have lost the line's value.
      return has_value(lost, row) ||
             (is_origin &&
              (has_value(cut_off_, row) || (attached_ && attached_->is_attached(name, row))));
    });
    return rows;
  }

 private:
  static bool has_value(const event::ColumnPtr* column, std::size_t row) {
    return column != nullptr && !(*column)->is_null(row);
  }
  const event::EventBatch& batch_;
  const event::ColumnPtr* const cut_off_;
  std::optional<event::AttachedFields> attached_;
};

// The event's namespace, pod and container also win over other spellings of these.
void keep_spellings(const event::EventBatch& parsed, std::span<const std::uint32_t> rows,
                    const event::EventBatch& batch, event::FieldEdits& kept) {
  for (const auto& spellings : event::kKubernetesSpellings) {
    for (const std::string_view name : spellings) {
      const event::ColumnPtr* const claimed = parsed.find(name);
      for (std::size_t i = 0; claimed != nullptr && i < rows.size(); ++i) {
        const auto is_present = [&](std::string_view other) {
          return !batch.cell(other, rows[i]).is_null();
        };
        if ((*claimed)->is_null(i) || is_present(name)) continue;
        if (const auto rival = std::ranges::find_if(spellings, is_present);
            rival != spellings.end())
          kept.yield_to(rows[i], name, *rival);
      }
    }
  }
}

// Parsing a line again must not give it the fields of its shipper.
event::FieldEdits origin_to_keep(const event::EventBatch& parsed,
                                 std::span<const std::uint32_t> rows,
                                 const event::EventBatch& batch) {
  const ShipperFields shipper(batch);
  event::FieldEdits kept;
  for (const event::Field& field : parsed.fields()) {
    const std::string& name = field.name;
    const event::ColumnPtr* const before = batch.find(name);
    if (before == nullptr) continue;
    const RowMask of_shipper = shipper.rows_of(name);
    for (std::size_t i = 0; i < rows.size(); ++i) {
      if (field.column->is_null(i) || (*before)->is_null(rows[i]) || !of_shipper.test(rows[i]))
        continue;
      const event::ValueView value = (*before)->view(rows[i]);
      kept.set(rows[i], name, value);
      if (!event::have_same_text(value, field.column->view(i)))
        kept.keep_line_value(rows[i], name, field.column->view(i));
    }
  }
  keep_spellings(parsed, rows, batch, kept);
  return kept;
}

class ParseStep final : public Step {
 public:
  ParseStep(std::string field, const Environment& environment) : field_(std::move(field)) {
    options_.zone = environment.zone;
    options_.fields_max = environment.fields_max;
    options_.joins_lines = false;
    options_.is_for_storage = true;
    // The event has a time already: a date that the text only mentions must not replace it.
    options_.oldest_guess_ns = event::kNoGuesses;
    options_.index = "main";  // Ignores an envelope's index, which may be invalid.
  }

  StepOutcome apply(Work& work, const RowMask& selected) const override {
    const event::ColumnPtr texts = query::resolve_field(work.batch, field_);
    RowMask with_text = selected;
    with_text.filter([&](std::size_t row) { return has_visible_text(texts->view(row)); });
    const std::vector<std::uint32_t> rows = with_text.selected();
    if (rows.empty()) return {};
    event::ParserOptions options = options_;
    // Times without a year are near the event's own. No log line has this odd nanosecond.
    options.receipt_ns =
        (*work.batch.find(event::kTime))->view(rows.back()).as_int() / 1000 * 1000 + 1;
    event::EventParser parser(options);
    std::vector<event::EventBatch> parsed;
    StepOutcome outcome{.failed = RowMask(selected.rows(), false),
                        .why = "the text is not an event, or exceeds a limit on fields"};
    parse(parser, *texts, rows, parsed, outcome.failed);
    with_text.subtract(outcome.failed);
    outcome.changed = with_text.count();
    if (parsed.empty()) return outcome;
    const event::EventBatch fields = parsed.size() == 1 ? parsed.front() : event::concat(parsed);
    const std::vector<std::uint32_t> parsed_rows = with_text.selected();
    event::FieldEdits origin = origin_to_keep(fields, parsed_rows, work.batch);
    adopt(fields, parsed_rows, options.receipt_ns, work.batch);
    std::move(origin).apply(work.batch);
    return outcome;
  }

 private:
  // The parser may skip a line, or join pieces of a container's line. Halving finds those rows.
  static void parse(event::EventParser& parser, const event::Column& texts,
                    std::span<const std::uint32_t> rows, std::vector<event::EventBatch>& parsed,
                    RowMask& failed) {
    const ingest::Body lines = lines_to_parse(texts, rows);
    event::ParsedChunk chunk = parser.parse(lines.view(), lines.bytes, {.is_rest = true});
    if (chunk.batch.rows() + chunk.unfit_rows.size() == rows.size()) {
      for (const std::uint32_t row : chunk.unfit_rows) failed.set(rows[row]);
      if (chunk.batch.rows() > 0) parsed.push_back(std::move(chunk.batch));
      return;
    }
    if (rows.size() == 1) return failed.set(rows.front());
    parse(parser, texts, rows.first(rows.size() / 2), parsed, failed);
    parse(parser, texts, rows.subspan(rows.size() / 2), parsed, failed);
  }

  static void adopt(const event::EventBatch& parsed, std::span<const std::uint32_t> rows,
                    std::int64_t fallback_ns, event::EventBatch& batch) {
    for (const event::Field& field : parsed.fields())
      if (field.name == event::kTime)
        set_present_rows(batch, field.name, rows, found_times(*field.column, fallback_ns));
      else if (!is_built_in(field.name))
        set_present_rows(batch, field.name, rows, field.column);
  }

  const std::string field_;
  event::ParserOptions options_;
};

}  // namespace

Result<StepPtr> make_parse_step(const std::string& field, const Environment& environment) {
  if (field.empty() || field.find_first_of("|*") != std::string::npos)
    return Error{ErrorCode::kInvalidArgument, "`parse` takes the name of one field",
                 "for example, parse: message"};
  return StepPtr(std::make_unique<ParseStep>(field, environment));
}

}  // namespace lynxdb::pipelines
