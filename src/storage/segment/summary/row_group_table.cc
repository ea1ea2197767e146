#include "storage/segment/summary/row_group_table.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "data/event/json_spacing.h"
#include "data/event/line_envelope.h"
#include "data/event/line_fields.h"
#include "data/event/stream_marks.h"
#include "storage/segment/encoding/prefetch.h"
#include "storage/segment/summary/numbering.h"

namespace lynxdb::segment::summary {
namespace {

// Limits for one row group. Fields of unknown meaning get the lower ones.
constexpr std::uint32_t kStreamSetsMax = 8192;
constexpr std::size_t kProbeRows = 2048;
constexpr std::uint32_t kOtherSetsMin = 64;
constexpr std::uint32_t kOtherSetsMax = 2048;
constexpr std::uint32_t kLevelValuesMax = 256;
constexpr std::size_t kStreamValueBytesMax = 4096;
constexpr std::size_t kOtherValueBytesMax = 100;
constexpr std::size_t kStreamLabelsMax = 64;
constexpr std::size_t kOtherLabelsMax = 12;

// Turns a column into a label with a code for each row, unless it exceeds the limits.
class ColumnCoder {
 public:
  ColumnCoder(const event::Field& field, LabelKind kind)
      : column_(*field.column),
        label_{field.name, {std::string()}, std::vector<std::uint32_t>(column_.size())} {
    if (kind == LabelKind::kLevel) values_max_ = kLevelValuesMax;
    if (kind < LabelKind::kStatus) return;
    values_max_ = std::clamp<std::size_t>(column_.size() / 4, 64, kOtherSetsMax / 2);
    value_bytes_max_ = kOtherValueBytesMax;
  }

  std::optional<Label> run() {
    if (!code_column()) return std::nullopt;
    return std::move(label_);
  }

 private:
  bool code_column() {
    if (records_only_presence(label_.name)) {
      label_.values.push_back(pack_value(event::ValueView::boolean(true)));
      for (std::size_t row = 0; row < column_.size(); ++row)
        label_.codes[row] = column_.is_null(row) ? 0 : 1;
      return true;
    }
    if (column_.kind() == event::Kind::kDictionary)
      return code_rows([&](std::size_t row) { return std::uint64_t{column_.codes()[row]}; });
    if (column_.kind() == event::Kind::kInt)
      return code_rows(
          [&](std::size_t row) { return static_cast<std::uint64_t>(column_.int_values()[row]); });
    if (column_.kind() == event::Kind::kBool)
      return code_rows([&](std::size_t row) { return std::uint64_t{column_.bool_values()[row]}; });
    if (column_.kind() == event::Kind::kString)
      return code_rows([texts = column_.string_values()](std::size_t row) {
        prefetch_begin(texts, row);
        return texts[row];
      });
    event::Arena packed;
    return code_rows([&](std::size_t row) { return packed.copy(pack_value(column_.view(row))); });
  }

  bool code_rows(const auto& key_at) {
    using Key = decltype(key_at(0));
    Numbering<Key> numbers;
    Key last{};
    std::uint32_t code = 0;
    const bool has_nulls = column_.has_nulls();
    for (std::size_t row = 0; row < column_.size(); ++row) {
      if (has_nulls && column_.is_null(row)) continue;
      if (const Key key = key_at(row); code == 0 || !same_key(key, last)) {
        last = key;
        code = numbers.of(key) + 1;
        if (code == label_.values.size() && !add_value(row)) return false;
      }
      label_.codes[row] = code;
    }
    return true;
  }

  bool add_value(std::size_t row) {
    label_.values.push_back(pack_value(column_.view(row)));
    return label_.values.size() <= values_max_ && label_.values.back().size() <= value_bytes_max_;
  }

  const event::Column& column_;
  Label label_;
  std::size_t values_max_ = kStreamSetsMax;
  std::size_t value_bytes_max_ = kStreamValueBytesMax;
};

enum class LinePlace : std::uint8_t { kUnknown, kRaw, kField };

// Where the notes say that the line is, which saves looking for an envelope.
LinePlace place_of_line(std::string_view notes) {
  const auto has = [notes](event::LineNote kind) {
    return event::has_line_note(notes, event::line_note(event::LineSyntax::kJson, kind, ""));
  };
  if (has(event::LineNote::kInField)) return LinePlace::kField;
  return notes.empty() || has(event::LineNote::kInEnvelope) ? LinePlace::kUnknown : LinePlace::kRaw;
}

// How LogQL restores a line from `_raw`, by a value of event::kAttachedNames.
struct LineForm : event::LineMarks {
  explicit LineForm(std::string_view names) : LineMarks(names) {
    event::for_each_entry(names, [this](std::string_view entry) {
      using enum event::Mark;
      const event::Mark kind = event::is_mark_entry(entry) ? event::kind_of_mark(entry) : kAdded;
      // An import can bring any mark, also that of a copy.
      if (kind != kSpacing && kind != kLineEnd && kind != event::kind_of_mark(event::kCopyMark))
        other_entries.append(entry) += event::kAttachedNameEnd;
    });
    // An event with any entry differs from one with none: see logql_tenant.
    if (other_entries.empty() && !names.empty())
      event::append_mark(event::Mark::kSpacing, "", other_entries);
    if (line_end.find_first_not_of("\r\n") != std::string_view::npos) line_end = {};
  }

  std::size_t line_bytes(std::string_view line, bool is_bare, event::Arena& arena) const {
    if (!spacing.empty()) line = event::with_spacing(line, spacing, arena);
    if (may_be_envelope && !is_bare && line.starts_with('{'))
      if (const auto inner = event::line_in_envelope(line, arena)) return inner->size();
    return line.size() + line_end.size();
  }

  std::string other_entries;
};

class RowGroupCounter {
 public:
  RowGroupCounter(const event::EventBatch& batch, std::span<const std::uint32_t> copies,
                  const Table& so_far, LabelHistory& history)
      : batch_(batch),
        copies_(copies),
        so_far_(so_far),
        history_(history),
        raw_(batch.column(event::kRaw)),
        names_(batch.column(event::kAttachedNames), batch.rows()),
        forms_(names_.lists.begin(), names_.lists.end()),
        log_(batch.column(event::kEnvelopeLine)),
        notes_(batch.column(event::kLineFields), batch.rows()),
        sets_(batch.rows()) {
    for (const std::string_view list : notes_.lists) places_.push_back(place_of_line(list));
  }

  Table run(std::uint32_t row_group) {
    Table table{.minutes = so_far_.minutes};
    add_labels(known_labels(), kStreamSetsMax, table);
    const std::uint32_t sets_max = sets_max_with_others();
    add_labels(other_labels(sets_max), sets_max, table);
    table.sets = sets_.size();
    for (Label& label : table.labels) {
      std::vector<std::uint32_t> codes = sets_.first_item;
      for (std::uint32_t& code : codes) code = label.codes[code];
      label.codes = std::move(codes);
    }
    for (const event::Field& field : batch_.fields())
      if (table.find(field.name) == nullptr) history_.dropped.insert(field.name);
    count(row_group, table);
    return table;
  }

 private:
  std::vector<Label> known_labels() {
    std::vector<Label> found;
    if (batch_.find(event::kAttachedNames) != nullptr &&
        !history_.dropped.contains(event::kAttachedNames)) {
      found.push_back(names_label());
      history_.stream_labels.merge(ListedNames(&found.back()).stream_labels);
    }
    for (const event::Field& field : batch_.fields()) {
      if (history_.dropped.contains(field.name) || found.size() == kStreamLabelsMax) continue;
      const LabelKind kind = kind_of_label(field.name, history_.stream_labels);
      if (field.name == event::kLineFields) found.push_back(notes_label(*field.column));
      if (!may_be_label(field, kind)) continue;
      if (kind == LabelKind::kOther)
        others_.push_back(&field);
      else if (std::optional<Label> label = ColumnCoder(field, kind).run())
        found.push_back(*std::move(label));
    }
    return found;
  }

  // Other labels must follow from the known ones, or leave several events in each cell.
  std::uint32_t sets_max_with_others() const {
    const std::span<const std::int64_t> times = batch_.column(event::kTime)->int_values();
    const auto minutes =
        static_cast<std::size_t>(slot_of(times.front(), 1) - slot_of(times.back(), 1)) / 2;
    const std::size_t affordable = std::clamp<std::size_t>(
        (kOtherSetsMax + (batch_.rows() / 8)) / (minutes + 1), kOtherSetsMin, kOtherSetsMax);
    return std::max(static_cast<std::uint32_t>(affordable), sets_.size() + (sets_.size() / 8));
  }

  std::vector<Label> other_labels(std::uint32_t sets_max) const {
    // The first rows rule out most fields.
    const std::size_t rows = std::min(batch_.rows(), kProbeRows);
    const Classes first_sets = Classes(rows).split_by(std::span(sets_.of_item).first(rows));
    std::vector<Label> found;
    for (const event::Field* field : others_) {
      if (found.size() == kOtherLabelsMax) break;
      const event::Field first{field->name, event::slice(field->column, 0, rows)};
      std::optional<Label> label = ColumnCoder(first, LabelKind::kOther).run();
      if (!label ||
          first_sets.split_by(label->codes).size() - first_sets.size() > sets_max - sets_.size())
        continue;
      if (rows < batch_.rows()) label = ColumnCoder(*field, LabelKind::kOther).run();
      if (label) found.push_back(*std::move(label));
    }
    return found;
  }

  bool may_be_label(const event::Field& field, LabelKind kind) const {
    if (field.name.starts_with('\x01') || field.name == event::kTime || field.name == event::kRaw ||
        field.name == event::kId)
      return false;
    // In this label, null stands for the segment's index.
    if (field.name == event::kIndex) return !field.column->has_nulls();
    if (kind != LabelKind::kOther || so_far_.find(field.name) != nullptr) return true;
    return 4 * field.column->null_count() <= 3 * batch_.rows();
  }

  // Without the marks that only affect the line's length: they can differ in every row.
  Label names_label() const {
    Label label{std::string(event::kAttachedNames), {}, names_.list_of_row};
    Numbering<std::string_view> lists;
    std::vector<std::uint32_t> codes(forms_.size());
    for (std::size_t i = 0; i < forms_.size(); ++i) codes[i] = lists.of(forms_[i].other_entries);
    for (const std::string_view list : lists.keys())
      label.values.push_back(list.empty() ? "" : pack_value(event::ValueView::string(list)));
    for (std::uint32_t& code : label.codes) code = codes[code];
    for (std::uint32_t i = 0; !copies_.empty() && i < lists.size(); ++i)
      label.values.push_back(label.values[i] + std::string(event::kCopyMark));
    for (const std::uint32_t row : copies_) label.codes[row] += lists.size();
    return label;
  }

  // Null means that nothing is known, so it can stand for the notes that would cost too much.
  Label notes_label(const event::Column& column) const {
    constexpr std::size_t kNoteListsMax = 32;
    constexpr std::size_t kNoteBytesMax = 512;
    Label label{std::string(event::kLineFields), {std::string()}, notes_.list_of_row};
    std::vector<std::uint32_t> codes(notes_.lists.size());
    for (std::size_t i = 0; i < codes.size() && label.values.size() <= kNoteListsMax; ++i) {
      if (notes_.lists[i].size() > kNoteBytesMax) continue;
      codes[i] = static_cast<std::uint32_t>(label.values.size());
      label.values.push_back(pack_value(event::ValueView::string(notes_.lists[i])));
    }
    for (std::size_t row = 0; row < batch_.rows(); ++row)
      label.codes[row] = column.is_null(row) ? 0 : codes[label.codes[row]];
    return label;
  }

  void add_labels(std::vector<Label> labels, std::uint32_t sets_max, Table& table) {
    std::ranges::sort(labels, {}, [&](const Label& label) {
      return std::pair(kind_of_label(label.name, history_.stream_labels) == LabelKind::kStatus,
                       label.values.size());
    });
    for (Label& label : labels) {
      Classes split = sets_.split_by(label.codes);
      if (split.size() > sets_max) continue;
      sets_ = std::move(split);
      table.labels.push_back(std::move(label));
    }
  }

  // Rows are in time order, so only the latest cell of a set can still grow.
  void count(std::uint32_t row_group, Table& table) {
    const std::span<const std::int64_t> times = batch_.column(event::kTime)->int_values();
    std::vector<std::size_t> latest(table.sets, SIZE_MAX);
    for (std::size_t row = 0; row < batch_.rows(); ++row) {
      const std::int32_t slot = slot_of(times[row], table.minutes);
      std::size_t& at = latest[sets_.of_item[row]];
      if (at == SIZE_MAX || table.cells[at].slot != slot) {
        at = table.cells.size();
        table.cells.push_back({row_group, sets_.of_item[row], slot});
      }
      ++table.cells[at].events;
      table.cells[at].bytes += line_bytes(row);
    }
  }

  std::size_t line_bytes(std::size_t row) {
    constexpr std::size_t kArenaBytesMax = std::size_t{1} << 20U;
    if (raw_ == nullptr) return 0;
    if (arena_.memory_bytes() > kArenaBytesMax) arena_ = event::Arena();
    prefetch_text(raw_->string_values(), row);
    const LinePlace place = places_[notes_.list_of_row[row]];
    if (place == LinePlace::kField && log_ != nullptr)
      if (const event::ValueView log = log_->view(row); log.type() == event::Type::kString)
        return log.as_string().size();
    const bool is_bare = place == LinePlace::kRaw;
    const LineForm& form = forms_[names_.list_of_row[row]];
    const event::ValueView raw = raw_->view(row);
    return raw.type() == event::Type::kString ? form.line_bytes(raw.as_string(), is_bare, arena_)
                                              : form.line_bytes(event::text(raw), is_bare, arena_);
  }

  const event::EventBatch& batch_;
  const std::span<const std::uint32_t> copies_;
  const Table& so_far_;
  LabelHistory& history_;
  const event::Column* const raw_;
  const event::NameLists names_;
  const std::vector<LineForm> forms_;  // For each of names_.
  const event::Column* const log_;
  const event::NameLists notes_;
  std::vector<LinePlace> places_;            // For each of notes_.
  std::vector<const event::Field*> others_;  // Candidates of unknown meaning.
  Classes sets_;
  event::Arena arena_;
};

}  // namespace

Table table_of_row_group(const event::EventBatch& batch, std::uint32_t row_group,
                         std::span<const std::uint32_t> copies, const Table& so_far,
                         LabelHistory& history) {
  return RowGroupCounter(batch, copies, so_far, history).run(row_group);
}

}  // namespace lynxdb::segment::summary
