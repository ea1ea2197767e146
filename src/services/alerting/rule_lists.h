// The rules with their latest values, on any node. Quiet ticks are not committed, so the other
// nodes ask the one that evaluates (docs/formats/alerts.md).
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "services/alerting/evaluator.h"
#include "services/messages/messenger.h"

namespace lynxdb::alerting {

struct RuleList {
  std::string evaluator{};  // The node's name. It is not sent.
  std::vector<std::string> problems{};
  std::string rules{};  // JSON. Empty in the reply of a node that does not evaluate.

  std::string encode() const;
  static Result<RuleList> decode(std::string_view bytes);
};

struct ListRules {
  static constexpr std::uint8_t kType = 12;
  using Reply = RuleList;

  std::string viewer;  // An encoded auth::Visibility.

  std::string encode() const;
  static Result<ListRules> decode(std::string_view bytes);
};

// Thread-safe.
class RuleLists {
 public:
  // `catch_up` is empty on a single server.
  RuleLists(Evaluator& evaluator, messages::Messenger& messenger, std::function<bool()> catch_up);

  // `viewer`: as in ListRules. Blocks. Without a quorum or an answer from the
  // evaluator, it gives the committed states that this node knows.
  RuleList list(const std::string& viewer);

 private:
  RuleList answer(const ListRules& message);
  void catch_up() const;

  Evaluator& evaluator_;
  const messages::Messenger& messenger_;
  const std::function<bool()> catch_up_;
};

}  // namespace lynxdb::alerting
