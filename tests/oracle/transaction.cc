// transaction (4.5).
#include <algorithm>
#include <map>
#include <set>

#include "tests/oracle/commands.h"
#include "tests/oracle/search.h"

namespace lynxdb::oracle {
namespace {

// An event and its place in the input.
struct Event {
  Row row;
  std::size_t number = 0;
};
using EventRows = std::vector<Event>;

struct Transaction {
  EventRows events;
  bool ended = false;  // By endswith.
};

std::int64_t time_of(const Row& row) { return row.read("_time").integer; }

bool fits(const spl2::TransactionCommand::Condition& condition, const Row& row,
          const Context& context) {
  if (condition.search != nullptr) return matches(*condition.search, row);
  return truth(evaluate(*condition.expr, row, context)).value_or(false);
}

bool breaks(const spl2::TransactionCommand& command, const Transaction& open, const Row& row) {
  if (command.maxspan_ns && time_of(row) - time_of(open.events.front().row) > *command.maxspan_ns)
    return true;
  if (command.maxpause_ns && time_of(row) - time_of(open.events.back().row) > *command.maxpause_ns)
    return true;
  return open.events.size() >= command.maxevents;
}

// The transactions of one key combination.
std::vector<Transaction> cut(const spl2::TransactionCommand& command, const EventRows& events,
                             const Context& context) {
  std::vector<Transaction> all;
  bool open = false;
  for (const Event& event : events) {
    const Row& row = event.row;
    const bool starts = command.startswith && fits(*command.startswith, row, context);
    if (open && (starts || breaks(command, all.back(), row))) {
      open = true;
      all.emplace_back();
    } else if (!open) {
      if (command.startswith && !starts) continue;
      open = true;
      all.emplace_back();
    }
    all.back().events.push_back(event);
    if (command.endswith && fits(*command.endswith, row, context)) {
      all.back().ended = true;
      open = false;
    }
  }
  return all;
}

// The value, or the list of the distinct ones.
Value distinct(const EventRows& events, const std::string& field) {
  std::vector<Value> values;
  std::set<std::string> seen;
  for (const Event& event : events) {
    // Another branch may have named it. That does not make it a field of this event.
    if (field == "_level" && event.row.find(field) == nullptr) continue;
    for (const Value& v : elements(event.row.read(field)))
      if (seen.insert(text_form(v)).second) values.push_back(v);
  }
  return single(Value::of_list(values));
}

// `others`: every field of the input, by name.
Row row_of(const spl2::TransactionCommand& command, const Transaction& transaction,
           const std::set<std::string>& others) {
  const EventRows& events = transaction.events;
  Row row;
  row.ordered = true;
  const std::int64_t first = time_of(events.front().row);
  const std::int64_t last = time_of(events.back().row);
  row.set("_time", Value::of_time(first));
  row.set("duration", Value::of_float(static_cast<double>(last - first) / 1e9));
  row.set("eventcount", Value::of_int(static_cast<std::int64_t>(events.size())));
  row.set("earliest_time", Value::of_time(first));
  row.set("latest_time", Value::of_time(last));
  row.set("closed", Value::of_bool(transaction.ended || !command.endswith));
  for (const std::string& field : command.fields) row.set(field, events.front().row.read(field));
  std::string raw;
  for (const Event& event : events)
    raw += (raw.empty() ? "" : "\n") + text_form(event.row.read("_raw"));
  row.fields.push_back({"_raw", Value::of_string(raw), false});
  for (const std::string& field : others)
    if (row.find(field) == nullptr) row.fields.push_back({field, distinct(events, field), false});
  return row;
}

}  // namespace

Rows run(const spl2::TransactionCommand& command, const Rows& rows, const Context& context) {
  const auto earlier = [](const Event& a, const Event& b) {
    return time_of(a.row) < time_of(b.row);
  };
  std::set<std::string> fields;
  std::map<std::vector<std::string>, EventRows> groups;
  EventRows arrived;
  for (const Row& row : rows) arrived.push_back({row, arrived.size()});
  if (context.newest_first) std::ranges::reverse(arrived);
  for (const auto& [row, number] : sorted(arrived, earlier)) {
    std::vector<std::string> key;
    bool has_key = false;
    for (const std::string& field : command.fields) {
      key.push_back(key_text(row.read(field)));
      has_key = has_key || !row.read(field).is_null();
    }
    if (!has_key) continue;
    groups[key].push_back({row, number});
    for (const Field& field : row.fields) fields.insert(field.name);
  }
  // By the times of their first events, then as these stand in the input.
  std::vector<std::pair<std::pair<std::int64_t, std::size_t>, Transaction>> all;
  for (const auto& [key, events] : groups)
    for (const Transaction& transaction : cut(command, events, context))
      all.emplace_back(
          std::pair(time_of(transaction.events.front().row), transaction.events.front().number),
          transaction);
  all = sorted(all, [](const auto& a, const auto& b) { return a.first < b.first; });
  Rows result;
  for (const auto& [place, transaction] : all)
    result.push_back(row_of(command, transaction, fields));
  return result;
}

}  // namespace lynxdb::oracle
