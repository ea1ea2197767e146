#include "query/engine/run/timeline_reading.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <tuple>
#include <utility>

#include "data/event/common_fields.h"
#include "query/engine/leads/timeline_builder.h"
#include "query/engine/leads/vocabulary.h"
#include "query/engine/plan/rewrite.h"
#include "query/engine/run/onset_window.h"
#include "query/execution/budget_error.h"
#include "query/expression/functions/templates.h"
#include "query/spl2/printer.h"

namespace lynxdb::query::leads {
namespace {

constexpr std::int64_t kEventsMax = 200'000;
constexpr std::int64_t kSampleEventsMin = 500;
constexpr std::size_t kStrataMax = 200;
constexpr std::size_t kTimelineBytesMax = std::size_t{256} << 20U;
// Not random(): a filter may run on two nodes, and the same query should give the same answer.
constexpr std::string_view kDrawByTime =
    "floor(_time * 1000000) % 999983 * (floor(_time * 1000000) % 1000003) % 1048573";
// Twenty times slower, but it also separates events whose times are whole seconds.
constexpr std::string_view kDrawByText =
    R"(tonumber(substr(md5(tostring(_time) . coalesce(_raw, "")), 1, 8), 16))";

constexpr std::string_view kIsTrouble = R"(_error = true OR _level = "warn")";

// The events with one template that are trouble, or are not. They are thinned out alike at all
// times.
struct Stratum {
  std::string key;  // As an SPL2 string.
  bool is_trouble = false;
  std::int64_t events = 0;
  std::int64_t shares = 1;  // Each service needs enough events to show a change of its own.
  bool has_whole_seconds = false;
};

Result<Reading> followed_by(const Rereading& parts, const std::string& commands) {
  const Reading input{parts.before.commands, parts.before.range};
  return commands.empty() ? Result<Reading>(input) : with_commands(input, commands);
}

std::string stratum_expression(const std::vector<std::string>& message_fields) {
  const spl2::Expr message{.kind = spl2::ExprKind::kField,
                           .name = message_fields.size() == 1
                                       ? message_fields[0]
                                       : std::string(event::kComputedMessage)};
  return fmt::format("substr(template({}), 1, 200)", spl2::to_text(message));
}

// Counts one event in `weight`, and gives those with the fewest events for each share first. Sets
// `others` to the events of smaller strata.
Result<std::vector<Stratum>> largest_strata(const Rereading& parts, const std::string& stratum,
                                            std::int64_t weight, std::int64_t& others) {
  constexpr std::size_t kKeysBytesMax = 50'000;  // They become part of a query, twice.
  constexpr std::int64_t kSharesMax = 64;
  const std::string commands = fmt::format(
      R"({} | eval _stratum = coalesce({}, ""), _trouble = if({}, 1, 0), )"
      R"(_owner = coalesce(_service, "") )"
      "| stats count, min(_time) AS oldest, max(_time) AS newest by _stratum, _trouble, _owner "
      "| stats sum(count) AS events, count AS services, "
      "max(if(oldest % 1 + newest % 1 > 0, 1, 0)) AS fine by _stratum, _trouble | sort -events",
      weight > 1 ? fmt::format("| where {} % {} = 0", kDrawByTime, weight) : "", stratum,
      kIsTrouble);
  std::vector<Stratum> strata;
  others = 0;
  std::size_t key_bytes = 0;
  const auto add = [&](const event::EventBatch& batch, std::size_t row) {
    const std::string key = event::text(batch.cell("_stratum", row));
    Stratum each{spl2::to_text(spl2::Expr{.literal = key}),
                 event::text(batch.cell("_trouble", row)) == "1",
                 batch.cell("events", row).as_int() * weight,
                 std::min(batch.cell("services", row).as_int(), kSharesMax),
                 event::text(batch.cell("fine", row)) == "0"};
    key_bytes += each.key.size();
    if (strata.size() < kStrataMax && key_bytes <= kKeysBytesMax && !key.empty())
      strata.push_back(std::move(each));
    else
      others += each.events;
    return Result<>();
  };
  TRY(for_each_read_row(parts, TRY(followed_by(parts, commands)), add));
  // Events of one second are drawn together, so their counts cannot be trusted.
  const auto is_clumped = [](const Stratum& each) { return each.has_whole_seconds; };
  if (weight > 1 && (strata.empty() || is_clumped(strata.front())))
    return largest_strata(parts, stratum, 1, others);
  std::ranges::sort(strata, {}, [](const Stratum& each) {
    return std::tuple(each.events / each.shares, std::string_view(each.key), each.is_trouble);
  });
  return strata;
}

// Keeps one event in `weight`, a power of two. Small strata are kept whole, and the large ones
// share the room that is left.
std::string sampling_commands(const std::vector<Stratum>& strata, const std::string& stratum,
                              std::int64_t others, std::int64_t room) {
  const auto allot = [&](std::int64_t count, std::int64_t share) {
    std::int64_t weight = 1;
    while (count / weight > share) weight *= 2;
    room -= count / weight;
    return weight;
  };
  std::int64_t shares = 0;
  for (const Stratum& each : strata) shares += each.shares;
  const std::int64_t unlisted = allot(others, room * 2 / 3);
  // With a full list, all others are rarer. To sample one listed message more densely than those,
  // the scan would have to find the templates of that many more events of every message.
  const std::int64_t fewest = strata.size() < kStrataMax ? kSampleEventsMin : 1;
  std::array least = {unlisted, unlisted};
  std::string_view draw = kDrawByTime;
  std::map<std::pair<bool, std::int64_t>, std::string> keys;  // Each after a comma.
  for (const Stratum& each : strata) {
    // A frequent message need not be sampled more densely than the rare ones.
    const std::int64_t enough = std::max(fewest, each.events / unlisted);
    const std::int64_t share = room * each.shares / shares;
    const std::int64_t weight =
        allot(each.events, each.is_trouble ? share : std::min(share, enough));
    shares -= each.shares;
    std::int64_t& of_kind = least.at(each.is_trouble ? 1 : 0);
    of_kind = std::min(of_kind, weight);
    if (weight > 1 && each.has_whole_seconds) draw = kDrawByText;
    if (weight != unlisted) keys[{each.is_trouble, weight}] += ", " + each.key;
  }
  std::array<std::string, 2> weights;
  for (const auto& [group, list] : keys)
    weights.at(group.first ? 1 : 0) +=
        fmt::format("{} IN ({}), {}, ", stratum, list.substr(2), group.second);
  for (std::string& each : weights)
    each = each.empty() ? std::to_string(unlisted) : fmt::format("case({}{})", each, unlisted);
  // Leading filters run in the scan, on any node. The first needs no messages.
  return fmt::format("| where {0} % if({1}, {2}, {3}) = 0 | where {0} % {4} = 0 | eval {5} = {4}",
                     draw, kIsTrouble, least[1], least[0],
                     fmt::format("if({}, {}, {})", kIsTrouble, weights[1], weights[0]),
                     kWeightField);
}

// Lets the scan leave out what neither the builder nor an earlier command looks at.
void skip_unused_fields(Reading& reading, std::span<const spl2::Command> before,
                        const std::vector<std::string>& message_fields, bool skips_ids) {
  FieldSet read;
  const FieldSet messages = FieldSet::of(message_fields);
  for (const spl2::Command& command : before) {
    const bool is_eval = std::holds_alternative<spl2::EvalCommand>(command.node);
    if (!is_filter(command) && !(is_eval && commutes(messages, command))) return;
    read.add(fields_before(command, {}));
  }
  // Word searches and labels read fields without naming them.
  if (read.may_read(event::kRaw) || std::ranges::any_of(read.names(), event::is_label_request))
    return;
  if (message_fields.size() > 1)
    reading.instead_of_raw.assign(event::kMessageFields.begin(), event::kMessageFields.end());
  read.add(messages);
  reading.is_unread = [read, skips_ids](std::string_view name) {
    return (name == event::kId || (skips_ids && names_request(name))) && !read.may_read(name);
  };
}

// False if the events do not fit.
Result<bool> fill(TimelineBuilder& builder, const Rereading& parts, const Reading& reading,
                  base::MemoryReservation& memory) {
  const std::size_t limit = std::min(kTimelineBytesMax, parts.execution.memory.limit_bytes() / 2);
  const OperatorPtr rows = TRY(parts.open(reading));
  while (const std::optional<event::EventBatch> batch = TRY(rows->next())) {
    builder.add(*batch);
    if (builder.memory_bytes() > limit || !memory.resize(builder.memory_bytes())) return false;
  }
  return true;
}

}  // namespace

Result<std::int64_t> count_events(const Rereading& parts) {
  std::int64_t events = 0;
  TRY(for_each_read_row(parts, TRY(followed_by(parts, "| stats count")),
                        [&](const event::EventBatch& batch, std::size_t row) {
                          events = batch.cell("count", row).as_int();
                          return Result<>();
                        }));
  return events;
}

Result<Timeline> read_timeline(const Rereading& parts, std::int64_t events,
                               const std::vector<std::string>& message_fields,
                               base::MemoryReservation& memory) {
  const auto memo = hold_template_memo();
  std::vector<Stratum> strata;
  std::int64_t others = 0;
  for (std::int64_t room = kEventsMax; room >= kSampleEventsMin;
       room = std::min(room, events) / 3) {
    memory.clear();
    std::string commands;
    if (events > room) {
      const std::string stratum = stratum_expression(message_fields);
      // An odd number, so that this draw says nothing about the next.
      if (strata.empty())
        strata = TRY(largest_strata(parts, stratum, events / kEventsMax | 1, others));
      commands = sampling_commands(strata, stratum, others, room);
    }
    Reading reading = TRY(followed_by(parts, commands));
    reading.any_order = true;
    // Ids are most of what is stored, and a sample has too few events of each for a lead.
    const bool skips_ids = events > room;
    skip_unused_fields(reading, parts.before.commands, message_fields, skips_ids);
    if (commands.find(kDrawByText) != std::string::npos) reading.instead_of_raw.clear();
    TimelineBuilder builder(message_fields, skips_ids);
    if (!TRY(fill(builder, parts, reading, memory))) continue;
    if (events > room)
      parts.execution.hints.add_estimate(
          "spotlight: frequent messages were sampled, so their figures are estimates and findings "
          "may be missing; to sample less, narrow the range or give the query more memory");
    return std::move(builder).finish(parts.execution.cancellation);
  }
  return out_of_memory(parts.execution.memory, "spotlight");
}

}  // namespace lynxdb::query::leads
