#include "cli/demo/history.h"

#include <cmath>
#include <map>
#include <numbers>
#include <utility>

#include "cli/demo/logs.h"
#include "platform/base/random.h"

namespace lynxdb::cli {
namespace {

// In seconds before the end.
constexpr double kHistoryStart = 24 * 3600;
constexpr double kIncidentStart = 17 * 60;
constexpr double kIncidentEnd = 3 * 60;

constexpr std::size_t kHistoryBatchLines = 4000;
constexpr std::uint64_t kHistorySeed = 1;

// A daily wave that peaks at the end.
double history_rate(double seconds_ago) {
  const double wave = std::pow(std::cos(std::numbers::pi * seconds_ago / kHistoryStart), 4);
  return static_cast<double>(kDemoHistoryRate) * (0.1 + 0.9 * wave);
}

}  // namespace

Result<> make_demo_history(std::int64_t end_ns, const SendDemoBatch& send) {
  DemoLogs logs(kHistorySeed);
  base::Random random(kHistorySeed);
  std::map<std::pair<std::size_t, std::string>, LineBatch> batches;
  bool was_faulty = false;
  double ago = kHistoryStart;
  while (ago > 0) {
    const std::int64_t time_ns = end_ns - static_cast<std::int64_t>(ago * 1e9);
    const bool is_faulty = ago <= kIncidentStart && ago > kIncidentEnd;
    const bool deploys = std::exchange(was_faulty, is_faulty) != is_faulty;
    const std::vector<DemoLine> lines =
        deploys ? std::vector<DemoLine>{{kDemoGateway, logs.deploy(is_faulty, time_ns)}}
                : logs.next(time_ns);
    for (const DemoLine& line : lines) {
      const std::string host = logs.host(line.source);
      LineBatch& batch = batches[{line.source, host}];
      batch.body += line.text + '\n';
      batch.numbers.push_back(batch.numbers.size() + 1);
      if (batch.lines() == kHistoryBatchLines)
        TRY(send(kDemoSources[line.source], host, std::exchange(batch, {})));
      ago -= static_cast<double>(random.below(2001)) / 1000 / history_rate(ago);
    }
  }
  for (const auto& [origin, batch] : batches)
    if (batch.lines() > 0) TRY(send(kDemoSources[origin.first], origin.second, batch));
  return {};
}

}  // namespace lynxdb::cli
