// The events that a search for leads works on: in memory, oldest first, and indexed by source,
// message pattern and field value. TimelineBuilder makes one, and it does not change afterwards.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/column.h"

namespace lynxdb::query::leads {

using Id = std::uint32_t;
inline constexpr Id kNoId = UINT32_MAX;
// Places in Timeline::events, ascending and so in the order of time.
using Rows = std::vector<Id>;
using RowSpan = std::span<const Id>;

inline constexpr std::size_t kSlots = 120;  // Equal parts of the timeline.
inline constexpr std::size_t kFrequentRowsMin = 8;
// The name for a duration that is part of a message.
inline constexpr std::string_view kMessageDuration = "duration_ms(message)";

// Seconds from the oldest event, without `to`.
struct Period {
  double from = 0;
  double to = 0;

  double length() const { return to - from; }
  double overlap(Period other) const;
};

enum class Severity : std::uint8_t { kNormal, kWarning, kError };

struct Timeline {
  struct Event {
    std::int64_t time_ns = 0;
    std::string_view message;
    Id stream = 0;
    Id variant = kNoId;
    Id first_cell = 0;
    Id cell_count = 0;
    Id fingerprint = 0;     // Of its source and values. It orders events that are otherwise equal.
    float weight = 1;       // How many events it stands for in a sample.
    bool is_error = false;  // By `_error`. Its severity also counts a 5xx in other fields.
  };
  // The events with one `_service`.
  struct Source {
    std::string_view name;
    Rows rows{};
  };
  // The events of one source with the same message pattern and severity.
  struct Stream {
    Id source = 0;
    std::string pattern;
    std::string_view message_field;
    Severity severity = Severity::kNormal;
    Rows rows{};
  };
  struct Term {
    event::ValueView value;
    Id field = 0;
    Id count = 0;
  };
  struct FrequentValue {
    Id term = 0;
    Rows rows{};
  };
  // A field of one source: the same name may mean something else in another.
  struct Field {
    Id source = 0;
    std::string_view name;
    std::size_t distinct = 0;
    bool is_measure = false;  // Its values are amounts, not labels.
    bool is_machine = false;
    Rows rows{};
    std::vector<Id> terms{};                // Of each of `rows`.
    std::vector<FrequentValue> frequent{};  // Empty for a measure.
  };

  std::vector<Event> events;
  std::vector<double> seconds;  // Of each event.
  std::vector<Id> cells;        // The terms of all events.
  std::vector<Source> sources;
  std::vector<Stream> streams;
  // The templates that make up a quarter or more of a stream, but not all of it. Two statements can
  // look like one pattern.
  std::vector<Stream> variants;
  std::vector<Term> terms;
  std::vector<Field> fields;
  event::Arena texts;      // Owns what the views point to.
  double length = 0;       // Seconds; 0 unless there are events from different times.
  std::size_t strays = 0;  // Events that were left out for being far older than the rest.

  double slot_length() const { return length / kSlots; }
  // These two need an event. Earlier times than the oldest one count as its time.
  double seconds_at(std::int64_t time_ns) const;
  std::int64_t time_at(double second) const;
  std::size_t slot_of(Id row) const;
  const Stream& stream_of(Id row) const { return streams[events[row].stream]; }
  std::span<const Id> terms_of(Id row) const;
  // Whether it lasts to the end, or nearly.
  bool is_current(Period period) const { return period.to >= 0.95 * length; }
  RowSpan within(RowSpan rows, Period period) const;
  Rows errors_in(Rows rows) const;
  // How many events the rows stand for.
  double total(RowSpan rows) const;
  double per_minute(RowSpan rows, Period period) const;
};

// The source that has most of some rows, and the number of sources that have any.
struct MainSource {
  std::string_view name;
  std::size_t of = 0;
};
// With `usual`, which are earlier rows that each count for `usual_weight`, only the excess counts,
// and a source is among the number only if chance does not explain its excess.
MainSource main_source_of(const Timeline& timeline, RowSpan rows, RowSpan usual = {},
                          double usual_weight = 0);

inline double size_of(RowSpan rows) { return static_cast<double>(rows.size()); }
Rows united(RowSpan a, RowSpan b);
Rows shared(RowSpan a, RowSpan b);

}  // namespace lynxdb::query::leads
