#include "data/event/parse/batch_assembler.h"

#include <algorithm>
#include <array>
#include <limits>
#include <utility>

#include "data/event/attached_fields.h"
#include "data/event/parse/level_marks.h"
#include "data/event/parse/shipper_names.h"
#include "platform/base/check.h"
#include "platform/base/text.h"

namespace lynxdb::event {
namespace {

constexpr std::array<std::string_view, kFixedSlots> kFixedNames = {
    "_truncated", "level",    "message",   "facility", "severity",  "app_name",
    "procid",     "msgid",    "client_ip", "ident",    "user",      "method",
    "uri",        "protocol", "request",   "status",   "bytes",     "referer",
    "user_agent", "vhost",    "stream",    "pod",      "container", "error_severity"};
// These have a slot however many names a chunk brings.
constexpr std::array<std::string_view, 10> kMeaningfulNames = {
    "_time", "_timestamp", "timestamp", "@timestamp", "time",
    "ts",    "datetime",   "log",       "MESSAGE",    "__REALTIME_TIMESTAMP"};

// A batch ends at these numbers. Real logs have a few hundred fields; logs that use ids as names
// would otherwise turn a chunk of a few megabytes into gigabytes of nulls.
constexpr std::size_t kSlotsMax = 16'384;
constexpr std::size_t kColumnsMax = 8'192;
constexpr std::size_t kColumnsMin = 32;
constexpr std::size_t kCellsMax = std::size_t{32} << 20U;
// Room made at once for a column that was full before; beyond it columns grow as they fill.
constexpr std::size_t kRowsReservedMax = 65'536;
// So many rows tell which columns most rows have.
constexpr std::size_t kRowsThatTell = 64;
// Learned names are dropped between chunks when there are more than this.
constexpr std::size_t kSlotsKept = 4'096;
// What release 0.11 kept of an event (see ExportRows).
constexpr std::size_t kLevel10FieldsMax = 1000;
constexpr std::size_t kLevel10BytesMax = 256;  // Of a name or a label.

NameRole::Holder holder_of(std::string_view name) {
  using Holder = NameRole::Holder;
  if (name == "message") return Holder::kMessage;
  if (name == "msg") return Holder::kMsg;
  if (is_level_member(name)) return Holder::kLevel;
  if (name == "log") return Holder::kLog;
  if (name == "stream") return Holder::kStream;
  if (name == "MESSAGE") return Holder::kJournalMessage;
  return name == "__REALTIME_TIMESTAMP" ? Holder::kJournalTime : Holder::kNone;
}

bool is_built_in(std::string_view name) { return std::ranges::contains(kBuiltInNames, name); }

// The names that an assembler starts with, for all options that their roles depend on.
struct InitialNames {
  Projection projection;
  std::vector<std::string> time_fields;
  ShippedLine shipped_line = ShippedLine::kNone;
  std::vector<std::pair<std::string, NameRole>> roles{};
};

// Working them out costs as much as parsing a small request, so each thread keeps a few sets.
// `roles` is empty if these options are new.
InitialNames& initial_names(const ParserOptions& options) {
  constexpr std::size_t kSetsMax = 8;
  thread_local std::vector<InitialNames> sets;
  for (InitialNames& set : sets) {
    if (set.projection.all == options.projection.all &&
        set.projection.fields == options.projection.fields &&
        set.time_fields == options.time_fields && set.shipped_line == options.shipped_line)
      return set;
  }
  if (sets.size() == kSetsMax) sets.erase(sets.begin());
  return sets.emplace_back(
      InitialNames{options.projection, options.time_fields, options.shipped_line});
}

}  // namespace

BatchAssembler::BatchAssembler(const ParserOptions& options) : options_(options) {
  const Projection& projection = options_.projection;
  wants_time_ = projection.wants(kTime);
  wants_raw_ = projection.wants(kRaw);
  wants_host_ = projection.wants(kHost);
  wants_source_ = projection.wants(kSource);
  wants_sourcetype_ = projection.wants(kSourcetype);
  wants_index_ = projection.wants(kIndex);
  wants_fields_ =
      projection.all || !std::all_of(projection.fields.begin(), projection.fields.end(),
                                     [](const std::string& n) { return is_built_in(n); });
  register_names();
  begin_chunk(0);
}

// --- Names ---------------------------------------------------------------------------------------

void BatchAssembler::register_names() {
  slot_by_name_.clear();
  slots_.clear();
  fields_.clear();
  names_.clear();
  last_attached_.clear();
  spellings_ = {};
  has_rival_spellings_ = false;
  first_ = kNoSlot;
  // Each request has an assembler of its own, and most have few lines.
  constexpr std::size_t kSlotsExpected = 96;
  slot_by_name_.reserve(kSlotsExpected);
  slots_.reserve(kSlotsExpected);
  fields_.reserve(kSlotsExpected);
  InitialNames& initial = initial_names(options_);
  for (const auto& [name, role] : initial.roles) add_slot(name, role);
  if (!initial.roles.empty()) return;
  for (const std::string_view name : kFixedNames) add_slot(name);
  // Wanted names always have a slot, however many others a chunk brings.
  for (const std::string& name : options_.projection.fields) slot(name);
  for (const std::string& name : options_.time_fields) slot(name);
  for (const std::string_view name : kMeaningfulNames) slot(name);
  for (const std::string_view name : kHostNames) slot(name);
  for (const SlotState& state : slots_) initial.roles.emplace_back(state.name, state.role);
}

bool BatchAssembler::wants_below(std::string_view name) const {
  if (options_.projection.all) return true;
  const auto below = [&](std::string_view wanted) { return base::lies_below(wanted, name); };
  return std::any_of(options_.projection.fields.begin(), options_.projection.fields.end(), below) ||
         (wants_host_ && std::any_of(kHostNames.begin(), kHostNames.end(), below)) ||
         (wants_host_ && may_hold_node(name)) ||
         (wants_time_ && may_hold_time(name, options_.time_fields));
}

NameRole BatchAssembler::role_of(std::string_view name) const {
  NameRole role;
  using Special = NameRole::Special;
  if (name == kRaw) {
    role.special = Special::kRaw;
  } else if (name == kSource || name == "source") {
    role.special = Special::kSource;
  } else if (name == kId || name == kIndex || name == kSourcetype || name == kHost ||
             name == kTime || name == "_timestamp") {
    role.special = Special::kIgnored;
  }
  role.holder = holder_of(name);
  if (wants_time_) role.time = exported_time_name(name, time_name(name, options_.time_fields));
  if (options_.oldest_guess_ns == kNoGuesses && is_guess(role.time)) role.time = {};
  if (wants_host_) role.host_rank = host_rank_of(name);
  if (wants_host_ && role.host_rank == 0) role.host_rank = node_rank_of(name);
  if (shipped_line() != ShippedLine::kNone) add_shipper_role(name, shipped_line(), role);
  role.holds_export = !options_.projection.all && may_hold_export(name);
  role.signs = export_signs_of(name);
  if (wants_host_ && is_exported_host_name(name)) role.host_rank = kExportHostRank;
  if (std::ranges::count(kOtherMessages, name) > 0) role.holder = NameRole::Holder::kOtherMessage;
  role.is_field = role.special == Special::kNone && options_.projection.wants(name);
  role.wants_below = wants_below(name);
  // Whether a document has a level must not depend on the projection.
  if (!role.wants_below &&
      (role.holder == NameRole::Holder::kLevel || name == "log" || name == "record"))
    role.wants_below =
        options_.projection.wants("level") || options_.projection.wants("error_severity");
  return role;
}

Slot BatchAssembler::add_slot(std::string_view name, const NameRole& role) {
  const auto slot = static_cast<Slot>(slots_.size());
  const std::string_view stable = names_.emplace_back(name);
  SlotState state;
  state.name = stable;
  state.role = role;
  slots_.push_back(state);
  fields_.emplace_back();
  slot_by_name_.emplace(stable, slot);
  note_spelling(slot);
  return slot;
}

void BatchAssembler::end_after_row() {
  if (may_end_early_) rows_max_ = 1;
}

Slot BatchAssembler::slot(std::string_view name) {
  const auto found = slot_by_name_.find(name);
  if (found != slot_by_name_.end()) return found->second;
  if (name.size() > kNameBytesMax) {
    // Such a key is data, and stays in `_raw`. But a query that names it must not find nothing.
    if (!options_.projection.all && options_.projection.wants(name)) excess_ = Excess::kNameBytes;
    return kNoSlot;
  }
  if (name.size() > kLevel10BytesMax) note_export();
  const NameRole role = role_of(name);
  if (slots_.size() < kSlotsMax) return add_slot(name, role);
  // The current row gets spare slots, and the next batch starts with a new table. Under a
  // projection they go to the few names that matter.
  if (options_.projection.all) end_after_row();
  const bool matters = !role.is_idle() || role.holder != NameRole::Holder::kNone || role.signs != 0;
  if (matters && slots_.size() < kSlotsMax + std::max(kSlotsMax, 2 * options_.fields_max))
    return add_slot(name, role);
  note_missing_slot();
  return kNoSlot;
}

// An optional field that is missing this time moves all that follow by one: its own follower is the
// second guess.
Slot BatchAssembler::slot_after_miss(Slot previous, std::string_view name) {
  const Slot guess = previous == kNoSlot ? first_ : slots_[previous].next;
  if (guess != kNoSlot) {
    const Slot second = slots_[guess].next;
    if (second != kNoSlot && slots_[second].name == name) return second;
  }
  const Slot actual = slot(name);
  if (actual == kNoSlot) return kNoSlot;
  (previous == kNoSlot ? first_ : slots_[previous].next) = actual;
  return actual;
}

// --- One row -------------------------------------------------------------------------------------

Arena& BatchAssembler::arena() {
  if (arena_ == nullptr) arena_ = std::make_shared<Arena>();
  return *arena_;
}

void BatchAssembler::begin_row() {
  row_begin_ = ++row_serial_;
  touched_.clear();
  attached_.clear();
  new_columns_ = 0;
  list_elements_.clear();
  excess_ = Excess::kNone;
  times_.begin_row();
  speaker_ = Speaker::kNobody;
  depth_ = kDocumentDepth;
}

BatchAssembler::SlotState* BatchAssembler::touch_again(Slot slot, ValueView value) {
  SlotState& state = slots_[slot];
  if (speaker_ != Speaker::kNobody) settle(state, value);
  if (!value.is_null()) state.depth = std::min(state.depth, depth_);
  if (state.row <= protected_serial_ || speaker_ == Speaker::kLateWrapper) return nullptr;
  state.row = row_serial_;
  state.list_size = 0;
  return &state;
}

void BatchAssembler::set_again(Slot slot, ValueView value) {
  if (value.is_null() && !has(slot)) return;
  if (SlotState* state = touch_again(slot, value)) state->value = value;
}

BatchAssembler::SlotState* BatchAssembler::touch(Slot slot) {
  SlotState& state = slots_[slot];
  LYNXDB_DCHECK(state.role.is_field);
  if (touched_.size() >= options_.fields_max) {
    excess_ = Excess::kFields;
    return nullptr;
  }
  if (!state.in_chunk) {
    // Columns are dense: a new one takes memory for all rows before it, too.
    if (may_end_early_ ? (columns_ + touched_.size()) * rows_ > kCellsMax
                       : columns_ + new_columns_ >= columns_max_) {
      excess_ = Excess::kNames;
      return nullptr;
    }
    ++new_columns_;
  }
  state.row = row_serial_;
  state.list_size = 0;
  state.place = static_cast<std::uint32_t>(touched_.size());
  state.depth = depth_;
  touched_.push_back(slot);
  return &state;
}

void BatchAssembler::set_list(Slot slot, std::span<const ValueView> elements) {
  if (elements.empty()) return set(slot, {});
  SlotState* state = was_set(slot) ? touch_again(slot, list_of(elements)) : touch(slot);
  if (state == nullptr) return;
  state->list_begin = static_cast<std::uint32_t>(list_elements_.size());
  state->list_size = static_cast<std::uint32_t>(elements.size());
  list_elements_.insert(list_elements_.end(), elements.begin(), elements.end());
}

namespace {

void append_scalar(ColumnBuilder& builder, ValueView value) {
  if (value.type() == Type::kString) {
    builder.append_borrowed_string(value.as_string());
  } else {
    builder.append(value);
  }
}

// Lists become single values when a scalar joins them in a column.
void lists_to_scalars(std::vector<std::uint32_t>& offsets, ColumnBuilder& elements,
                      ColumnBuilder& scalars) {
  const ColumnPtr lists = Column::lists(std::move(offsets), elements.finish());
  offsets.clear();
  for (std::size_t row = 0; row < lists->size(); ++row) scalars.append(lists->view(row));
}

}  // namespace

void BatchAssembler::append_list(FieldBuilder& field, const SlotState& state) {
  const std::span<const ValueView> elements(list_elements_.data() + state.list_begin,
                                            state.list_size);
  if (field.offsets.empty() && field.scalars.size() == 0) field.offsets.push_back(0);
  if (!field.offsets.empty()) {
    while (field.offsets.size() <= rows_) field.offsets.push_back(field.offsets.back());
    for (const ValueView element : elements) append_scalar(field.elements, element);
    field.offsets.push_back(static_cast<std::uint32_t>(field.elements.size()));
    return;
  }
  field.scalars.append_nulls(rows_ - field.scalars.size());
  field.scalars.append(list_of(elements));
}

void BatchAssembler::append(Slot slot, const SlotState& state) {
  FieldBuilder& field = fields_[slot];
  if (state.list_size > 0) return append_list(field, state);
  if (!field.offsets.empty()) lists_to_scalars(field.offsets, field.elements, field.scalars);
  if (field.scalars.size() < rows_) field.scalars.append_nulls(rows_ - field.scalars.size());
  append_scalar(field.scalars, state.value);
  if (field.scalars.size() == 1 && state.was_dense) {
    field.scalars.reserve(std::min(rows_expected_, kRowsReservedMax));
  }
}

std::string_view BatchAssembler::label(std::string_view value) {
  if (value.size() > kLevel10BytesMax && options_.is_for_storage) [[unlikely]] {
    note_export();
    if (value.size() > kLabelBytesMax) excess_ = Excess::kLabelBytes;
  }
  return value;
}

// Whoever can get a string logged could otherwise get its line rejected. As an edit, this does not
// change where the event is routed.
std::string_view BatchAssembler::origin_label(std::string_view name, std::string_view value) {
  if (value.size() <= kLabelBytesMax || !options_.is_for_storage) [[likely]]
    return label(value);
  note_export();
  edits_.set(rows_, name, {});
  edits_.set(rows_, name == kHost ? "line.host" : "line.source", ValueView::string(value));
  return value;
}

void BatchAssembler::append_label(LabelColumn& column, std::string_view value) {
  if (value.data() == nullptr) return column.append_null();
  column.append(value);
}

void BatchAssembler::append_labels(const RowHead& head) {
  if (wants_sourcetype_ && !options_.sourcetype) append_label(sourcetypes_, label(head.sourcetype));
  if (wants_index_ && !options_.index) {
    indexes_.append(head.index.data() == nullptr ? "main" : label(head.index));
  }
  if (wants_host_ && !options_.host) append_label(hosts_, origin_label(kHost, head.host));
  if (!wants_source_ || options_.source) return;
  const bool use_default = head.source.data() == nullptr && !options_.default_source.empty();
  append_label(
      sources_,
      origin_label(kSource, use_default ? std::string_view(options_.default_source) : head.source));
}

void BatchAssembler::end_attached() {
  // A shipper's field is not in `_raw`, so it would be lost.
  if (options_.is_for_storage && excess_ == Excess::kNone &&
      std::ranges::count(attached_, kNoSlot) > 0)
    excess_ = Excess::kNameBytes;
  if (options_.attached == AttachedColumn::kNone) return;
  if (attached_ != last_attached_) {
    last_attached_ = attached_;
    last_attached_names_.clear();
    for (const Slot slot : attached_) {
      if (slot == kNoSlot || slot == kSlotTruncated) continue;
      if (role(slot).special == NameRole::Special::kNone || name(slot) == kHost)
        last_attached_names_.append(name(slot)) += kAttachedNameEnd;
    }
  }
  if (last_attached_names_.empty()) return;
  while (attached_names_.size() < rows_) attached_names_.append_null();
  attached_names_.append(last_attached_names_);
}

void BatchAssembler::end_row(const RowHead& head) {
  // A row that is read again in the next batch needs no columns in this one.
  if (excess_ == Excess::kNames && options_.cells_max > 0 && rows_ > 0) [[unlikely]]
    std::erase_if(touched_, [this](Slot slot) { return !slots_[slot].in_chunk; });
  if (!attached_.empty()) end_attached();
  for (const Slot slot : touched_) {
    SlotState& state = slots_[slot];
    // An edit may yet give it a value, so its column must count.
    const bool is_null = state.list_size == 0 && state.value.is_null();
    if (is_null && speaker_ == Speaker::kNobody && edits_.empty()) continue;
    if (!state.in_chunk) {
      state.in_chunk = true;
      ++columns_;
      if (may_end_early_) rows_max_ = std::min(rows_max_, options_.cells_max / columns_);
      if (columns_ >= kColumnsMax) end_after_row();
    }
    if (!is_null) append(slot, state);
  }
  if (touched_.size() > kLevel10FieldsMax) note_export();
  if (wants_time_) times_.append(head.time_ns);
  if (wants_raw_) raws_.emplace_back(head.raw.data(), head.raw.size());
  append_labels(head);
  if (export_host_ != nullptr && std::exchange(export_host_, nullptr) == head.host.data() &&
      !options_.host) [[unlikely]]
    exports_.with_host.push_back(static_cast<std::uint32_t>(rows_));
  if (has_rival_spellings_) [[unlikely]]
    settle_spellings();
  if (excess_ != Excess::kNone) [[unlikely]]
    end_unfit_row();
  if (++rows_ == kRowsThatTell) reserve_columns();
}

void BatchAssembler::end_unfit_row() {
  note_export();
  UnfitRow& unfit = unfit_rows_.emplace_back();
  unfit.row = static_cast<std::uint32_t>(rows_);
  if (excess_ == Excess::kFields) {
    is_too_wide_ = true;
    unfit.why = "the event has more than " + std::to_string(options_.fields_max) +
                " fields; send fewer, or raise ingest.max_fields_per_event";
  } else if (excess_ == Excess::kNameBytes) {
    unfit.why = "the event has a field name of more than " + std::to_string(kNameBytesMax) +
                " bytes; make such text a value";
  } else if (excess_ == Excess::kLabelBytes) {
    unfit.why = "the event's source type is longer than " + std::to_string(kLabelBytesMax) +
                " bytes; put that text in another field";
  } else if (options_.cells_max > 0 && rows_ > 0) {
    rows_max_ = 1;
  } else {
    unfit.why = "the event has too many field names; use ids as values instead of names";
  }
}

// Growing by steps would copy each value, and leave up to half of the room unused.
void BatchAssembler::reserve_columns() {
  const std::size_t rows = std::min({rows_expected_, rows_max_, kRowsReservedMax});
  for (FieldBuilder& field : fields_)
    if (field.scalars.size() > rows_ / 2) field.scalars.reserve(rows);
}

// --- A chunk -------------------------------------------------------------------------------------

void BatchAssembler::begin_chunk(std::size_t lines, bool may_end_early) {
  if (slots_.size() > kSlotsKept) register_names();
  rows_ = 0;
  columns_ = 0;
  may_end_early_ = may_end_early && options_.cells_max > 0;
  columns_max_ = std::max(kCellsMax / std::max<std::size_t>(lines, 1), kColumnsMin);
  rows_max_ = std::numeric_limits<std::size_t>::max();
  rows_expected_ = lines;
  unfit_rows_.clear();
  edits_ = {};
  exports_ = {};
  times_.reserve(wants_time_ ? lines : 0);
  raws_.reserve(wants_raw_ ? lines : 0);
}

ColumnPtr BatchAssembler::finish_field(FieldBuilder& field, std::span<const Column::Owner> owners) {
  if (!field.offsets.empty()) {
    while (field.offsets.size() <= rows_) field.offsets.push_back(field.offsets.back());
    for (const Column::Owner& owner : owners) field.elements.add_owner(owner);
    ColumnPtr column = Column::lists(std::move(field.offsets), field.elements.finish());
    field.offsets.clear();
    return column;
  }
  field.scalars.append_nulls(rows_ - field.scalars.size());
  for (const Column::Owner& owner : owners) field.scalars.add_owner(owner);
  return field.scalars.finish();
}

EventBatch BatchAssembler::finish(const Column::Owner& owner) {
  std::vector<Column::Owner> owners;
  if (owner != nullptr) owners.push_back(owner);
  if (arena_ != nullptr) owners.push_back(std::exchange(arena_, nullptr));

  std::vector<Field> out;
  const auto add = [&](std::string_view name, ColumnPtr column) {
    if (column != nullptr)
      out.push_back(Field{.name = std::string(name), .column = std::move(column)});
  };
  const auto add_label = [&](std::string_view name, bool wanted, LabelColumn& rows,
                             const std::optional<std::string>& of_request) {
    if (!wanted) return;
    add(name, of_request ? Column::constant(Value::string(*of_request), rows_) : rows.finish());
  };
  if (wants_time_) add(kTime, Column::timestamps(times_.finish()));
  if (wants_raw_) add(kRaw, Column::strings(std::exchange(raws_, {}), owners));
  add_label(kSource, wants_source_, sources_, options_.source);
  add_label(kSourcetype, wants_sourcetype_, sourcetypes_, options_.sourcetype);
  add_label(kIndex, wants_index_, indexes_, options_.index);
  add_label(kHost, wants_host_, hosts_, options_.host);
  for (std::size_t i = 0; i < slots_.size(); ++i) {
    if (!std::exchange(slots_[i].in_chunk, false)) continue;
    slots_[i].was_dense = fields_[i].scalars.size() > rows_ / 2;
    add(slots_[i].name, finish_field(fields_[i], owners));
  }
  if (attached_names_.size() > 0) {
    while (attached_names_.size() < rows_) attached_names_.append_null();
    add(kAttachedNames, attached_names_.finish());
  }

  EventBatch batch(rows_);
  batch.replace_fields(std::move(out));
  FieldEdits originals;
  for (const auto& [row, ns] : times_.take_originals())
    originals.set(row, kOriginalTime, ValueView::timestamp(ns));
  std::move(originals).apply(batch);
  rows_ = 0;
  columns_ = 0;
  return batch;
}

}  // namespace lynxdb::event
