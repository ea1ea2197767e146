// Grows the columns of a batch while rows come in field by field.
//
// A row is first collected, then appended: between begin_row() and end_row() a field set twice
// keeps the last value, and another begin_row() forgets everything, so that a line may turn out to
// be of another format halfway through. Names become slots (small numbers) once; fields mostly come
// in the order of the row before, so slot_after() finds the slot by one comparison and no hashing.
//
//   Slot previous = BatchAssembler::kNoSlot;
//   assembler.begin_row();
//   for (name, value in line) {
//     const Slot slot = previous = assembler.slot_after(previous, name);
//     if (assembler.is_field(slot)) assembler.set(slot, value);
//   }
//   assembler.end_row({.raw = line, .time_ns = t, .sourcetype = "json", ...});
//
// Strings given to it are borrowed: they must live in the chunk (its owner goes to finish()) or in
// arena(). Belongs to one thread. Slots stay valid until finish(); fixed slots always.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "data/event/column.h"
#include "data/event/event_batch.h"
#include "data/event/kubernetes_names.h"
#include "data/event/parse/event_parser.h"
#include "data/event/parse/event_times.h"
#include "data/event/parse/export_names.h"
#include "data/event/parse/field_edits.h"
#include "data/event/parse/host_names.h"
#include "data/event/parse/label_column.h"
#include "data/event/parse/time_names.h"

namespace lynxdb::event {

using Slot = std::uint32_t;

// Fields of the formats that name them; registered first, in this order.
enum FixedSlot : Slot {
  kSlotTruncated,
  kSlotLevel,
  kSlotMessage,
  kSlotFacility,
  kSlotSeverity,
  kSlotAppName,
  kSlotProcid,
  kSlotMsgid,
  kSlotClientIp,
  kSlotIdent,
  kSlotUser,
  kSlotMethod,
  kSlotUri,
  kSlotProtocol,
  kSlotRequest,
  kSlotStatus,
  kSlotBytes,
  kSlotReferer,
  kSlotUserAgent,
  kSlotVirtualHost,
  kSlotStream,
  kSlotPod,
  kSlotContainer,
  kSlotErrorSeverity,
  kFixedSlots
};

// What a field's name means in a document, beyond being a name.
struct NameRole {
  enum class Special : std::uint8_t { kNone, kRaw, kSource, kIgnored };
  // What the name tells of a document that may hold an event (json_document.h).
  enum class Holder : std::uint8_t {
    kNone,
    kLog,
    kMessage,
    kJournalMessage,
    kStream,
    kJournalTime,
    kVectorMark,
    kMsg,
    kOtherMessage,
    kLevel  // The document states its level, so its message is not searched for one.
  };
  static constexpr std::size_t kHolders = 10;
  // The first of these that a document has is its message.
  static constexpr std::array<Holder, 5> kMessages = {
      Holder::kMessage, Holder::kMsg, Holder::kLog, Holder::kJournalMessage, Holder::kOtherMessage};

  Special special = Special::kNone;  // Not an ordinary field.
  Holder holder = Holder::kNone;
  TimeName time;               // Its rank among the names for `_time`.
  std::uint8_t host_rank = 0;  // 1 = first choice for `host`, 0 = none.
  bool is_field = false;       // An ordinary field that the projection wants.
  bool wants_below = false;    // Some name below it (`name.x`) means something.
  bool is_level = false;       // Only known with ParserOptions::shipped_line.
  bool holds_export = false;   // See may_hold_export().
  ExportSigns signs = 0;

  bool may_hold_event() const {
    return holder == Holder::kLog || holder == Holder::kMessage ||
           holder == Holder::kJournalMessage;
  }
  bool has_meaning() const { return time.rank != 0 || host_rank != 0 || special != Special::kNone; }
  // A label of the event: a string whatever the document made it.
  bool is_label() const { return host_rank != 0 || special == Special::kSource; }
  // A document's value of this name is of no use to anybody.
  bool is_idle() const { return !is_field && !wants_below && !has_meaning(); }
};

// A row's built-in fields. Views with a null data() are absent. Request labels (ParserOptions) win
// over all of them, inside end_row.
struct RowHead {
  std::string_view raw;
  std::int64_t time_ns = kNoTime;
  bool is_chosen_time = false;  // Of a field of ParserOptions::time_fields.
  std::string_view source;
  std::string_view sourcetype;
  std::string_view index;
  std::string_view host;
};

// A row that lacks some of its fields because of a limit, and so must not be used.
struct UnfitRow {
  std::uint32_t row = 0;
  std::string why;  // Empty if it is the last row, and would fit into a batch of its own.
};

class BatchAssembler {
 public:
  static constexpr Slot kNoSlot = 0xffffffffU;
  static constexpr std::size_t kNameBytesMax = 1024;
  static constexpr std::size_t kLabelBytesMax = 4096;  // With ParserOptions::is_for_storage.

  // `options` must outlive the assembler.
  explicit BatchAssembler(const ParserOptions& options);

  // --- Names
  // kNoSlot when the name is too long or there are too many. If it was wanted, the row is unfit.
  Slot slot(std::string_view name);
  // The same, guessing that `name` follows `previous` as it did last time.
  Slot slot_after(Slot previous, std::string_view name) {
    const Slot guess = previous == kNoSlot ? first_ : slots_[previous].next;
    if (guess != kNoSlot && slots_[guess].name == name) return guess;
    return slot_after_miss(previous, name);
  }
  const NameRole& role(Slot slot) const { return slots_[slot].role; }
  bool is_field(Slot slot) const { return slot != kNoSlot && slots_[slot].role.is_field; }
  std::string_view name(Slot slot) const { return slots_[slot].name; }

  bool wants_time() const { return wants_time_; }
  bool wants_raw() const { return wants_raw_; }
  bool wants_host() const { return wants_host_; }
  bool wants_source() const { return wants_source_; }
  bool wants_fields() const { return wants_fields_; }  // Any field that is not built in.
  ShippedLine shipped_line() const { return options_.shipped_line; }

  // --- One row
  void begin_row();
  // What was set so far is of a wrapper, what follows of the event in it: the event's values take
  // the place of the wrapper's, also where only absent fields are set.
  void begin_event_inside() { ++row_serial_; }
  // The opposite: the values so far stay, whatever follows. So does a level, under any name.
  void protect_fields() {
    for (const Slot slot : touched_) protect(slot);
    protected_serial_ = row_serial_++;
  }
  // Before that, for a value that went to direct_column().
  void protect(Slot slot) {
    slots_[slot].row = row_serial_;
    if (slots_[slot].role.is_level) slots_[kSlotLevel].row = row_serial_;
  }
  // Changes with each row, and with each event inside another.
  std::uint64_t serial() const { return row_serial_; }
  bool has(Slot slot) const { return slots_[slot].row == row_serial_; }
  // Whether the row, or an event inside it, has set the slot.
  bool was_set(Slot slot) const { return slots_[slot].row >= row_begin_; }
  // Only for slots with is_field(). A null takes back what was set before.
  void set(Slot slot, ValueView value) {
    if (was_set(slot)) return set_again(slot, value);
    if (value.is_null()) return;
    if (SlotState* state = touch(slot)) state->value = value;
  }
  // For any slot. Access logs and syslog write `-` for a missing value.
  [[gnu::always_inline]] void set_text(Slot slot, std::string_view text) {
    if (!text.empty() && text != "-" && is_field(slot)) set(slot, ValueView::string(text));
  }
  // Elements are scalars without nulls; an empty list is absent.
  void set_list(Slot slot, std::span<const ValueView> elements);
  static Value list_of(std::span<const ValueView> elements);
  // A shorter way than set() for a slot that the row sets only once and that no other reader of the
  // row asks for (has): straight into the column of scalars, if the chunk has one for it. Null:
  // use set(). The row cannot be dropped afterwards.
  ColumnBuilder* direct_column(Slot slot) {
    FieldBuilder& field = fields_[slot];
    if (!slots_[slot].in_chunk || !field.offsets.empty()) return nullptr;
    if (field.scalars.size() < rows_) field.scalars.append_nulls(rows_ - field.scalars.size());
    return &field.scalars;
  }
  // Like set(), for a value that gives way to any other of the same event (take_back_fallback).
  void set_fallback(Slot slot, ValueView value) {
    set(slot, value);
    slots_[slot].fallback_row = row_serial_;
  }
  bool take_back_fallback(Slot slot) {
    return std::exchange(slots_[slot].fallback_row, 0) == row_serial_;
  }
  // The row's value for `slot` is not in its `_raw` (event/attached_fields.h).
  void attach(Slot slot) { attached_.push_back(slot); }
  void end_row(const RowHead& head);
  std::size_t rows() const { return rows_; }
  // Rows times columns are as many as a batch may have: no further row should be begun.
  bool is_full() const { return rows_ >= rows_max_; }

  // The row has a value for a name that got kNoSlot earlier, because there were too many.
  void note_missing_slot() {
    if (options_.projection.all) excess_ = Excess::kNames;
  }
  // Since begin_chunk; ascending.
  std::vector<UnfitRow> take_unfit_rows() { return std::exchange(unfit_rows_, {}); }
  // Whether a row has exceeded ParserOptions::fields_max since the last call.
  bool take_too_wide() { return std::exchange(is_too_wide_, false); }

  // Memory for strings that are not in the chunk as they are; becomes an owner of the columns.
  Arena& arena();

  // --- Fields that both a line and its wrapper name. Whichever value the row keeps, edits
  // give the field to the wrapper, and `line.NAME` to the line.
  enum class Speaker : std::uint8_t {
    kNobody,
    kLine,         // The values so far are the wrapper's.
    kWrapper,      // The values so far are the line's.
    kLateWrapper,  // Likewise, but set() leaves them in the row.
  };
  // Who sets the values that follow, until the row ends.
  void listen_to(Speaker speaker) {
    speaker_ = speaker;
    depth_ = speaker == Speaker::kLine          ? std::max(depth_, kDocumentDepth) + 1
             : speaker == Speaker::kLateWrapper ? kDocumentDepth
                                                : 0;
    contested_ = touched_.size();
    contested_serial_ = row_serial_;
  }
  // For a value of the line that is not set, because the row has() one.
  void pass_over(Slot slot, ValueView value);
  void prefer_host(std::string_view host, std::string_view of_line);
  void remove(Slot slot);
  // Of all rows since begin_chunk.
  FieldEdits take_edits() { return std::exchange(edits_, {}); }

  // The row is one of ExportRows. `host` is the one that release 0.11 did not find, if any.
  void note_export(std::string_view host = {}) {
    exports_.has_any = true;
    if (host.data() != nullptr) export_host_ = host.data();
  }
  // Of all rows since begin_chunk.
  ExportRows take_exports() { return std::exchange(exports_, {}); }

  // --- A chunk
  // `lines` bounds the rows to come: unless batches end early (ParserOptions::cells_max), many rows
  // allow fewer columns, so that memory stays bounded.
  void begin_chunk(std::size_t lines, bool may_end_early = true);
  EventTimes& times() { return times_; }
  // All rows since begin_chunk, with the unfit ones.
  EventBatch finish(const Column::Owner& owner);

 private:
  // An envelope's fields are less deep than this, and each line within the document is deeper.
  static constexpr int kDocumentDepth = 1;

  // The limit that the current row exceeds.
  enum class Excess : std::uint8_t { kNone, kFields, kNameBytes, kLabelBytes, kNames };

  struct SlotState {
    std::string_view name;
    NameRole role;
    Slot next = kNoSlot;             // The slot that followed in a row before.
    std::uint64_t row = 0;           // row_serial_ of the row that set it last.
    std::uint64_t fallback_row = 0;  // The same for set_fallback().
    ValueView value;                 // Of the current row; unless list_size > 0.
    std::uint32_t list_begin = 0;
    std::uint32_t list_size = 0;
    std::uint32_t place = 0;        // In touched_.
    int depth = 0;                  // Of the outermost speaker that set it in the row.
    std::optional<bool> is_origin;  // Worked out when first needed.
    bool in_chunk = false;          // Has a column in this chunk.
    bool was_dense = false;         // Had values in most rows of the chunk before.
  };
  // A column in the making: scalars, or lists until a scalar turns up.
  struct FieldBuilder {
    ColumnBuilder scalars;
    std::vector<std::uint32_t> offsets;  // Of lists; empty while scalars are built.
    ColumnBuilder elements;
  };

  Slot slot_after_miss(Slot previous, std::string_view name);
  Slot add_slot(std::string_view name) { return add_slot(name, role_of(name)); }
  Slot add_slot(std::string_view name, const NameRole& role);
  // Makes the batch full once the current row is in it, if it may end early.
  void end_after_row();
  void register_names();
  NameRole role_of(std::string_view name) const;
  bool wants_below(std::string_view name) const;
  // Null: the value is not taken. The first is for a slot that the row has not set yet.
  SlotState* touch(Slot slot);
  SlotState* touch_again(Slot slot, ValueView value);
  void set_again(Slot slot, ValueView value);
  bool is_origin_field(SlotState& state) const;
  void settle(SlotState& state, ValueView value);
  void settle_values(std::string_view name, ValueView before, ValueView value);
  void keep_line_value(std::string_view name, ValueView value) {
    edits_.keep_line_value(rows_, name, value);
  }
  void note_spelling(Slot slot);
  void settle_spellings();
  void end_unfit_row();
  void append(Slot slot, const SlotState& state);
  void reserve_columns();
  void end_attached();
  void append_list(FieldBuilder& field, const SlotState& state);
  ColumnPtr finish_field(FieldBuilder& field, std::span<const Column::Owner> owners);
  std::string_view label(std::string_view value);
  std::string_view origin_label(std::string_view name, std::string_view value);
  void append_labels(const RowHead& head);
  static void append_label(LabelColumn& column, std::string_view value);

  const ParserOptions& options_;
  bool wants_time_ = true;
  bool wants_raw_ = true;
  bool wants_host_ = true;
  bool wants_source_ = true;
  bool wants_sourcetype_ = true;
  bool wants_index_ = true;
  bool wants_fields_ = true;

  std::deque<std::string> names_;  // Stable addresses for slots_ and slot_by_name_.
  std::unordered_map<std::string_view, Slot> slot_by_name_;
  std::vector<SlotState> slots_;
  std::vector<FieldBuilder> fields_;  // Parallel to slots_.
  Slot first_ = kNoSlot;              // The slot that a row began with.

  std::uint64_t row_serial_ = 0;
  std::uint64_t row_begin_ = 0;  // row_serial_ when the row began.
  std::uint64_t protected_serial_ = 0;
  std::size_t rows_ = 0;
  std::vector<Slot> touched_;
  std::size_t new_columns_ = 0;           // Those of touched_ that the chunk lacks.
  std::vector<ValueView> list_elements_;  // Of the current row.
  Excess excess_ = Excess::kNone;
  bool is_too_wide_ = false;
  std::vector<UnfitRow> unfit_rows_;

  Speaker speaker_ = Speaker::kNobody;
  std::size_t contested_ = 0;  // So many of touched_ were set before it spoke.
  std::uint64_t contested_serial_ = 0;
  int depth_ = kDocumentDepth;  // Of the speaker.
  std::array<std::vector<Slot>, kKubernetesSpellings.size()> spellings_;
  bool has_rival_spellings_ = false;  // Some list of them has several slots.
  FieldEdits edits_;
  ExportRows exports_;
  const char* export_host_ = nullptr;  // Of the current row.

  std::size_t rows_expected_ = 0;
  std::size_t columns_ = 0;
  std::size_t columns_max_ = 0;  // Of a batch that cannot end early.
  bool may_end_early_ = false;
  std::size_t rows_max_ = 0;  // With these columns.
  std::shared_ptr<Arena> arena_;

  EventTimes times_;
  std::vector<std::string_view> raws_;
  LabelColumn sources_;
  LabelColumn sourcetypes_;
  LabelColumn indexes_;
  LabelColumn hosts_;

  std::vector<Slot> attached_;       // Of the current row.
  std::vector<Slot> last_attached_;  // Of the last row that had any.
  std::string last_attached_names_;
  LabelColumn attached_names_;  // Ends at that row.
};

}  // namespace lynxdb::event
