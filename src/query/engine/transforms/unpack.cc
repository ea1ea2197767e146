#include <algorithm>
#include <deque>
#include <unordered_map>
#include <utility>

#include "data/event/attached_fields.h"
#include "data/formats/formats.h"
#include "platform/base/utf8.h"
#include "query/engine/transforms/transforms.h"
#include "query/execution/expression_memory.h"
#include "query/execution/interrupted.h"
#include "query/expression/buckets/time_bucket.h"
#include "query/expression/nodes/columns.h"
#include "query/expression/nodes/field.h"

namespace lynxdb::query {
namespace {

// The columns that the rows of one batch add.
class UnpackedColumns {
 public:
  explicit UnpackedColumns(std::size_t rows) : rows_(rows) {}

  // Returns false when the query's memory is used up, which ends it.
  bool add_row(std::size_t row, std::span<const formats::Field> fields) {
    touched_.clear();
    for (const formats::Field& field : fields) {
      Output* const output = output_of(field.name);
      if (output == nullptr) return false;
      if (output->pending.is_null()) touched_.push_back(output);
      if (output->pending.is_null() || field.replaces) output->pending = field.value;
    }
    for (Output* const output : touched_) {
      const event::ValueView value = std::exchange(output->pending, {});
      if (!take_expression_memory(made_bytes(value) - sizeof(event::Value))) return false;
      output->values.append_nulls(row - output->values.size());
      output->values.append(value);
    }
    return true;
  }

  void move_to(event::EventBatch& batch, const spl2::UnpackCommand& command) {
    for (Output& output : outputs_) {
      const std::string name = command.prefix + output.name;
      if (!can_be_unpacked(name)) continue;
      output.values.append_nulls(rows_ - output.values.size());
      std::vector<event::ColumnPtr> choices{output.values.finish()};
      if (const event::ColumnPtr* before = batch.find(name))
        choices.insert(command.keep_original ? choices.begin() : choices.end(), *before);
      batch.set(name, choices.size() == 1 ? choices.front() : first_present(choices));
    }
  }

 private:
  struct Output {
    std::string name;
    event::ColumnBuilder values{};
    event::ValueView pending{};  // Of the current row.
  };

  Output* output_of(std::string_view name) {
    if (const auto known = by_name_.find(name); known != by_name_.end()) return known->second;
    if (!take_expression_memory(sizeof(Output) + name.size() + rows_ * sizeof(std::string_view)))
      return nullptr;
    outputs_.push_back({std::string(name)});
    return by_name_[outputs_.back().name] = &outputs_.back();
  }

  const std::size_t rows_;
  std::deque<Output> outputs_;
  std::unordered_map<std::string_view, Output*> by_name_;
  std::vector<Output*> touched_;
};

class UnpackTransform final : public Transform {
 public:
  UnpackTransform(spl2::UnpackCommand command, formats::Parser parser, event::TimeZone zone,
                  std::int64_t now_ns)
      : command_(std::move(command)),
        selection_(command_.fields.begin(), command_.fields.end()),
        parser_(std::move(parser)),
        zone_(zone),
        now_ns_(now_ns) {}

  Result<event::EventBatch> apply(event::EventBatch batch) const override {
    const event::ColumnPtr texts = resolve_field(batch, command_.field);
    const event::ColumnPtr times = resolve_field(batch, event::kTime);
    formats::Fields fields(selection_);
    fields.set_zone(zone_);
    UnpackedColumns columns(batch.rows());
    for (std::size_t row = 0; row < batch.rows() && !interrupted(); ++row) {
      const event::ValueView time = times->view(row);
      fields.clear();
      fields.set_event_time(time.type() == event::Type::kTimestamp ? time.as_int() : now_ns_);
      parse(texts->view(row), fields);
      if (!columns.add_row(row, fields.all())) return batch;
    }
    columns.move_to(batch, command_);
    return batch;
  }
  std::string_view command() const override { return "unpack"; }

 private:
  // Of a list, the first element that fits.
  bool parse(event::ValueView value, formats::Fields& fields) const {
    if (value.type() == event::Type::kString) return parser_(value.as_string(), fields);
    if (value.type() != event::Type::kList)
      return !value.is_null() && parser_(fields.arena().copy(event::text(value)), fields);
    for (std::size_t i = 0; i < value.list_size(); ++i)
      if (parse(value.list_at(i), fields)) return true;
    return false;
  }

  const spl2::UnpackCommand command_;
  const formats::Selection selection_;
  const formats::Parser parser_;
  const event::TimeZone zone_;
  const std::int64_t now_ns_;
};

}  // namespace

bool can_be_unpacked(std::string_view name) {
  constexpr std::string_view kKept[] = {event::kTime,          event::kRaw,   event::kId,
                                        event::kSource,        event::kIndex, event::kSourcetype,
                                        event::kAttachedValues};
  // The names of internal columns are not UTF-8.
  return std::ranges::count(kKept, name) == 0 && base::is_utf8(name);
}

Result<TransformPtr> make_unpack(const spl2::UnpackCommand& command, std::int64_t now_ns) {
  formats::Parser parser = TRY(formats::make_parser(command.format, command.options));
  const event::TimeZone zone = TRY(zone_named(command.zone));
  return TransformPtr(std::make_shared<UnpackTransform>(command, std::move(parser), zone, now_ns));
}

}  // namespace lynxdb::query
