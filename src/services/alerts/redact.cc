#include "services/alerts/redact.h"

#include <algorithm>
#include <optional>
#include <ranges>
#include <utility>

#include "services/alerts/evaluate.h"
#include "services/alerts/rule_labels.h"

namespace lynxdb::alerts {
namespace {

constexpr const char* kFingerprintName = "_fingerprint";
constexpr const char* kRedactedDelivery = "a delivery failed; a delete removed the details";
constexpr const char* kRedactedError = "see `lynxdb alerts history`";

// The others have only fixed texts, or were fully redacted by an earlier delete.
bool may_quote_events(const Alert& alert) {
  return !alert.keys.contains("_overflow") && !alert.keys.contains("_broken") &&
         !alert.keys.contains(kFingerprintName);
}

Evidence evidence_of(const Alert& alert) { return {alert.from_ns, alert.to_ns, alert.keys}; }

template <typename AnyState, typename Visit>
void for_each_quoting_alert(AnyState& state, const Visit& visit) {
  for (auto& alert : state.alerts)
    if (may_quote_events(alert)) visit(alert);
  for (auto& notice : state.outbox)
    for (auto& alert : notice.alerts)
      if (may_quote_events(alert)) visit(alert);
}

// A row can fall below its rule's threshold while other events still have its keys.
Result<bool> keys_still_occur(const Runner& runner, const Rule& rule, const Evidence& evidence) {
  if (rule.query.logql != nullptr)
    return series_keys_occur(runner, rule, evidence.keys, evidence.from_ns, evidence.to_ns);
  const auto is_searchable = [&](const auto& key) {
    const auto expression = rule.query.key_expressions.find(key.first);
    return expression != rule.query.key_expressions.end() &&
           std::ranges::count(rule.query.keys, key.first) > 0 &&
           expression->second.find("(_time") == std::string::npos;
  };
  if (evidence.keys.empty() || !std::ranges::all_of(evidence.keys, is_searchable)) return false;
  bool occurs = false;
  TRY(runner.run({evidence_search(rule.query, evidence.keys) + "\n| head 1", evidence.to_ns,
                  evidence.from_ns, evidence.to_ns},
                 [&](const event::EventBatch&, std::size_t) { occurs = true; }));
  return occurs;
}

bool template_uses(const Template& text, Template::Read::Source source) {
  return std::ranges::count(text.reads, source, &Template::Read::source) > 0;
}

// `alert.keys` is already redacted, unless `keys_survive`.
Labels redacted_labels(const Rule& rule, const Alert& alert, const Labels& columns,
                       bool keys_survive) {
  using Source = Template::Read::Source;
  Labels keys = alert.keys;
  for (const auto& [key, label] : displaced_keys(rule, alert.keys))
    if (alert.keys.contains(key)) keys[label] = alert.keys.at(key);
  Labels labels = alert.labels;
  for (auto& [name, value] : labels) {
    if (name == "alertname" || name == kFingerprintName) continue;
    const auto text = rule.labels.find(name);
    if (text == rule.labels.end()) {
      const auto key = keys.find(name);
      value = key == keys.end() ? std::string(kRedactedText) : key->second;
    } else if (!keys_survive || template_uses(text->second, Source::kRow) ||
               !template_uses(text->second, Source::kValue)) {
      value = render(text->second, alert.keys, columns, alert.value);
    }
  }
  return labels;
}

void redact_errors(const Rule& rule, State& state) {
  // A receiver may echo the message when it refuses it.
  for (auto& [receiver, error] : state.delivery_errors) error = kRedactedDelivery;
  if (!state.error.empty()) state.error = kRedactedError;
  const Labels annotations = broken_alert(rule, {.error = kRedactedError}).annotations;
  for (Notice& notice : state.outbox)
    if (notice.kind == Notice::Kind::kBroken)
      for (Alert& alert : notice.alerts) alert.annotations = annotations;
}

}  // namespace

std::set<Evidence> quoted_evidence(const Rule& rule, const State& state, Redaction redaction) {
  std::set<Evidence> wanted;
  if (rule.query.text.empty()) return wanted;
  const bool quotes_rows = !template_columns(rule).empty();
  for_each_quoting_alert(state, [&](const Alert& alert) {
    if (quotes_rows || (redaction == Redaction::kEverything && !alert.keys.empty()))
      wanted.insert(evidence_of(alert));
  });
  return wanted;
}

Result<> read_survivors(const Runner& runner, const Rule& rule, const std::set<Evidence>& wanted,
                        const std::function<bool()>& is_overdue, Survivors& found) {
  const Error overdue{ErrorCode::kTimeout, "reading the events of its alerts took too long"};
  // By the end of the range, then its start. One query serves all alerts of a range.
  std::map<std::pair<std::int64_t, std::int64_t>, std::set<Labels>> ranges;
  for (const Evidence& evidence : wanted)
    ranges[{evidence.to_ns, evidence.from_ns}].insert(evidence.keys);
  for (auto& [range, keys] : ranges | std::views::reverse) {
    if (is_overdue()) return overdue;
    const auto [to_ns, from_ns] = range;
    const std::int64_t tick_ns = to_ns - rule.window_shift_ns;
    Rows rows = TRY(rule.is_event_rule() ? read_matches_between(runner, rule, from_ns, to_ns, keys)
                                         : read_window(runner, rule, tick_ns, keys));
    for (Row& row : rows.rows)
      if (keys.erase(row.keys) > 0) found[{from_ns, to_ns, row.keys}] = std::move(row.columns);
    if (rule.is_event_rule()) continue;
    for (const Labels& missing : keys) {
      if (is_overdue()) return overdue;
      const Evidence evidence{from_ns, to_ns, missing};
      if (TRY(keys_still_occur(runner, rule, evidence))) found[evidence] = {};
    }
  }
  return {};
}

void redact(const Rule& rule, Redaction redaction, const Survivors& survivors,
            const std::function<std::string(const Alert&)>& fingerprint, State& state) {
  const std::set<std::string> column_names = template_columns(rule);
  for_each_quoting_alert(state, [&](Alert& alert) {
    const auto survivor = survivors.find(evidence_of(alert));
    Labels columns = survivor == survivors.end() ? Labels() : survivor->second;
    for (const std::string& name : column_names) columns.try_emplace(name, kRedactedText);
    if (redaction == Redaction::kAnnotations) return annotate(rule, columns, alert);

    const std::string original = fingerprint(alert);
    const bool keys_survive = survivor != survivors.end() || alert.keys.empty();
    if (!keys_survive)
      for (auto& [name, value] : alert.keys) value = kRedactedText;
    Labels labels = redacted_labels(rule, alert, columns, keys_survive);
    if (labels != alert.labels) labels.try_emplace(kFingerprintName, original);
    alert.labels = std::move(labels);
    annotate(rule, columns, alert);
    // Keeps redacted alerts apart from each other, and from any future row.
    if (!keys_survive) alert.keys[kFingerprintName] = original;
  });
  if (redaction == Redaction::kEverything) redact_errors(rule, state);
}

}  // namespace lynxdb::alerts
