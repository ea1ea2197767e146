#include "query/engine/run/pattern_samples.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <cmath>
#include <memory>
#include <utility>

#include "query/engine/operators/pattern_rows.h"
#include "query/engine/run/onset_window.h"

namespace lynxdb::query {

OperatorPtr with_samples(OperatorPtr templates, const spl2::PatternsCommand& command,
                         const Rereading& parts) {
  const auto open_samples = [command,
                             parts](std::vector<std::int64_t> times) -> Result<OperatorPtr> {
    constexpr std::size_t kTimesMax = 50'000;
    Reading reading{parts.before.commands, parts.before.range};
    // Integers are compared fastest. Other events of the same microsecond do no harm.
    for (std::int64_t& time : times)
      time = static_cast<std::int64_t>(std::floor(event::epoch_seconds(time) * 1e6));
    if (times.size() <= kTimesMax)
      reading = TRY(with_commands(
          std::move(reading),
          fmt::format("| where floor(_time * 1000000) IN ({})", fmt::join(times, ", "))));
    spl2::PatternsCommand each = command;
    each.similar = 0;
    reading.commands.push_back({std::move(each), "patterns"});
    return parts.open(reading);
  };
  const auto counted = std::make_shared<OperatorPtr>(std::move(templates));
  return make_deferred(
      [=, &execution = parts.execution]() -> Result<OperatorPtr> {
        const OpenPipeline open = [&]() -> Result<OperatorPtr> { return std::move(*counted); };
        return std::move(TRY(join_templates({open}, command, execution, open_samples)).front());
      },
      parts.execution);
}

}  // namespace lynxdb::query
