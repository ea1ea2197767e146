// `mask`: a cheap pass over the columns picks the events that may hold a secret, and only those are
// looked at closely.
#include <algorithm>
#include <cmath>
#include <functional>
#include <utility>

#include "data/event/parse/copied_names.h"
#include "data/event/stream_marks.h"
#include "ingest/pipelines/columns.h"
#include "ingest/pipelines/masks/event_mask.h"
#include "ingest/pipelines/masks/field_name.h"
#include "ingest/pipelines/step.h"
#include "platform/base/ascii.h"
#include "platform/base/text_search.h"

namespace lynxdb::pipelines {
namespace {

using event::Column;
using event::EventBatch;

// Marks the rows of `undecided` in which a value may match, by removing them.
class Prefilter {
 public:
  Prefilter(const Finders& finders, RowMask& undecided) : finders_(finders), undecided_(undecided) {
    std::size_t digits = Finder::kNoNumbers;
    for (const FinderPtr& finder : finders)
      digits = std::min(digits, finder->traits().number_digits_min);
    reads_numbers_ = digits != Finder::kNoNumbers;
    if (reads_numbers_ && digits > 0) number_min_ = std::pow(10.0, static_cast<double>(digits - 1));
  }

  // `raw`, unless null, was checked before: its slices need no check.
  void check(const Column& column, const Column* raw) {
    switch (column.kind()) {
      case event::Kind::kString:
        return check_strings(column, raw);
      case event::Kind::kDictionary:
        return check_dictionary(column);
      case event::Kind::kInt:
        return check_numbers(column, column.int_values());
      case event::Kind::kFloat:
        return check_numbers(column, column.float_values());
      case event::Kind::kList:
      case event::Kind::kMixed:
        return undecided_.filter([&](std::size_t row) { return !may_match(column.view(row)); });
      default:
        return;
    }
  }

 private:
  void check_strings(const Column& column, const Column* raw) {
    const std::span<const std::string_view> texts = column.string_values();
    const std::string_view* const lines = raw == nullptr ? nullptr : raw->string_values().data();
    column.null_bitmap().for_each_present(texts.size(), [&](std::size_t row) {
      const bool is_slice = lines != nullptr &&
                            std::greater_equal<>()(texts[row].data(), lines[row].data()) &&
                            std::less<>()(texts[row].data(), lines[row].data() + lines[row].size());
      if (!is_slice && undecided_.test(row) && may_hold_secret(finders_, texts[row]))
        undecided_.clear(row);
    });
  }

  void check_dictionary(const Column& column) {
    std::vector<std::uint8_t> matches;
    for (const std::string_view entry : column.dictionary()->string_values())
      matches.push_back(may_hold_secret(finders_, entry) ? 1 : 0);
    if (std::ranges::count(matches, 1) == 0) return;
    undecided_.filter(
        [&](std::size_t row) { return column.is_null(row) || matches[column.codes()[row]] == 0; });
  }

  template <typename Number>
  void check_numbers(const Column& column, std::span<const Number> numbers) {
    if (!reads_numbers_) return;
    for (std::size_t row = 0; row < numbers.size(); ++row)
      if (std::abs(static_cast<double>(numbers[row])) >= number_min_ && undecided_.test(row) &&
          may_match(column.view(row)))
        undecided_.clear(row);
  }

  bool may_match(event::ValueView value) {
    if (value.type() == event::Type::kString) return may_hold_secret(finders_, value.as_string());
    if (value.type() == event::Type::kList) {
      for (std::size_t i = 0; i < value.list_size(); ++i)
        if (may_match(value.list_at(i))) return true;
      return false;
    }
    if (!reads_numbers_ ||
        (value.type() != event::Type::kInt && value.type() != event::Type::kFloat))
      return false;
    text_.clear();
    event::append_text(value, text_);
    return may_hold_secret(finders_, text_);
  }

  const Finders& finders_;
  RowMask& undecided_;
  bool reads_numbers_ = false;
  double number_min_ = 0;
  std::string text_;
};

// `password` names the fields password, user.password and password.old, in any case.
bool names_field(std::string_view wanted, std::string_view field) {
  if (event::alias_target(wanted) == field) return true;
  for (std::size_t at = 0; at + wanted.size() <= field.size();) {
    const std::size_t end = at + wanted.size();
    if ((end == field.size() || field[end] == '.') &&
        std::ranges::equal(wanted, field.substr(at, wanted.size()), {}, base::to_lower,
                           base::to_lower))
      return true;
    at = std::min(field.find('.', at), field.size()) + 1;
  }
  return false;
}

class MaskStep final : public Step {
 public:
  MaskStep(MaskSpec spec, Finders finders)
      : spec_(std::move(spec)),
        names_(spec_.fields.begin(), spec_.fields.end()),
        finders_(std::move(finders)) {}

  StepOutcome apply(Work& work, const RowMask& rows) const override {
    const EventBatch before = work.batch;
    std::vector<FieldRole> roles;
    for (const event::Field& field : before.fields()) roles.push_back(role_of(field.name, work));
    const RowMask unknown = rows_missing_their_field(work, rows);
    RowMask suspects = candidates(before, roles, rows);
    suspects.unite(unknown);
    RowMask changed(rows.rows(), false);
    StepOutcome outcome{.failed = changed};
    SearchReserve reserve;
    if (suspects.any()) {
      EventMask mask(before, roles, finders_, spec_.with, reserve);
      for (const std::uint32_t row : suspects.selected()) {
        const EventMask::Outcome masked = mask.mask(row, unknown.test(row));
        if (masked == EventMask::Outcome::kMasked) changed.set(row);
        if (masked == EventMask::Outcome::kFailed) outcome.failed.set(row);
      }
      mask.write_to(work.batch);
    }
    if (spec_.fields.empty()) mask_names(work.batch, rows, reserve, changed);
    outcome.why = reserve.has_run_out
                      ? "the pattern took too long, so all values were replaced; avoid .* in its "
                        "optional parts and alternatives"
                      : "the secrets could not be located, so all values were replaced";
    outcome.changed = changed.count();
    return outcome;
  }

  void mask_message(std::string& text) const override {
    SearchReserve reserve;
    text = masked_text(finders_, text, spec_.with, reserve);
  }

 private:
  bool has_pattern() const { return !spec_.pattern.empty() || !spec_.preset.empty(); }
  bool is_named(std::string_view field) const {
    return std::ranges::any_of(
        spec_.fields, [field](const std::string& name) { return names_field(name, field); });
  }

  bool is_covered(std::string_view field) const {
    return is_named(field) || std::ranges::any_of(names_, [field](const FieldName& name) {
             return !is_built_in(field) && name.covers(field);
           });
  }

  FieldRole role_of(std::string_view field, const Work& work) const {
    if (field == event::kTime || field == event::kIndex || field == event::kAttachedNames ||
        field == kErrorField || (field == event::kId && !work.has_client_ids))
      return FieldRole::kIgnored;
    const auto covers = [this](std::string_view name) { return is_covered(name); };
    if (covers(field) || std::ranges::any_of(event::names_before_override(field), covers))
      return has_pattern() ? FieldRole::kSearched : FieldRole::kSecret;
    return has_pattern() && !spec_.fields.empty() ? FieldRole::kCopies : FieldRole::kSearched;
  }

  RowMask candidates(const EventBatch& batch, const std::vector<FieldRole>& roles,
                     const RowMask& rows) const {
    RowMask clean = rows;
    Prefilter prefilter(finders_, clean);
    const std::size_t raw_field = *batch.index_of(event::kRaw);
    const Column* raw = nullptr;
    if (roles[raw_field] == FieldRole::kSearched) {
      raw = batch.fields()[raw_field].column.get();
      prefilter.check(*raw, nullptr);
    }
    for (std::size_t i = 0; i < roles.size(); ++i) {
      const Column& column = *batch.fields()[i].column;
      if (roles[i] == FieldRole::kSecret)
        clean.filter([&](std::size_t row) { return column.is_null(row); });
      else if (roles[i] == FieldRole::kSearched && i != raw_field)
        prefilter.check(column, raw);
    }
    RowMask suspects = rows;
    suspects.subtract(clean);
    return suspects;
  }

  // Where a failed step was to extract a masked field, the secret is still somewhere in the event.
  RowMask rows_missing_their_field(const Work& work, const RowMask& rows) const {
    RowMask missing(rows.rows(), false);
    for (const Work::Failure& failure : work.failures)
      for (const std::string& name : spec_.fields)
        if (failure.step->kind == StepSpec::Kind::kRun &&
            base::SubstringFinder(name, base::LetterCase::kIgnoreAscii)
                .contains(failure.step->text))
          missing.unite(failure.rows);
    if (!missing.any()) return missing;
    for (const event::Field& field : work.batch.fields())
      if (is_named(field.name))
        missing.filter([&](std::size_t row) { return field.column->is_null(row); });
    return missing;
  }

  // JSON such as {"bob@example.com": 3} makes a secret the name of a field.
  void mask_names(EventBatch& batch, const RowMask& rows, SearchReserve& reserve,
                  RowMask& changed) const {
    const EventBatch before = batch;
    RowMask renamed(rows.rows(), false);
    for (const event::Field& field : before.fields()) {
      if (is_built_in(field.name) || field.name == kErrorField ||
          !may_hold_secret(finders_, field.name))
        continue;
      const std::string name = masked_text(finders_, field.name, spec_.with, reserve);
      if (name == field.name) continue;
      RowMask present = rows;
      present.filter([&](std::size_t row) { return !field.column->is_null(row); });
      const std::vector<std::uint32_t> moved = present.selected();
      if (!is_built_in(name)) set_rows(batch, name, moved, event::take(field.column, moved));
      set_rows(batch, field.name, moved, Column::nulls(moved.size()));
      renamed.unite(present);
    }
    changed.unite(renamed);
    changed.unite(mask_attached_names(batch, rows, reserve));
  }

  RowMask mask_attached_names(EventBatch& batch, const RowMask& rows,
                              SearchReserve& reserve) const {
    RowMask suspects = rows;
    RowMask clean = rows;
    const event::ColumnPtr* const lists = batch.find(event::kAttachedNames);
    if (lists != nullptr) Prefilter(finders_, clean).check(**lists, nullptr);
    suspects.subtract(clean);
    event::ColumnBuilder masked;
    suspects.filter([&](std::size_t row) {
      const std::string_view names = (*lists)->view(row).as_string();
      std::string list;
      event::for_each_entry(names, [&](std::string_view entry) {
        if (!event::is_mark_entry(entry)) {
          list += masked_text(finders_, entry, spec_.with, reserve) + event::kAttachedNameEnd;
          return;
        }
        const event::Mark kind = event::kind_of_mark(entry);
        std::string text(event::text_of_mark(entry));
        if (event::is_about_field(kind)) text = masked_text(finders_, text, spec_.with, reserve);
        event::append_mark(kind, text, list);
      });
      if (list != names) masked.append_string(list);
      return list != names;
    });
    set_rows(batch, event::kAttachedNames, suspects.selected(), masked.finish());
    return suspects;
  }

  const MaskSpec spec_;
  const std::vector<FieldName> names_;
  const Finders finders_;
};

Error invalid_mask(std::string message, std::string remedy) {
  return {ErrorCode::kInvalidArgument, std::move(message), std::move(remedy)};
}

Result<Finders> finders_of(const MaskSpec& spec) {
  if (!spec.preset.empty() && !spec.pattern.empty())
    return invalid_mask("a mask has both `preset` and `pattern`", "use two steps");
  if (!spec.preset.empty()) return preset_finders(spec.preset);
  // `[a-z\W]+` must not stop at a letter that it used to mask, so both meanings count.
  constexpr spl2::StoredRules kOlder(base::FeatureLevel::kLevel10);
  if (spec.pattern.contains('[') && spec.pattern.contains("\\W"))
    return Finders{TRY(make_regex_finder(spec.pattern)),
                   TRY(make_regex_finder(spec.pattern, {}, kOlder))};
  if (!spec.pattern.empty()) return Finders{TRY(make_regex_finder(spec.pattern))};
  if (spec.fields.empty())
    return invalid_mask("a mask needs `preset`, `pattern` or `field`",
                        "for example, mask: {field: password}");
  Finders finders;
  for (const std::string& name : spec.fields) finders.push_back(make_field_finder(name));
  if (std::ranges::any_of(
          spec.fields, [](const std::string& name) { return FieldName(name).covers("password"); }))
    finders.push_back(make_sql_password_finder());
  return finders;
}

}  // namespace

Result<StepPtr> make_mask_step(const MaskSpec& given) {
  constexpr std::size_t kWithBytesMax = 64;
  MaskSpec spec = given;
  if (spec.with.empty()) spec.with = "[" + (spec.preset.empty() ? "masked" : spec.preset) + "]";
  for (const std::string& name : spec.fields)
    if (name.empty() || name == event::kTime || name == event::kIndex ||
        name.find('*') != std::string::npos)
      return invalid_mask("cannot mask the field '" + name + "'",
                          "list names without wildcards, other than _time and _index");
  Finders finders = TRY(finders_of(spec));
  if (spec.with.size() > kWithBytesMax || base::find_json_special(spec.with) < spec.with.size())
    return invalid_mask(
        "invalid replacement",
        "use at most 64 bytes, without double quotes, backslashes or control characters");
  return StepPtr(std::make_unique<MaskStep>(std::move(spec), std::move(finders)));
}

}  // namespace lynxdb::pipelines
