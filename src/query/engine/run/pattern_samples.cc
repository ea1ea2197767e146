#include "query/engine/run/pattern_samples.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "query/engine/logql/times_command.h"
#include "query/engine/operators/pattern_rows.h"
#include "query/engine/run/onset_window.h"

namespace lynxdb::query {

OperatorPtr with_samples(OperatorPtr templates, const spl2::PatternsCommand& command,
                         const Rereading& parts) {
  const auto open_samples = [command,
                             parts](std::vector<std::int64_t> times) -> Result<OperatorPtr> {
    std::ranges::sort(times, std::greater<>());
    std::vector<IntRange> moments;
    for (const std::int64_t time : times)
      if (moments.empty() || moments.back().low != time) moments.push_back({time, time});
    const Stretch range{times.back(), std::min(times.front(), INT64_MAX - 1) + 1};
    Reading reading =
        TRY(with_commands({parts.before.commands, range}, "| " + logql_times_text(moments)));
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
