// The steps `drop` and `route`, and the choice among all steps.
#include <unordered_map>
#include <utility>

#include "ingest/pipelines/columns.h"
#include "ingest/pipelines/step.h"
#include "platform/base/index_name.h"
#include "platform/base/text.h"
#include "query/expression/nodes/field.h"
#include "query/expression/nodes/values.h"

namespace lynxdb::pipelines {
namespace {

class DropStep final : public Step {
 public:
  StepOutcome apply(Work& work, const RowMask& rows) const override {
    work.live.subtract(rows);
    return {.changed = rows.count()};
  }
};

class RouteStep final : public Step {
 public:
  // The name is parts[0], the field parts[1], parts[2], and so on.
  RouteStep(std::vector<std::string> parts, ingest::IndexLimit* limit)
      : parts_(std::move(parts)), limit_(parts_.size() > 1 ? limit : nullptr) {
    std::string fields;
    for (std::size_t i = 1; i < parts_.size(); i += 2)
      fields += (i == 1 ? "'" : " or '") + parts_[i] + "'";
    missing_ = "the field " + fields + " is missing or empty";
    invalid_ = "the value of " + fields + " does not make a valid index name";
  }

  StepOutcome apply(Work& work, const RowMask& rows) const override {
    std::vector<event::ColumnPtr> values;
    for (std::size_t i = 1; i < parts_.size(); i += 2)
      values.push_back(query::resolve_field(work.batch, parts_[i]));
    StepOutcome outcome{.failed = RowMask(rows.rows(), false)};
    std::unordered_map<std::string, Target> targets;
    event::ColumnBuilder names;
    std::vector<std::uint32_t> routed;
    std::vector<std::uint32_t> codes;
    std::string name;
    const Target* target = nullptr;
    for (const std::uint32_t row : rows.selected()) {
      if (target == nullptr || !values.empty()) {
        make_name(values, row, name);
        const auto [known, is_new] = targets.try_emplace(name);
        if (is_new) known->second = target_of(name, names);
        target = &known->second;
      }
      if (target->obstacle.empty()) {
        routed.push_back(row);
        codes.push_back(target->code);
        continue;
      }
      outcome.failed.set(row);
      outcome.reasons.push_back(target->obstacle);
    }
    reserve_fallbacks(**work.batch.find(event::kIndex), outcome.failed);
    outcome.changed = routed.size();
    if (!routed.empty())
      set_rows(work.batch, event::kIndex, routed,
               event::Column::dictionary(std::move(codes), names.finish()));
    return outcome;
  }

 private:
  struct Target {
    std::string_view obstacle{};  // Empty: events can go there.
    std::uint32_t code = 0;
  };

  // Empty if a field is.
  void make_name(std::span<const event::ColumnPtr> values, std::size_t row,
                 std::string& name) const {
    constexpr std::size_t kTooLongBytes = 129;
    name = parts_.front();
    std::string scratch;
    for (std::size_t i = 0; i < values.size(); ++i) {
      const event::ValueView value = values[i]->view(row);
      const std::string_view text = value.is_null() ? "" : query::text_of(value, scratch);
      if (text.empty()) return name.clear();
      name.append(text.substr(0, kTooLongBytes)).append(parts_[2 * i + 2]);
    }
  }

  Target target_of(const std::string& name, event::ColumnBuilder& names) const {
    if (name.empty()) return {missing_};
    if (!base::is_index_name(name)) return {invalid_};
    if (limit_ != nullptr && !limit_->reserve(name, ingest::IndexLimit::Use::kRouted))
      return {"there are too many indexes to create another"};
    names.append_string(name);
    return {.code = static_cast<std::uint32_t>(names.size() - 1)};
  }

  // If all events were routed so far, the index that they are sent to is new and needs room too.
  void reserve_fallbacks(const event::Column& indexes, const RowMask& rows) const {
    std::string last;
    for (const std::uint32_t row : rows.selected())
      if (limit_ != nullptr && last != indexes.view(row).as_string())
        limit_->reserve(last = indexes.view(row).as_string(), ingest::IndexLimit::Use::kFallback);
  }

  const std::vector<std::string> parts_;
  ingest::IndexLimit* const limit_;  // A fixed name is limited like one that a sender chose.
  std::string missing_;
  std::string invalid_;
};

Result<StepPtr> make_route_step(const std::string& index, const Environment& environment) {
  std::vector<std::string> parts;
  std::string shortest;  // Of its names. Braces that are left make it invalid.
  std::string_view rest = index;
  for (std::size_t open = 0; (open = rest.find("{{")) != std::string_view::npos;) {
    const std::size_t close = rest.find("}}", open);
    const std::string_view field = base::trim(rest.substr(open + 2, close - open - 2));
    if (close == std::string_view::npos || field.empty() || field.starts_with('.') ||
        field.find_first_of("{}*|\" ") != std::string_view::npos)
      break;
    shortest += parts.emplace_back(rest.substr(0, open)) + "x";
    parts.emplace_back(field);
    rest.remove_prefix(close + 2);
  }
  shortest += parts.emplace_back(rest);
  // Without a fixed beginning, a sender could choose any index.
  if (!base::is_index_name(shortest) || index.starts_with('_') || parts.front().empty())
    return Error{
        ErrorCode::kInvalidArgument, "cannot route to '" + index + "'",
        "begin with a letter or digit, and use only those, '_', '.', '-' and fields, as in "
        "app-{{namespace}}; names that begin with '_' are internal"};
  return StepPtr(std::make_unique<RouteStep>(std::move(parts), environment.indexes));
}

}  // namespace

std::string_view to_string(StepSpec::Kind kind) {
  constexpr std::string_view kNames[] = {"parse", "run", "mask", "drop", "route"};
  return kNames[static_cast<std::size_t>(kind)];
}

Result<StepPtr> make_step(const StepSpec& spec, const Environment& environment) {
  switch (spec.kind) {
    case StepSpec::Kind::kParse:
      return make_parse_step(spec.text, environment);
    case StepSpec::Kind::kRun:
      return make_run_step(spec.text, environment);
    case StepSpec::Kind::kMask:
      return make_mask_step(spec.mask);
    case StepSpec::Kind::kRoute:
      return make_route_step(spec.text, environment);
    case StepSpec::Kind::kDrop:
      break;
  }
  return StepPtr(std::make_unique<DropStep>());
}

}  // namespace lynxdb::pipelines
