// One line to one row, whatever its format: the way that works for every line. Faster ways for
// lines of a known layout stand before it (event_parser.cc) and fill the same assembler.
#pragma once

#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "data/event/parse/batch_assembler.h"
#include "data/event/parse/document_row.h"
#include "data/event/parse/event_parser.h"
#include "data/event/parse/json_document.h"
#include "data/event/parse/syslog.h"
#include "data/event/parse/terminal_text.h"
#include "data/event/parse/wrapper.h"
#include "data/event/time/repeated_hour.h"
#include "data/event/time/timestamp.h"

namespace lynxdb::event {

// What the lines of a chunk came to, besides rows.
struct ChunkReport {
  ParseCounts counts;
  std::vector<LineError> errors;
  std::vector<std::string> oversized;

  static constexpr std::size_t kErrorsMax = 100;
  void add_error(std::uint64_t line, std::string_view code, std::string_view message);
};

// Belongs to one thread; not movable, for its parts refer to each other.
class LineParser {
 public:
  // `options` must outlive it.
  explicit LineParser(const ParserOptions& options);
  LineParser(const LineParser&) = delete;
  LineParser& operator=(const LineParser&) = delete;

  BatchAssembler& assembler() { return assembler_; }
  DocumentRow& document_row() { return row_; }
  // What the input tells about its times. Those without a year are near `written_ns`.
  void begin_chunk(std::int64_t written_ns, const InputTraits& traits) {
    defaults_.receipt_ns = written_ns;
    defaults_.date_order = traits.date_order.value_or(DateOrder::kUnknown);
    defaults_.commas_end_times = traits.commas_end_times;
    defaults_.clock_before_ns = 0;
    order_ = {.before_ns = assembler_.times().watch_last(),
              .first_ns = traits.first_time_ns.value_or(0),
              .is_newest_first = traits.is_newest_first};
    defaults_.order = traits.first_time_ns ? &order_ : nullptr;
  }
  // Whether a time in this chunk depended on the line before it.
  bool needed_order() const { return order_.was_needed; }
  // In an input that has_clocks, before each line: the time of the event before it.
  void follow_clock(std::int64_t ns) { defaults_.clock_before_ns = ns; }
  const TimestampDefaults& time_defaults() const { return defaults_; }
  // Since the last call.
  std::uint64_t take_undecided_dates() { return std::exchange(undecided_dates_, 0); }
  std::uint64_t take_unknown_zones() { return std::exchange(unknown_zones_, 0); }
  std::uint64_t take_dateless_times() { return std::exchange(dateless_times_, 0); }

  // Appends the row of `line` (no line end, not blank, of the chunk or the arena), or reports an
  // error. `number` is the line's number for that.
  void parse_line(std::string_view line, std::uint64_t number, ChunkReport& report);

  // Whether the last line was, as a whole, a JSON document: its layout may be worth knowing.
  bool was_document() const { return was_document_; }

  // A JSON line: true when it was an object (its row was appended, or an error reported), false
  // when it is something else and nothing happened. `raw` becomes the event's `_raw`.
  bool parse_json(std::string_view text, std::string_view raw, std::uint64_t number,
                  ChunkReport& report);

  // Adds the event that a container's document holds as `log` to the row, which has its fields.
  void add_container_event(std::string_view text, RowHead& head) {
    add_event_inside({.text = text, .is_container_line = true}, head, 0);
  }
  // The same for the message behind a syslog header.
  void add_syslog_message(std::string_view text, RowHead& head) {
    add_event_inside({.text = text, .is_journal_entry = true}, head, 0);
  }
  // The same for ParserOptions::shipped_line.
  void add_shipped_line(std::string_view text, RowHead& head) {
    add_event_inside({.text = text, .is_shipped_line = true}, head, 0);
  }

  // Whether a document without a level takes that of its message (message_level.h).
  bool reads_message_levels() const { return reads_message_levels_; }
  void add_level_of_message(const JsonString& message);

 private:
  using Speaker = BatchAssembler::Speaker;

  // Wrappers in wrappers, such as a container's time behind the name of its pod.
  static constexpr int kLevelsMax = 4;

  // These add to the row that was begun. Nullopt (and no fields): `text` is of another format.
  // `level` says how many wrappers are around it. `is_event`: it is all of the event.
  RowHead add_event(std::string_view text, int level);
  std::optional<RowHead> add_document(std::string_view text, int level, bool is_event = false);
  JsonString message_for_level(const JsonDocument::EventInside& inside);
  std::optional<RowHead> add_syslog(std::string_view text, int level);
  std::optional<RowHead> add_record(std::string_view text, int level);
  RowHead add_message(std::string_view text, int level);
  bool has_time(std::string_view text) const;
  void add_object_inside(std::string_view object, RowHead& head, int level);
  RowHead add_wrapped(const Wrapper& wrapper, int level);
  void add_event_inside(const JsonDocument::EventInside& inside, RowHead& head, int level);
  void add_contents(const JsonDocument::EventInside& inside, RowHead& head, int level);
  // For the document that was just read, instead of add_event_inside().
  void add_export(JsonDocument::EventInside inside, RowHead& head, int level);
  JsonDocument::EventInside add_stored_document(std::string_view object, RowHead& head);

  bool parse_as(Format format, std::string_view line, ChunkReport& report);
  std::string_view shown(std::string_view text) {
    return has_terminal_escapes(text) ? without_terminal_escapes(text, assembler_.arena()) : text;
  }
  bool end_envelope(std::uint64_t number, ChunkReport& report);
  RowHead envelope_head(const JsonEnvelope& envelope);
  RowHead object_head(const JsonEnvelope& envelope, const JsonDocument::EventInside& inside);
  void restore_fields(const JsonEnvelope& envelope);
  void end_row(const RowHead& head, ChunkReport& report);

  const ParserOptions& options_;
  std::uint64_t undecided_dates_ = 0;
  std::uint64_t dateless_times_ = 0;
  std::uint64_t unknown_zones_ = 0;
  TimeOrder order_;
  TimestampDefaults defaults_;
  BatchAssembler assembler_;
  DocumentRow row_;
  JsonDocument document_;
  SyslogReader syslog_;
  const bool reads_message_levels_;
  bool was_document_ = false;
  bool is_in_export_ = false;  // The line of an export is being read.
};

}  // namespace lynxdb::event
