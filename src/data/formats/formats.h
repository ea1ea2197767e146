// The log formats of `unpack_*` and `parse`.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "data/formats/fields.h"
#include "platform/base/result.h"

namespace lynxdb::formats {

using Options = std::vector<std::pair<std::string, std::string>>;

// Adds the fields of a text, or returns false and adds none if the text is of another format. Which
// fields are wanted never changes whether it fits. Thread-safe; time is linear in the text.
using Parser = std::function<bool(std::string_view text, Fields& fields)>;

// What a line may be wrapped in.
enum class Envelopes : std::uint8_t {
  kNone,
  kPrefixes,    // The headers of syslog and containers.
  kContainers,  // Those of containers, and a shipper's JSON document.
  kAll,
};

struct Format {
  std::string_view name;
  Result<Parser> (*make)(const Format& format, const Options& options);
  Envelopes envelopes = Envelopes::kAll;
  // What its lines are, as in "these events look like ...". Empty: it fits too much to tell.
  std::string_view description{};
  std::span<const std::string_view> options{};
};

std::span<const Format> all_formats();
// Null if there is none.
const Format* find_format(std::string_view name);

// Errors: kInvalidArgument for an unknown format, and for an unknown, missing or invalid option.
Result<Parser> make_parser(std::string_view format, const Options& options = {});

}  // namespace lynxdb::formats
