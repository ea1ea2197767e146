#include "services/alerting/rule_lists.h"

#include <utility>

#include "platform/base/bytes.h"
#include "platform/base/field_codec.h"
#include "services/alerting/alert_report.h"
#include "services/messages/fixed_frame.h"

namespace lynxdb::alerting {

std::string RuleList::encode() const {
  std::string bytes;
  if (!rules.empty()) base::FieldWriter{bytes}(problems, rules);
  return bytes;
}

Result<RuleList> RuleList::decode(std::string_view bytes) {
  RuleList list;
  if (bytes.empty()) return list;
  base::ByteReader in(bytes);
  base::FieldReader{in}(list.problems, list.rules);
  if (in.failed()) return Error{ErrorCode::kCorruption, "malformed list of rules"};
  return list;
}

std::string ListRules::encode() const { return messages::FixedFrame{.text = viewer}.encode(); }

Result<ListRules> ListRules::decode(std::string_view bytes) {
  return ListRules{TRY(messages::FixedFrame::decode(bytes)).text};
}

RuleLists::RuleLists(Evaluator& evaluator, messages::Messenger& messenger,
                     std::function<bool()> catch_up)
    : evaluator_(evaluator), messenger_(messenger), catch_up_(std::move(catch_up)) {
  messenger.handle<ListRules>(std::bind_front(&RuleLists::answer, this));
}

void RuleLists::catch_up() const {
  if (catch_up_) catch_up_();
}

RuleList RuleLists::answer(const ListRules& message) {
  bool is_active = false;
  evaluator_.inspect(false, [&](const EvaluatorStatus& now) { is_active = now.is_active; });
  RuleList own;
  if (!is_active) return own;
  catch_up();
  evaluator_.inspect(true, [&](const EvaluatorStatus& now) {
    own.problems = alert_problems(now, message.viewer);
    own.rules = rules_json(now, message.viewer);
  });
  return own;
}

RuleList RuleLists::list(const std::string& viewer) {
  catch_up();
  RuleList newest;
  bool is_active = false;
  evaluator_.inspect(true, [&](const EvaluatorStatus& now) {
    newest = {now.evaluator, alert_problems(now, viewer), rules_json(now, viewer)};
    is_active = now.is_active;
  });
  if (!messenger_.is_in_cluster() || is_active || newest.rules == "[]") return newest;
  for (auto& [node, reply] : messenger_.ask_others(ListRules{viewer})) {
    if (!reply || reply->rules.empty()) continue;
    newest = *std::move(reply);
    newest.evaluator = node;
  }
  catch_up();  // So that this node's status and metrics, which cannot wait, agree with the list.
  return newest;
}

}  // namespace lynxdb::alerting
