// The alerts that must be repeated to one Alertmanager, by rule.
#pragma once

#include <map>
#include <string>
#include <utility>
#include <vector>

#include "services/notify/message.h"

namespace lynxdb::notify {

// Not thread-safe. Messages must be normalized.
class FiringSets {
 public:
  void replace(const Message& firing);
  void remove(const Message& firing) { rules_.erase({firing.group, firing.rule}); }
  void clear() { rules_.clear(); }
  bool empty() const { return rules_.empty(); }

  // A repeat must not revive an alert that `queued` resolves, nor erase the log lines that it
  // brought: Alertmanager replaces annotations.
  void observe(const Message& queued);

  // About `count` alerts: those of the rules after `position`, which it advances. Empty at the end.
  using Position = std::pair<std::string, std::string>;
  std::vector<Alert> next(Position& position, std::size_t count) const;

 private:
  struct Rule {
    std::vector<Alert> firing;
    std::map<Labels, std::vector<std::string>> samples;
  };

  std::map<Position, Rule> rules_;  // By group and name.
};

}  // namespace lynxdb::notify
