#include "services/notify/firing_sets.h"

#include <set>

namespace lynxdb::notify {

void FiringSets::replace(const Message& firing) {
  Rule& rule = rules_[{firing.group, firing.rule}];
  Rule fresh{firing.alerts, {}};
  for (const Alert& alert : fresh.firing) fresh.samples.insert(rule.samples.extract(alert.labels));
  rule = std::move(fresh);
}

void FiringSets::observe(const Message& queued) {
  if (queued.kind != Kind::kFiring && queued.kind != Kind::kResolved) return;
  Rule& rule = rules_[{queued.group, queued.rule}];
  std::set<Labels> resolved;
  for (const Alert& alert : queued.alerts) {
    if (alert.is_resolved) {
      resolved.insert(alert.labels);
      rule.samples.erase(alert.labels);
    } else if (!alert.samples.empty()) {
      rule.samples[alert.labels] = alert.samples;
    }
  }
  std::erase_if(rule.firing, [&](const Alert& alert) { return resolved.contains(alert.labels); });
  if (rule.firing.empty() && rule.samples.empty()) remove(queued);
}

std::vector<Alert> FiringSets::next(Position& position, std::size_t count) const {
  std::vector<Alert> alerts;
  for (auto it = rules_.upper_bound(position); it != rules_.end() && alerts.size() < count; ++it) {
    position = it->first;
    const Rule& rule = it->second;
    for (const Alert& alert : rule.firing) {
      alerts.push_back(alert);
      const auto samples = rule.samples.find(alert.labels);
      if (alert.samples.empty() && samples != rule.samples.end())
        alerts.back().samples = samples->second;
    }
  }
  return alerts;
}

}  // namespace lynxdb::notify
