// One JSON object to one row: flattened names, lists, envelopes (docs/guide/ingest.md, "JSON").
//
// The whole object is checked whatever the projection wants, so that what counts as JSON never
// depends on the query.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/parse/batch_assembler.h"
#include "data/event/parse/document_row.h"
#include "data/event/parse/json_reader.h"
#include "data/event/parse/json_repair.h"
#include "data/event/parse/terminal_text.h"
#include "data/event/time/timestamp.h"

namespace lynxdb::event {

// An event with its labels: {"event": ..., "time": ..., "fields": ...}. Slices are JSON text.
struct JsonEnvelope {
  std::string_view event;
  std::string_view fields;  // Empty when there are none.
  std::optional<std::int64_t> time_ns;
  std::string_view source;
  std::string_view sourcetype;
  std::string_view host;
  std::string_view index;
  std::string_view time_json;
  bool has_plain_index = false;  // It is a number or a bool.
  // It has neither `fields` nor `sourcetype`, so it may as well be an application's own event.
  bool is_bare = true;
};

// Belongs to one thread.
class JsonDocument {
 public:
  static constexpr std::size_t kLevelsMax = 16;  // Objects below that stay JSON text.

  JsonDocument(BatchAssembler& assembler, DocumentRow& row, const TimestampDefaults& defaults)
      : assembler_(assembler), row_(row), defaults_(defaults) {}

  enum class Outcome : std::uint8_t {
    kNoObject,  // Malformed, or no object: nothing of it is kept, the row is not begun.
    kDocument,  // Collected in `row`; the caller ends the row.
    kEnvelope,  // Nothing collected; see envelope().
  };

  // `text`: one JSON object with spaces around, valid UTF-8, kept by the chunk or the arena. What
  // is none when read strictly is repaired where it can be.
  Outcome read(std::string_view text);
  bool was_repaired() const { return was_repaired_; }
  // The last object, as strict JSON.
  std::string_view text() const { return text_; }
  // Of the last object.
  ExportSigns signs() const { return signs_; }
  // What is nearly a JSON object as a strict one, kept by the arena. Empty when it is none.
  std::string_view repaired(std::string_view text);
  const JsonEnvelope& envelope() const { return envelope_; }

  // An event that the document of the last read() holds as text (docs/guide/ingest.md, "Wrapped
  // events"). To be asked once, before another document is read.
  struct EventInside {
    std::string_view text;  // Null data(): there is none.
    // Of a container's log (Docker's json-file) and of the journal; in other documents only a JSON
    // object counts.
    bool is_container_line = false;
    bool is_journal_entry = false;
    bool is_shipped_line = false;  // See ShippedLine.
    bool has_outer_level = false;  // The document states a level.
  };
  // `is_outermost`: it may be a shipper's document.
  EventInside event_inside(bool is_outermost = true);
  // Whether `text` is the `message` or `msg` of the last object.
  bool has_message(std::string_view text);

  // Of the last object: whether it has a level under any name, and its message if it has none.
  bool has_level() { return value_of(Holder::kLevel) != nullptr; }
  JsonString message_without_level();

  // Adds an object's fields to the row that was begun. False when `text` is no object.
  bool add_object(std::string_view text);
  // The same for an object that will not be in the row's `_raw` (BatchAssembler::attach).
  void add_attached(std::string_view text);
  // Makes a JSON value a field, unless the row has one of that name. An object stays text.
  void add_if_absent(std::string_view name, std::string_view json);

 private:
  using Holder = NameRole::Holder;

  // Escapes are rare: only strings that have some are copied.
  std::string_view unescaped(const JsonString& string) {
    return string.has_escapes ? shown_copy(string.raw, assembler_.arena()) : string.raw;
  }
  Outcome read_strictly(std::string_view text);
  JsonReader begin_object(std::string_view text);
  // Where the value of a top-level name of this kind is; null without one.
  const char*& value_of(Holder holder) { return holders_[static_cast<std::size_t>(holder)]; }
  std::string_view string_at(const char* value);
  std::string_view journal_message();
  EventInside shipped_line();
  EventInside find_event_inside(bool is_outermost);
  bool walk_object(JsonReader& in, std::size_t level);
  bool walk_member(JsonReader& in, std::size_t level);
  bool walk_value(JsonReader& in, Slot slot);
  bool is_read(Slot slot) const;
  bool add_string(JsonReader& in, Slot slot);
  bool add_array(JsonReader& in, Slot slot);
  bool read_elements(JsonReader& in, bool& is_flat);
  bool add_text(JsonReader& in, Slot slot);
  bool read_envelope(std::string_view text);
  bool read_envelope_member(JsonReader& in, std::string_view name, std::string_view& time);
  std::string_view label_of(JsonReader& in, bool& fits);

  BatchAssembler& assembler_;
  DocumentRow& row_;
  const TimestampDefaults& defaults_;
  std::string path_;                         // "a.b." of the object being walked.
  Slot previous_ = BatchAssembler::kNoSlot;  // Of the name before, on whatever level.
  std::vector<ValueView> elements_;
  std::array<const char*, NameRole::kHolders> holders_{};
  const char* end_ = nullptr;  // Of the document.
  std::string_view text_;
  ExportSigns signs_ = 0;
  JsonEnvelope envelope_;
  JsonRepair repair_;
  bool was_repaired_ = false;
  bool is_attaching_ = false;
};

}  // namespace lynxdb::event
