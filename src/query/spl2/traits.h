// What each command does to its rows, declared once. The planner, live tails, alerts, completion
// and the web page ask here instead of listing commands.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "query/spl2/ast.h"

namespace lynxdb::spl2 {

// Each enumeration goes from the strongest promise to the weakest.
struct Traits {
  enum class Input : std::uint8_t {
    kOneRow,  // It remembers nothing, so it can run on any worker or on a live stream.
    kManyRows,
    kGroups,  // It aggregates, with partial states that merge.
  };
  enum class Count : std::uint8_t { kSame, kFewer, kAny };
  enum class Order : std::uint8_t { kKept, kChanged };
  enum class Output : std::uint8_t { kEvents, kTable };
  enum class Effect : std::uint8_t { kNone, kWrites };

  Input input;
  Count count;
  Order order;
  Output output;
  Effect effect;

  bool is_row_wise() const { return input == Input::kOneRow; }
  // It decides row by row which rows to drop, and changes none.
  bool filters() const { return is_row_wise() && count == Count::kFewer; }
  bool aggregates() const { return input == Input::kGroups; }
  bool keeps_row_count() const { return count == Count::kSame; }
  bool multiplies_rows() const { return is_row_wise() && count == Count::kAny; }
  bool keeps_order() const { return order == Order::kKept; }
  // Events that go in come out as events.
  bool keeps_events() const { return output == Output::kEvents; }
  bool writes() const { return effect == Effect::kWrites; }
};

// The common combinations.
struct UsualTraits {
  using enum Traits::Input;
  using enum Traits::Count;
  using enum Traits::Order;
  using enum Traits::Output;
  using enum Traits::Effect;

  static constexpr Traits kFilter{kOneRow, kFewer, kKept, kEvents, kNone};
  static constexpr Traits kSetsFields{kOneRow, kSame, kKept, kEvents, kNone};
  static constexpr Traits kMultipliesRows{kOneRow, kAny, kKept, kEvents, kNone};
  static constexpr Traits kAnnotates{kManyRows, kSame, kKept, kEvents, kNone};
  static constexpr Traits kPicksRows{kManyRows, kFewer, kKept, kEvents, kNone};
  static constexpr Traits kReorders{kManyRows, kSame, kChanged, kEvents, kNone};
  static constexpr Traits kAddsEvents{kManyRows, kAny, kChanged, kEvents, kNone};
  static constexpr Traits kReshapes{kManyRows, kAny, kChanged, kTable, kNone};
  static constexpr Traits kAggregates{kGroups, kAny, kChanged, kTable, kNone};
  static constexpr Traits kStoresRows{kManyRows, kSame, kKept, kEvents, kWrites};
};

Traits traits_of(const Command& command);
// Of a command word in its usual form. Requires is_command(word).
Traits traits_of_word(std::string_view word);

// Whether it stands first and takes the place of the pipeline's source.
bool makes_rows(const Command& command);
// Whether it looks rows up in a table or the GeoIP database, which may not exist yet.
bool looks_up_rows(const Command& command);
std::span<const PipelinePtr> subsearches_of(const Command& command);
// The first command that writes, including those in subsearches and CTEs, or null.
const Command* first_write(const Query& query);

}  // namespace lynxdb::spl2
