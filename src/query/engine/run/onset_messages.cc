// The second half of `spotlight onset=true`. It counts patterns around the onset, picks the rare
// and the new ones, and reads a few of their events for the details.
#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <tuple>
#include <utility>
#include <vector>

#include "data/event/common_fields.h"
#include "data/patterns/message.h"
#include "query/engine/plan/rewrite.h"
#include "query/engine/rows/row_spool.h"
#include "query/engine/run/lead_rows.h"
#include "query/engine/run/onset_window.h"
#include "query/execution/budget_error.h"
#include "query/expression/nodes/level.h"
#include "query/spl2/printer.h"

namespace lynxdb::query {
namespace {

constexpr std::size_t kSuspectsPerPhase = 10;
constexpr std::int64_t kOccurrencesMax = 5;  // Of one pattern before the onset.

enum OnsetPeriod : std::uint8_t { kLongBefore, kJustBefore, kJustAfter, kLongAfter };

struct Occurrence {
  std::int64_t time_ns = 0;
  std::string sample{};
  std::string details{};
  std::string host{};
  std::string field{};
};

struct Suspect {
  std::string pattern;
  std::array<std::int64_t, 4> counts{};  // By OnsetPeriod.
  std::int64_t first_ns = INT64_MAX;     // From kJustBefore on.
  std::int64_t nearest_ns = 0;           // The last in kJustBefore.
  std::set<std::string> hosts{};
  double rate = 0;  // Usual events per nanosecond.
  bool is_before = false;
  std::vector<Occurrence> occurrences{};

  std::int64_t count() const {
    return counts[kJustBefore] + counts[kJustAfter] + counts[kLongAfter];
  }
  bool is_new() const { return counts[kLongBefore] == 0; }
  bool lists_all() const { return is_before && counts[kJustBefore] <= kOccurrencesMax; }
};

// How many of its events would be this close to the onset by chance.
double expected_near(const Suspect& suspect, std::int64_t time_ns, const OnsetWindow& window) {
  // The margin keeps a frequent message that happens to be very close from beating a rare one.
  const std::int64_t margin_ns = window.lookback_ns / 20;
  return suspect.rate * static_cast<double>(window.settled_ns - time_ns + margin_ns);
}

Result<std::map<std::string, Suspect>> count_around(const spl2::PatternsCommand& command,
                                                    const Rereading& parts,
                                                    const OnsetWindow& window,
                                                    base::MemoryReservation& memory) {
  Reading reading = TRY(with_commands(
      {parts.before.commands, parts.before.range},
      fmt::format(
          "| eval _period = case(_time < {0}, 0, _time < {1}, 1, _time < {2}, 2, _time >= {2}, 3), "
          "_host = if(_time >= {0}, host, null())",
          time_literal(window.begin_ns), time_literal(window.settled_ns),
          time_literal(window.settled_ns + 2 * window.lookback_ns))));
  spl2::PatternsCommand counting = command;
  counting.by = {"_period", "_host"};
  reading.commands.push_back({std::move(counting), "patterns"});
  std::map<std::string, Suspect> all;
  TRY(for_each_read_row(parts, reading, [&](const EventBatch& batch, std::size_t row) -> Result<> {
    const auto cell = [&](std::string_view name) { return batch.cell(name, row); };
    if (cell("_period").is_null()) return {};
    const auto period = static_cast<std::size_t>(event::text(cell("_period")).front() - '0');
    const std::string pattern(cell("pattern").as_string());
    const std::string host = cell("_host").is_null() ? "" : event::text(cell("_host"));
    Suspect& suspect = all.try_emplace(pattern, Suspect{.pattern = pattern}).first->second;
    suspect.counts.at(period) += cell("count").as_int();
    if (period != kLongBefore)
      suspect.first_ns = std::min(suspect.first_ns, cell("first_seen").as_int());
    if (period == kJustBefore)
      suspect.nearest_ns = std::max(suspect.nearest_ns, cell("last_seen").as_int());
    if (!host.empty()) suspect.hosts.insert(host);
    const std::size_t bytes = sizeof(Suspect) + 2 * pattern.size() + host.size();
    return memory.resize(memory.bytes() + bytes)
               ? Result<>()
               : out_of_memory(parts.execution.memory, "spotlight");
  }));
  return all;
}

std::vector<Suspect> pick_suspects(std::map<std::string, Suspect> all, const OnsetWindow& window) {
  const auto baseline_ns =
      static_cast<double>(std::max<std::int64_t>(window.begin_ns - window.first_ns, 1));
  const auto lookback_ns = static_cast<double>(window.lookback_ns);
  std::vector<Suspect> before;
  std::vector<Suspect> after;
  for (auto& [pattern, suspect] : all) {
    if (suspect.count() == 0) continue;
    const auto earlier = static_cast<double>(suspect.counts[kLongBefore]);
    suspect.rate = std::min((earlier + 0.5) / baseline_ns,
                            (earlier + static_cast<double>(suspect.count())) /
                                static_cast<double>(window.last_ns - window.first_ns));
    // What begins with the trouble and goes on is more likely a symptom.
    const bool is_symptom =
        suspect.count() > kOccurrencesMax &&
        suspect.first_ns >= window.onset_ns - (window.settled_ns - window.onset_ns);
    const bool is_rare = suspect.rate * lookback_ns <= 5;
    suspect.is_before =
        suspect.counts[kJustBefore] > 0 && !is_symptom &&
        (suspect.is_new() || (is_rare && expected_near(suspect, suspect.nearest_ns, window) <= 1));
    const bool is_notable =
        !window.has_rise && suspect.counts[kJustAfter] > 0 && suspect.rate * lookback_ns <= 1;
    const bool is_unrelated = window.has_rise && suspect.count() == suspect.counts[kLongAfter] &&
                              suspect.count() <= kOccurrencesMax;
    if (suspect.is_before)
      before.push_back(std::move(suspect));
    else if ((suspect.is_new() && !is_unrelated) || is_notable)
      after.push_back(std::move(suspect));
  }
  std::ranges::sort(before, {}, [&](const Suspect& suspect) {
    return std::pair(expected_near(suspect, suspect.nearest_ns, window),
                     std::string_view(suspect.pattern));
  });
  std::ranges::sort(after, {}, [](const Suspect& suspect) {
    return std::tie(suspect.first_ns, suspect.pattern);
  });
  before.resize(std::min(before.size(), kSuspectsPerPhase));
  after.resize(std::min(after.size(), kSuspectsPerPhase));
  before.insert(before.end(), after.begin(), after.end());
  return before;
}

// "app=checkout version=4.2"
std::string details_of(const EventBatch& batch, std::size_t row, const std::string& message_field) {
  constexpr std::size_t kBytesMax = 400;
  constexpr std::size_t kValueBytesMax = 100;
  std::map<std::string_view, std::string> values;
  for (const event::Field& field : batch.fields()) {
    if (field.name.starts_with('_') || field.name == message_field || field.name == event::kHost ||
        field.column->is_null(row) || std::ranges::count(level_fields(), field.name) > 0)
      continue;
    const ValueView value = field.column->view(row);
    std::string text = event::text(value);
    if (value.type() != event::Type::kTimestamp && text.size() <= kValueBytesMax &&
        field.name != "time" && field.name != "timestamp" && text.find('\n') == std::string::npos)
      values.emplace(field.name, std::move(text));
  }
  std::string details;
  for (const auto& [name, text] : values)
    if (details.size() < kBytesMax)
      details += fmt::format("{}{}={}", details.empty() ? "" : " ", name, text);
  return details;
}

Result<> read_occurrences(const spl2::PatternsCommand& command, const Rereading& parts,
                          std::vector<Suspect>& suspects) {
  const std::vector<std::string> fields = command.text_fields();
  std::string message;
  for (const std::string& name : fields)
    message += spl2::to_text(spl2::Expr{.kind = spl2::ExprKind::kField, .name = name}) + ", ";
  // Without a field, `patterns` has read inner messages.
  const std::string_view inner = command.field.empty() ? "_message" : "null";
  std::string condition;
  Stretch range{INT64_MAX, INT64_MIN};
  const auto end_of = [](const Suspect& suspect) {
    return suspect.lists_all() ? suspect.nearest_ns : suspect.first_ns;
  };
  for (const Suspect& suspect : suspects) {
    condition += fmt::format(
        "{0}(_time >= {1} AND _time <= {2} AND (haspattern(coalesce({3}\"\"), {4}) OR "
        "haspattern({5}, {4})))",
        condition.empty() ? "" : " OR ", time_literal(suspect.first_ns),
        time_literal(end_of(suspect)), message,
        spl2::to_text(spl2::Expr{.literal = suspect.pattern}), inner);
    range = {std::min(range.from_ns, suspect.first_ns), std::max(range.to_ns, end_of(suspect) + 1)};
  }
  Reading reading{parts.before.commands, parts.before.range};
  // An earlier command may have changed `_time`, or depend on all rows.
  if (std::ranges::all_of(reading.commands, is_filter)) reading.range = range;
  reading = TRY(with_commands(std::move(reading),
                              fmt::format("| where {} | eval _inner = {}", condition, inner)));
  return for_each_read_row(parts, reading, [&](const EventBatch& batch, std::size_t row) {
    const auto cell = [&](std::string_view name) { return batch.cell(name, row); };
    const auto field =
        std::ranges::find_if(fields, [&](const auto& name) { return !cell(name).is_null(); });
    if (field == fields.end()) return Result<>();
    const std::string outer = event::text(cell(*field));
    const std::string within = cell("_inner").is_null() ? outer : event::text(cell("_inner"));
    const std::int64_t time_ns = cell(event::kTime).as_int();
    for (Suspect& suspect : suspects) {
      const auto wanted = static_cast<std::size_t>(suspect.lists_all() ? kOccurrencesMax : 1);
      const bool is_inner = within != outer && patterns::has_pattern(within, suspect.pattern);
      const std::string& text = is_inner ? within : outer;
      if (time_ns < suspect.first_ns || time_ns > end_of(suspect) ||
          !patterns::has_pattern(text, suspect.pattern))
        continue;
      std::vector<Occurrence>& found = suspect.occurrences;
      found.push_back({.time_ns = time_ns,
                       .sample = std::string(patterns::head_of_message(text)),
                       .details = *field == event::kRaw ? "" : details_of(batch, row, *field),
                       .host = cell(event::kHost).is_null() ? "" : event::text(cell(event::kHost)),
                       .field = is_inner ? std::string(event::kComputedMessage) : *field});
      // The same choice in whatever order events arrive.
      std::ranges::sort(found, {}, [](const Occurrence& each) {
        return std::tie(each.time_ns, each.sample, each.details, each.host);
      });
      found.resize(std::min(found.size(), wanted));
    }
    return Result<>();
  });
}

}  // namespace

Result<OperatorPtr> open_onset(const spl2::FacetsCommand& spotlight, const Rereading& parts) {
  if (!spotlight.condition) return leads::open_leads(spotlight, parts);
  spl2::PatternsCommand command;
  if (!spotlight.fields.empty()) command.field = spotlight.fields.front();
  auto out = std::make_unique<RowSpool>(spotlight.columns(), parts.execution, "spotlight");
  const std::optional<OnsetWindow> window = TRY(find_onset_window(spotlight, parts));
  if (!window) return OperatorPtr(std::move(out));
  base::MemoryReservation memory(parts.execution.memory);
  std::vector<Suspect> suspects =
      pick_suspects(TRY(count_around(command, parts, *window, memory)), *window);
  if (suspects.empty()) {
    parts.execution.hints.add("spotlight: no message around " + time_literal(window->onset_ns) +
                              " is rare or new");
    return OperatorPtr(std::move(out));
  }
  TRY(read_occurrences(command, parts, suspects));
  std::vector<std::pair<const Suspect*, const Occurrence*>> rows;
  for (const Suspect& suspect : suspects)
    for (const Occurrence& each : suspect.occurrences) rows.emplace_back(&suspect, &each);
  std::ranges::sort(rows, {}, [&](const auto& row) {
    const auto& [suspect, each] = row;
    return std::tuple(!suspect->is_before,
                      suspect->is_before ? expected_near(*suspect, each->time_ns, *window) : 0.0,
                      suspect, each - suspect->occurrences.data());
  });
  const auto text_or_null = [](const std::string& text) {
    return text.empty() ? ValueView() : ValueView::string(text);
  };
  std::array<std::uint64_t, 2> listed{};
  for (const auto& [suspect, each] : rows) {
    if (++listed[suspect->is_before ? 0 : 1] > spotlight.limit && spotlight.limit > 0) continue;
    TRY(out->add(
        {ValueView::string(suspect->is_before ? "before" : "after"),
         ValueView::timestamp(each->time_ns), ValueView::string(suspect->is_new() ? "new" : "rare"),
         ValueView::string(each->sample), text_or_null(each->details), text_or_null(each->host),
         ValueView::integer(suspect->count()), ValueView::integer(suspect->counts[kLongBefore]),
         ValueView::integer(static_cast<std::int64_t>(suspect->hosts.size())),
         ValueView::string(suspect->pattern), ValueView::string(each->field),
         window->has_rise ? ValueView::timestamp(window->onset_ns) : ValueView()}));
  }
  return OperatorPtr(std::move(out));
}

}  // namespace lynxdb::query
