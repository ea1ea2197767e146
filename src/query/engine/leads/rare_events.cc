// A cause is often one line among many harmless rare ones. Its score is a sum of log odds: that no
// such line would be this close to the onset by chance, and what it says and who wrote it.
#include <algorithm>
#include <cmath>
#include <unordered_map>
#include <utility>

#include "platform/base/hash.h"
#include "query/engine/leads/lead.h"

namespace lynxdb::query::leads {
namespace {

using Occasions = RareEvents::Occasions;

constexpr std::size_t kWordBuckets = 1U << 15U;

double count_of(const Occasions& occasions) { return static_cast<double>(occasions.count()); }

std::size_t bucket_of(std::string_view word) { return base::xxh3(word) % kWordBuckets; }

// Long messages that begin alike are one statement, whose payload makes each look unique.
std::uint64_t statement_of(const Timeline::Stream& stream) {
  constexpr std::size_t kHeadBytes = 120;
  return base::xxh3(std::string_view(stream.pattern).substr(0, kHeadBytes)) + stream.source;
}

// Deployments can come every few minutes and still matter. Other recurring lines are background.
bool is_rare(const Timeline& timeline, const Timeline::Stream& stream, double occasions) {
  if (occasions <= 5) return true;
  if (occasions > std::min(kSlots / 3.0, timeline.length / 120) ||
      stream.severity == Severity::kError)
    return false;
  WordSet words;
  add_words(stream.pattern, words);
  return tells_of_change(words);
}

// As in an audit log, where the message is always the same and `action` tells what happened.
bool has_rare_value(const Timeline& timeline, Id row) {
  return std::ranges::any_of(timeline.terms_of(row), [&](Id id) {
    const Timeline::Term& term = timeline.terms[id];
    const Timeline::Field& field = timeline.fields[term.field];
    return term.count <= 2 && term.value.type() == event::Type::kString &&
           !field.frequent.empty() && field.distinct <= 12;
  });
}

void visit_words(const Timeline& timeline, Id row,
                 const std::function<void(std::string_view)>& take) {
  for_each_word(shortened(timeline.events[row].message), take);
  for (const Id id : timeline.terms_of(row)) {
    const Timeline::Term& term = timeline.terms[id];
    // What a busy source adds to all its lines, such as the name of a logger, says nothing of this
    // one.
    const Timeline::Field& field = timeline.fields[term.field];
    if (!field.name.starts_with('_') && (term.count <= kSlots || field.is_machine))
      for_each_word(event::text(term.value), take);
  }
}

class RareSearch {
 public:
  RareSearch(const Timeline& timeline, const Incident& incident, const RareEvents& rare,
             const WordSet& clues)
      : timeline_(timeline),
        incident_(incident),
        rare_(rare),
        clues_(clues),
        window_(incident.period) {
    if (incident.symptoms.empty()) return;
    // The onset is an estimate, which the first few events of the symptom settle.
    const Period period = incident.period;
    const Rows& rows = incident.symptoms.front().rows;
    const double events_per_second =
        std::max(size_of(timeline.within(rows, period)) / period.length(),
                 size_of(timeline.within(rows, incident.before())) / period.from);
    window_ = {period.from - incident.lookback, period.from + 5 + 8 / events_per_second};
  }

  Leads run() const {
    Leads leads;
    for (const auto& [row, occasions] : candidates()) {
      const Timeline::Stream& stream = timeline_.stream_of(row);
      const double time = timeline_.seconds[row];
      const double score = surprise_of(row, occasions) + relevance_of(row);
      if (score < 4 || is_symptom(stream)) continue;
      const RowSpan earlier = timeline_.within(stream.rows, {0, time});
      const double weight = timeline_.events[row].weight;
      leads.push_back({.field = stream.message_field,
                       .value = event::ValueView::string(stream.pattern),
                       .is_message = true,
                       .rows = {row},
                       .time = time,
                       .before = weight * size_of(earlier),
                       .after = weight * (size_of(stream.rows) - size_of(earlier)),
                       .score = score});
    }
    return leads;
  }

 private:
  // Only the least likely coincidences have their words read.
  std::vector<std::pair<Id, double>> candidates() const {
    constexpr std::size_t kEventsReadMax = 500;
    std::vector<std::pair<Id, double>> found;
    for (const auto& each : rare_.rows)
      if (const double time = timeline_.seconds[each.first];
          time >= window_.from && time < window_.to)
        found.push_back(each);
    std::ranges::sort(found, {}, [&](const auto& each) {
      return std::pair(each.second * closeness_of(each.first), each.first);
    });
    found.resize(std::min(found.size(), kEventsReadMax));
    return found;
  }

  bool is_symptom(const Timeline::Stream& stream) const {
    const RowSpan later = timeline_.within(stream.rows, {window_.to, incident_.period.to});
    return later.size() >= kFrequentRowsMin &&
           timeline_.per_minute(stream.rows, incident_.period) >
               4 * timeline_.per_minute(stream.rows, incident_.before());
  }

  // The share of the timeline that is as close to the onset. The margin keeps a frequent line that
  // happens to be very close from beating a rare one.
  double closeness_of(Id row) const {
    const double gap = incident_.symptoms.empty()
                           ? window_.length() / 4
                           : std::abs(incident_.period.from - timeline_.seconds[row]);
    return (gap + timeline_.slot_length()) / timeline_.length;
  }

  double occasions_of(std::string_view word) const {
    return std::max(1.0, count_of(rare_.by_word[bucket_of(word)]));
  }

  double surprise_of(Id row, double occasions) const {
    // A line is less unusual if other rare lines use its words, or its source writes many of them.
    const Timeline::Stream& stream = timeline_.stream_of(row);
    WordSet words;
    add_words(stream.pattern, words);
    double inverse_sum = 0;
    for (const std::string& word : words) inverse_sum += 1 / occasions_of(word);
    const double alike = words.empty() ? 1 : static_cast<double>(words.size()) / inverse_sum;
    const double usual = std::max(occasions, alike) + count_of(rare_.by_source[stream.source]) / 20;
    return -std::log(usual * closeness_of(row));
  }

  double relevance_of(Id row) const {
    const Timeline::Stream& stream = timeline_.stream_of(row);
    WordSet words;
    visit_words(timeline_, row, [&](std::string_view word) { words.emplace(word); });
    double ties = 0;
    for (const std::string& word : words)
      if (clues_.contains(word)) ties += 3 / std::sqrt(occasions_of(word));
    return std::min(ties, 3.5) + (tells_of_change(words) ? 2.5 : 0) +
           (stream.severity != Severity::kNormal ? 0.7 : 0) +
           (incident_.affects(timeline_.sources[stream.source].name) ? 0.5 : 0);
  }

  const Timeline& timeline_;
  const Incident& incident_;
  const RareEvents& rare_;
  const WordSet& clues_;
  Period window_;
};

}  // namespace

Result<RareEvents> collect_rare_events(const Timeline& timeline, const Cancellation& cancellation) {
  std::unordered_map<std::uint64_t, Occasions> statements;
  for (const Timeline::Stream& stream : timeline.streams) {
    Occasions& occasions = statements[statement_of(stream)];
    for (const Id row : stream.rows) occasions.set(timeline.slot_of(row));
  }
  RareEvents rare{.by_source = std::vector<Occasions>(timeline.sources.size()),
                  .by_word = std::vector<Occasions>(kWordBuckets)};
  for (const Timeline::Stream& stream : timeline.streams) {
    TRY(cancellation.check());
    const double occasions = count_of(statements[statement_of(stream)]);
    const bool is_rare_message = is_rare(timeline, stream, occasions);
    if (!is_rare_message && stream.severity == Severity::kError) continue;
    for (std::size_t i = 0; i < stream.rows.size(); ++i) {
      const Id row = stream.rows[i];
      const std::size_t slot = timeline.slot_of(row);
      const auto follows = [&](std::size_t lines) {
        return is_rare_message && i >= lines && timeline.slot_of(stream.rows[i - lines]) == slot;
      };
      // A burst is represented by its first few lines, and its words by the first.
      if (is_rare_message ? follows(4) : !has_rare_value(timeline, row)) continue;
      rare.rows.emplace_back(row, is_rare_message ? occasions : 3);
      if (follows(1)) continue;
      rare.by_source[stream.source].set(slot);
      visit_words(timeline, row,
                  [&](std::string_view word) { rare.by_word[bucket_of(word)].set(slot); });
    }
  }
  return rare;
}

Leads find_rare_events(const Timeline& timeline, const Incident& incident, const RareEvents& rare,
                       const WordSet& clues) {
  return RareSearch(timeline, incident, rare, clues).run();
}

}  // namespace lynxdb::query::leads
