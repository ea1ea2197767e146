// patterns: workers count the messages' templates; these become patterns once all counts are
// together.
#include <unordered_map>
#include <utility>

#include "base/ascii.h"
#include "base/hash.h"
#include "groups/compile_spec.h"
#include "patterns/template.h"
#include "query/operators/pattern_rows.h"
#include "query/rows/row_spool.h"
#include "query/stages/stage.h"

namespace lynxdb::query {
namespace {

using event::EventBatch;

// Names that no event has.
const std::string kMessageField = "message" + std::string(250, '_');
const std::string kTemplateField = "template" + kMessageField;

// A long one ends behind a word: half a word would make a pattern of its own.
std::string_view head_of_message(std::string_view text) {
  constexpr std::size_t kCharactersMax = 1024;
  while (!text.empty() && base::is_space(text.front())) text.remove_prefix(1);
  text = text.substr(0, text.find('\n'));
  for (std::size_t at = 0, characters = 0; text.size() > kCharactersMax && at < text.size(); ++at)
    if ((static_cast<unsigned char>(text[at]) & 0xc0U) != 0x80U && characters++ == kCharactersMax)
      text = text.substr(0, std::min(at, text.rfind(' ', at)));
  while (!text.empty() && base::is_space(text.back())) text.remove_suffix(1);
  return text;
}

event::ColumnPtr messages_of(const EventBatch& batch, const std::vector<std::string>& fields) {
  const auto columns = resolve_fields(batch, fields);
  event::ColumnBuilder messages;
  messages.reserve(batch.rows());
  for (const event::ColumnPtr& column : columns) messages.add_owner(column);
  for (std::size_t row = 0; row < batch.rows(); ++row) {
    event::ValueView value;
    for (std::size_t i = 0; i < columns.size() && value.is_null(); ++i)
      value = columns[i]->view(row);
    if (value.is_null())
      messages.append_null();
    else if (value.type() == event::Type::kString)
      messages.append_borrowed_string(head_of_message(value.as_string()));
    else
      messages.append_string(head_of_message(event::text(value)));
  }
  return messages.finish();
}

event::ColumnPtr templates_of(const event::ColumnPtr& messages) {
  if (messages->kind() == event::Kind::kNull) return messages;
  const auto hash = [](std::string_view text) { return base::xxh3(text); };
  std::unordered_map<std::string_view, std::uint32_t, decltype(hash)> known;
  event::Arena masked_texts;
  patterns::ValueMasker masker;
  event::ColumnBuilder templates;
  std::vector<std::uint32_t> codes(messages->size());
  for (std::size_t row = 0; row < codes.size(); ++row) {
    if (messages->is_null(row)) continue;
    const std::string_view masked = masker.mask(messages->string_values()[row]);
    auto found = known.find(masked);
    if (found == known.end()) {
      found = known.emplace(masked_texts.copy(masked), static_cast<std::uint32_t>(templates.size()))
                  .first;
      templates.append_string(patterns::template_of_masked(masked));
    }
    codes[row] = found->second;
  }
  return event::Column::dictionary(std::move(codes), templates.finish(), messages->null_bitmap());
}

}  // namespace

Result<StagePtr> make_stage(const spl2::PatternsCommand& command, const CompileContext& context) {
  AggregationSpec spec;
  spec.command = "patterns";
  const std::vector<std::string> columns = command.columns();
  for (const std::string& field : command.by) {
    if (std::ranges::count(columns, field) > 1)
      return Error{ErrorCode::kInvalidArgument,
                   "patterns: the result has a column '" + field + "' of its own",
                   "rename " + field + " AS another_name"};
    spec.keys.push_back(TRY(field_key(field, context)));
  }
  spec.keys_by_text = command.by.size();
  spec.keys.push_back({TRY(field_key(kTemplateField, context)).expr, "pattern"});
  spec.calls = {TRY(field_call("count", "", "count")),
                TRY(field_call("min", "_time", "first_seen")),
                TRY(field_call("max", "_time", "last_seen")),
                TRY(field_call("newest", kMessageField, "sample"))};
  spec.prepare = [fields = command.text_fields()](EventBatch batch) {
    const event::ColumnPtr messages = messages_of(batch, fields);
    batch.set(kMessageField, messages);
    batch.set(kTemplateField, templates_of(messages));
    return std::vector{std::move(batch)};
  };
  return make_finishing_stage(
      std::move(spec),
      [command](const OpenPipeline& groups, Execution& execution) -> Result<OperatorPtr> {
        return std::move(TRY(join_templates({groups}, command, execution)).front());
      });
}

}  // namespace lynxdb::query
