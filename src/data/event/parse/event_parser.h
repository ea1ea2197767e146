// Lines of text to an EventBatch: the one parser behind every entry (files, stdin, HTTP, other
// nodes' clients). Formats and precedence: docs/guide/ingest.md.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/event_batch.h"
#include "data/event/parse/input_traits.h"
#include "data/event/time/timestamp.h"
#include "platform/base/result.h"

namespace lynxdb::event {

enum class Format : std::uint8_t {
  // Per line, first that fits: JSON object, syslog with PRI, wrapped event, CLF, syslog without
  // PRI,
  // text.
  kAuto,
  kJson,    // A line, or an element of arrays, that is no JSON object is a LineError.
  kSyslog,  // A line that does not fit is kept as text, counted in ParseCounts::misfits.
  kClf,
  kRaw,  // `_raw` and `_time` only.
};

// "auto", "json", "syslog", "clf", "raw"; nullopt for other sourcetypes (labels that leave `auto`).
std::optional<Format> format_named(std::string_view name);

// Which fields the caller will read. Others may be left out of the batch; never the other way
// round.
struct Projection {
  bool all = true;
  std::vector<std::string>
      fields;  // Stored names (`_source`, not `source`; prefixes of paths included).
  bool wants(std::string_view name) const;
};

// Which column of event/attached_fields.h a batch gets if it has attached fields.
enum class AttachedColumn : std::uint8_t { kNone, kNames, kValues };

// Where a shipper's JSON document holds the application's line as text.
enum class ShippedLine : std::uint8_t {
  kNone,
  // The document may as well be the application's own: `log`, and `message` only beside Vector's
  // `source_type`.
  kLog,
  // `log`, `message` or `body.text`. The shipper's `@timestamp` outranks `timestamp`.
  kLogOrMessage,
};

struct ParserOptions {
  Format format = Format::kAuto;
  Projection projection;
  // `_time` of events that have none, unless InputTraits know better.
  std::int64_t receipt_ns = 0;
  TimeZone zone{};  // Of timestamps without a zone (ingest.default_timezone).
  std::size_t line_bytes_max = 1U << 20U;  // ingest.max_line_bytes
  std::size_t fields_max = 1000;           // ingest.max_fields_per_event; the rest only in _raw.
  // Batches of more rows times columns end early (ParsedChunk::rest). 0: all lines become one
  // batch; names beyond what memory allows stay in _raw.
  std::size_t cells_max = 0;
  // In text whose events begin with a time (InputTraits).
  bool joins_lines = true;
  // An event that loses fields to a limit gets `_truncated`, and chunks say what ingest needs to
  // choose partitions.
  bool is_for_storage = false;
  ShippedLine shipped_line = ShippedLine::kNone;
  bool cut_long_lines = true;  // Cut, set `_truncated`; false: LineError EVENT_TOO_LARGE.
  // Labels of the request; they win over what events say (docs/guide/ingest.md, "Metadata").
  std::optional<std::string> source;
  std::optional<std::string> sourcetype;
  std::optional<std::string> index;
  std::optional<std::string> host;
  // Used when neither request nor event names one: the path, or "stdin".
  std::string default_source;
  // Fields that are an event's time before all others (ingest.time_fields).
  std::vector<std::string> time_fields;
  // Names that are less known for it (time_names.h) count only for times from here on.
  std::int64_t oldest_ns = 0;
  // The same for times guessed from text or from a neighbour, in events that name no index.
  // kNoGuesses also leaves out the names that often mean another time, such as `created_at`.
  std::int64_t oldest_guess_ns = 0;
  // Lines that do not contain all of these (ASCII case ignored) may be skipped unparsed: the caller
  // filters again. They still count as events.
  std::vector<std::string> raw_contains;
  AttachedColumn attached = AttachedColumn::kNone;
};

struct LineError {
  std::uint64_t line = 0;  // From 0, blank lines not counted, within this chunk.
  std::string code;        // PARSE_ERROR, EVENT_TOO_LARGE.
  std::string message;
};

struct ParseCounts {
  std::uint64_t events = 0;          // Lines that became events or were skipped by raw_contains.
  std::uint64_t truncated = 0;       // Cut at line_bytes_max.
  std::uint64_t misfits = 0;         // Kept as text although a format was asked for.
  std::uint64_t fields_dropped = 0;  // Events with more than fields_max fields.
  // Events with fields that are only in _raw because their name is longer than 256 bytes, or one of
  // too many in the chunk.
  std::uint64_t names_refused = 0;
  std::uint64_t undecided_dates = 0;  // Read month first, although the day may be.
  std::uint64_t dateless_times = 0;   // With a time of day and no date.
  std::uint64_t unknown_zones = 0;    // Read in the default zone, as theirs is not known.
  std::uint64_t labels_cut = 0;       // Label values longer than 256 bytes, cut there.
  std::uint64_t errors = 0;           // LineErrors, also those beyond the list's limit.
  std::uint64_t untimed = 0;          // Without a time of their own, where `_time` was wanted.
  std::uint64_t broken_json = 0;      // Lines that begin like an object, are none and became text.

  ParseCounts& operator+=(const ParseCounts& more) {
    events += more.events;
    truncated += more.truncated;
    misfits += more.misfits;
    fields_dropped += more.fields_dropped;
    names_refused += more.names_refused;
    undecided_dates += more.undecided_dates;
    dateless_times += more.dateless_times;
    unknown_zones += more.unknown_zones;
    labels_cut += more.labels_cut;
    errors += more.errors;
    untimed += more.untimed;
    broken_json += more.broken_json;
    return *this;
  }
};

// The rows of a batch that are exports of other log stores (export_names.h).
struct ExportRows {
  bool has_any = false;
  std::vector<std::uint32_t> with_host;  // Whose host was found inside the export; ascending.
};

struct ParsedChunk {
  EventBatch batch;
  ParseCounts counts;
  std::vector<LineError> errors;             // At most 100.
  std::string_view rest;                     // Lines that were not looked at, to be parsed next.
  std::optional<std::int64_t> last_time_ns;  // Of the last event, for the next chunk.
  // With ParserOptions::is_for_storage, for ingest/core/placement.h. The batch shares its columns
  // with `batch`, and is absent if no field was edited (field_edits.h).
  std::optional<EventBatch> before_edits{};
  ExportRows exports{};
};

// What is known of a chunk besides its lines.
struct ChunkPlace {
  // It is no beginning, so neither a byte order mark nor a JSON array begins here.
  bool is_rest = false;
  // Of its input; null: each line is an event.
  const InputTraits* traits = nullptr;
  std::optional<std::int64_t> time_before_ns{};  // Of the event before it.
};

// Belongs to one thread; keeps scratch memory and learned line layouts between chunks. Memory is
// proportional to the largest chunk.
class EventParser {
 public:
  explicit EventParser(ParserOptions options);
  ~EventParser();
  EventParser(EventParser&&) noexcept;
  EventParser& operator=(EventParser&&) noexcept;

  // Parses whole lines (the last may lack its LF). At least 64 readable bytes must follow the chunk
  // (kPaddingBytes). `owner` keeps the bytes alive: columns borrow strings from it. Never fails as
  // a whole: hostile bytes end up in `_raw` or in `errors`.
  ParsedChunk parse(std::string_view lines, const Column::Owner& owner,
                    const ChunkPlace& place = {});

  static constexpr std::size_t kPaddingBytes = 64;

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace lynxdb::event
