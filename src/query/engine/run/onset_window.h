// The first half of `spotlight onset=true`: when the events of the condition became frequent.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "query/engine/run/rereading.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

// In ascending order, except that `onset_ns` may equal its neighbours.
struct OnsetWindow {
  std::int64_t first_ns = 0;  // The oldest event.
  std::int64_t begin_ns = 0;  // Causes are looked for from here...
  std::int64_t onset_ns = 0;
  std::int64_t settled_ns = 0;  // ...to here, because the onset is an estimate.
  std::int64_t last_ns = 0;     // The newest event.
  std::int64_t lookback_ns = 0;
  bool has_rise = false;  // Otherwise the onset is the command's `since`.
};

// Nullopt, with a hint, if there is nothing to compare.
Result<std::optional<OnsetWindow>> find_onset_window(const spl2::FacetsCommand& command,
                                                     const Rereading& parts);

// Appends the commands of an SPL2 text.
Result<Reading> with_commands(Reading reading, const std::string& text);
using OnReadRow = std::function<Result<>(const event::EventBatch&, std::size_t row)>;
Result<> for_each_read_row(const Rereading& parts, const Reading& reading, const OnReadRow& take);
// As an SPL2 string.
std::string time_literal(std::int64_t ns);

// The second half: the rare and new messages around that time.
Result<OperatorPtr> open_onset(const spl2::FacetsCommand& command, const Rereading& parts);

}  // namespace lynxdb::query
