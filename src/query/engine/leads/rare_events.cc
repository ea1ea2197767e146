// A cause is often one line among many harmless rare ones. Its score is a sum of log odds: that no
// such line would be this close to the onset by chance, and what it says and who wrote it.
#include <algorithm>
#include <bitset>
#include <cmath>
#include <map>
#include <utility>

#include "platform/base/hash.h"
#include "query/engine/leads/lead.h"

namespace lynxdb::query::leads {
namespace {

// Rarity is counted in slots, so that a line that twenty pods log at once is one occasion.
using Occasions = std::bitset<kSlots>;

double count_of(const Occasions& occasions) { return static_cast<double>(occasions.count()); }

class RareSearch {
 public:
  RareSearch(const Timeline& timeline, const Incident& incident, const WordSet& clues)
      : timeline_(timeline),
        incident_(incident),
        clues_(clues),
        by_source_(timeline.sources.size()),
        by_word_(kWordBuckets) {
    // The onset is an estimate, which the first few events of the symptom settle.
    const Period period = incident.period;
    if (incident.symptoms.empty()) {
      window_ = period;
      return;
    }
    const Rows& rows = incident.symptoms.front().rows;
    const double events_per_second =
        std::max(size_of(timeline.within(rows, period)) / period.length(),
                 size_of(timeline.within(rows, incident.before())) / period.from);
    window_ = {period.from - incident.lookback, period.from + 5 + 8 / events_per_second};
  }

  void add(const Timeline::Stream& stream) {
    // Deployments can be frequent and still matter, but a recurring error is background.
    const std::size_t occasions_max = stream.severity == Severity::kError ? 5 : kSlots / 3;
    const Occasions occasions = occasions_of(stream.rows);
    const RowSpan later = timeline_.within(stream.rows, {window_.to, incident_.period.to});
    const bool is_symptom = later.size() >= kFrequentRowsMin &&
                            timeline_.per_minute(stream.rows, incident_.period) >
                                4 * timeline_.per_minute(stream.rows, incident_.before());
    if (is_symptom) return;
    if (occasions.count() > occasions_max) {
      if (stream.severity == Severity::kError) return;
      for (const Id row : stream.rows)
        if (has_rare_value(row)) add_event(row, 3);
      return;
    }
    // A burst is represented by its first few lines.
    for (std::size_t i = 0; i < stream.rows.size(); ++i)
      if (i < 4 || timeline_.slot_of(stream.rows[i - 4]) != timeline_.slot_of(stream.rows[i]))
        add_event(stream.rows[i], count_of(occasions));
  }

  Result<Leads> finish(const Cancellation& cancellation) const {
    Leads leads;
    for (const auto& [row, occasions] : candidates_) {
      TRY(cancellation.check());
      const Timeline::Stream& stream = timeline_.stream_of(row);
      const double time = timeline_.seconds[row];
      const double score = surprise_of(row, occasions) + relevance_of(row);
      if (score < 4) continue;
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
  static constexpr std::size_t kWordBuckets = 1U << 15U;

  static std::size_t bucket_of(std::string_view word) { return base::xxh3(word) % kWordBuckets; }

  Occasions occasions_of(RowSpan rows) const {
    Occasions occasions;
    for (const Id row : rows) occasions.set(timeline_.slot_of(row));
    return occasions;
  }

  // As in an audit log, where the message is always the same and `action` tells what happened.
  bool has_rare_value(Id row) const {
    return std::ranges::any_of(timeline_.terms_of(row), [&](Id id) {
      const Timeline::Term& term = timeline_.terms[id];
      const Timeline::Field& field = timeline_.fields[term.field];
      return term.count <= 2 && term.value.type() == event::Type::kString &&
             !field.frequent.empty() && field.distinct <= 12;
    });
  }

  WordSet words_of(Id row) const {
    WordSet words;
    add_words(timeline_.events[row].message, words);
    for (const Id id : timeline_.terms_of(row)) {
      const Timeline::Term& term = timeline_.terms[id];
      // What a busy source adds to all its lines, such as the name of a logger, says nothing of
      // this one.
      const Timeline::Field& field = timeline_.fields[term.field];
      if (!field.name.starts_with('_') && (term.count <= kSlots || names_machine(field.name)))
        add_words(event::text(term.value), words);
    }
    return words;
  }

  void add_event(Id row, double occasions) {
    const std::size_t slot = timeline_.slot_of(row);
    by_source_[timeline_.stream_of(row).source].set(slot);
    for (const std::string& word : words_of(row)) by_word_[bucket_of(word)].set(slot);
    if (timeline_.seconds[row] >= window_.from && timeline_.seconds[row] < window_.to)
      candidates_.emplace_back(row, occasions);
  }

  double surprise_of(Id row, double occasions) const {
    // A line is less unusual if other rare lines use its words, or its source writes many of them.
    const Timeline::Stream& stream = timeline_.stream_of(row);
    WordSet words;
    add_words(stream.pattern, words);
    double inverse_sum = 0;
    for (const std::string& word : words)
      inverse_sum += 1 / std::max(1.0, count_of(by_word_[bucket_of(word)]));
    const double alike = words.empty() ? 1 : static_cast<double>(words.size()) / inverse_sum;
    const double usual = std::max(occasions, alike) + count_of(by_source_[stream.source]) / 20;
    // The margin keeps a frequent line that happens to be very close from beating a rare one.
    const double gap = incident_.symptoms.empty()
                           ? window_.length() / 4
                           : std::abs(incident_.period.from - timeline_.seconds[row]);
    return -std::log(usual * (gap + timeline_.slot_length()) / timeline_.length);
  }

  double relevance_of(Id row) const {
    const Timeline::Stream& stream = timeline_.stream_of(row);
    const WordSet words = words_of(row);
    double ties = 0;
    for (const std::string& word : words)
      if (clues_.contains(word)) ties += 3 / std::sqrt(count_of(by_word_[bucket_of(word)]));
    return std::min(ties, 3.5) + (tells_of_change(words) ? 2.5 : 0) +
           (stream.severity != Severity::kNormal ? 0.7 : 0) +
           (incident_.affects(timeline_.sources[stream.source].name) ? 0.5 : 0);
  }

  const Timeline& timeline_;
  const Incident& incident_;
  const WordSet& clues_;
  Period window_;
  std::vector<Occasions> by_source_;
  std::vector<Occasions> by_word_;  // By hash, which bounds the memory.
  std::vector<std::pair<Id, double>> candidates_;
};

}  // namespace

Result<Leads> find_rare_events(const Timeline& timeline, const Incident& incident,
                               const WordSet& clues, const Cancellation& cancellation) {
  RareSearch search(timeline, incident, clues);
  for (const Timeline::Stream& stream : timeline.streams) {
    TRY(cancellation.check());
    search.add(stream);
  }
  return search.finish(cancellation);
}

}  // namespace lynxdb::query::leads
