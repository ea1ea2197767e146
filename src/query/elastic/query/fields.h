// What the names of fields mean to Elasticsearch's clients, and how queries write them.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "platform/base/result.h"

namespace lynxdb::elastic {

inline constexpr std::string_view kTimestampField = "@timestamp";
inline constexpr std::string_view kMessageField = "message";
inline constexpr std::string_view kShownLevelField = "level";
// Begins the names of the columns that generated queries make.
inline constexpr std::string_view kOwnColumns = "_es#";

// Columns of Grafana's logs panel. An event's own field of such a name is shown, and can be
// searched, with kOriginalPrefix.
inline constexpr std::string_view kPanelColumns[] = {"id", "sort", "highlight", "level"};
inline constexpr std::string_view kOriginalPrefix = "_original_";

struct Field {
  enum class Kind : std::uint8_t {
    kKeyword,  // Compared as a whole.
    kText,     // Searched for words.
    kTime,     // The event's.
    kLevel,    // The event's own, or else `_level`.
    kIndex,    // Its index, or its source.
  };

  Kind kind = Kind::kKeyword;
  std::string name;             // Without `.keyword`.
  std::string expression;       // Its value in SPL2.
  bool is_stored = true;        // The expression is a name, which a search can use.
  bool may_have_words = false;  // A keyword that Elasticsearch would map as text.

  // Errors: kInvalidArgument.
  static Result<Field> named(std::string_view name);

  // The value as a timestamp in SPL2, from a date or an epoch number.
  std::string as_time() const;
};

// `timestamp`, `ts` and the like: where a request takes one for a date, it is the event's time.
bool is_name_of_event_time(std::string_view name);

// A column that generated queries make: its name, and that in SPL2.
std::string own_column(std::string_view name);
std::string own_name(std::string_view name);

}  // namespace lynxdb::elastic
