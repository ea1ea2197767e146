#include "platform/retention/rules.h"

#include "platform/base/text.h"
#include "platform/base/units.h"
#include "platform/retention/period.h"

namespace lynxdb::retention {
namespace {

template <typename T>
ByIndex<T> merge_limits(const ByIndex<T>& a, T a_default, const ByIndex<T>& b, T b_default) {
  ByIndex<T> merged;
  for (const auto* limits : {&a, &b})
    for (const auto& [key, limit] : *limits)
      merged[key] = more_generous(best_match(a, key, a_default), best_match(b, key, b_default));
  for (auto next = merged.begin(); next != merged.end();) {
    auto entry = merged.extract(next++);
    if (entry.mapped() != best_match(merged, entry.key(), more_generous(a_default, b_default)))
      merged.insert(std::move(entry));
  }
  return merged;
}

template <typename T>
void replace_limits(ByIndex<T>& limits, std::string_view pattern, const ByIndex<T>& other,
                    T other_default) {
  std::erase_if(limits, [&](const auto& entry) { return matches(pattern, entry.first); });
  limits[std::string(pattern)] = best_match(other, pattern, other_default);
  for (const auto& [key, limit] : other)
    if (matches(pattern, key)) limits[key] = limit;
}

Result<> parse_rule(std::string_view text, Rules& rules) {
  const bool is_size = base::take_prefix(text, "size ");
  std::string index;
  if (base::take_prefix(text, "of ")) {
    index = text.substr(0, text.find(' '));
    TRY(check_index_pattern(index));
    text.remove_prefix(index.size());
  }
  if (is_size)
    (index.empty() ? rules.total_bytes : rules.bytes_by_index[index]) =
        TRY(base::parse_size_bytes(text));
  else
    (index.empty() ? rules.all : rules.by_index[index]) = TRY(parse_period(text));
  return {};
}

}  // namespace

Rules longest(const Rules& a, const Rules& b) {
  return {.all = more_generous(a.all, b.all),
          .by_index = merge_limits(a.by_index, a.all, b.by_index, b.all),
          .total_bytes = more_generous(a.total_bytes, b.total_bytes),
          .bytes_by_index = merge_limits<std::uint64_t>(a.bytes_by_index, 0, b.bytes_by_index, 0)};
}

bool covers(const Rules& a, const Rules& b) { return longest(a, b) == longest(a, a); }

Rules replace_matching(Rules rules, std::string_view pattern, const Rules& other) {
  replace_limits(rules.by_index, pattern, other.by_index, other.all);
  replace_limits<std::uint64_t>(rules.bytes_by_index, pattern, other.bytes_by_index, 0);
  return rules;
}

Rules with_overrides(Rules rules, const Rules& overrides) {
  for (const auto& [index, period] : overrides.by_index) rules.by_index[index] = period;
  for (const auto& [index, bytes] : overrides.bytes_by_index) rules.bytes_by_index[index] = bytes;
  return rules;
}

std::string rules_text(const Rules& rules) {
  std::string text = period_text(rules.all);
  for (const auto& [index, period] : rules.by_index)
    text += ", of " + index + " " + period_text(period);
  if (rules.total_bytes > 0) text += ", size " + base::size_text(rules.total_bytes);
  for (const auto& [index, bytes] : rules.bytes_by_index)
    text += ", size of " + index + " " + base::size_text(bytes);
  return text;
}

Result<Rules> parse_rules(std::string_view text) {
  Rules rules;
  do {
    const std::string_view rule = text.substr(0, text.find(", "));
    TRY(parse_rule(rule, rules));
    text.remove_prefix(rule.size());
  } while (base::take_prefix(text, ", "));
  return rules;
}

Result<> check_index_pattern(std::string_view text) {
  if (is_index_pattern(text)) return {};
  return Error{ErrorCode::kInvalidArgument,
               "'" + std::string(text) + "' is not a valid index name or pattern",
               "use letters, digits, '_', '.' and '-'; a pattern has one '*' at its end: web-*"};
}

PolicyPtr fixed_policy(const Rules& rules) {
  return std::make_shared<const Policy>(Policy{rules, rules});
}

}  // namespace lynxdb::retention
