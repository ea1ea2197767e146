#include "data/event/parse/text.h"

#include <vector>

#include "data/event/parse/guessed_time.h"
#include "data/event/parse/host_names.h"
#include "data/event/parse/key_value.h"
#include "data/event/parse/level_marks.h"
#include "data/event/parse/text_level.h"
#include "data/event/parse/trace_lines.h"
#include "data/event/parse/untimed_log.h"
#include "data/event/time/zone_scan.h"
#include "platform/base/ascii.h"

namespace lynxdb::event {
namespace {

// What release 0.11 read of a line (see ExportRows).
constexpr std::size_t kLevel10PairsMax = 256;
constexpr std::size_t kLevel10UrlPairsMax = 32;

// A very long word before `=` is no key, but data such as base64.
bool is_extracted(std::string_view key) {
  return key.size() <= BatchAssembler::kNameBytesMax && key[0] != '_' && key != "source" &&
         key != "sourcetype" && key != "index";
}

// ERROR of `ERROR could not set level=debug`, where the pair is part of a sentence. Else "".
std::string_view level_before_sentence(std::string_view line,
                                       const std::optional<FoundTimestamp>& time) {
  constexpr std::string_view kKey = " level";
  const std::string_view head = line.substr(0, line.find('='));
  if (!head.ends_with(kKey) || head.size() == line.size()) return {};
  const std::string_view value = line.substr(head.size() + 1);
  const std::string_view level = level_of_text(head, time);
  if (level.empty() || head.find(level) == std::string_view::npos ||
      !is_level(value.substr(0, value.find_first_of(" ,;:.)"))))
    return {};
  const std::string_view between = head.substr(head.find(level) + level.size());
  return between.size() > kKey.size() + 2 ? level : std::string_view();
}

// `+07:00`, `-0300` or `+07` at the end of a time.
bool has_offset(std::string_view time) {
  const std::size_t sign = time.find_last_not_of("0123456789:");
  return sign != std::string_view::npos && (time[sign] == '+' || time[sign] == '-');
}

// The time of the event that `line` begins.
std::optional<FoundTimestamp> time_of_text(std::string_view line,
                                           const TimestampDefaults& defaults) {
  const std::optional<FoundTimestamp> found = find_timestamp(line, defaults);
  if (!found || (found->begin > 1 && tells_exception(line))) return std::nullopt;
  // In a log without times, the lines below a level are its message.
  if (found->begin > 1 && line.substr(0, found->begin).find('\n') != std::string_view::npos &&
      !level_prefix(line).empty())
    return std::nullopt;
  // A time that ends with a letter has its zone, unless that is AM or PM.
  const char* const p = line.data() + found->end;
  if (defaults.unknown_zones == nullptr || (base::is_alpha(p[-1]) && p[-1] != 'M')) return found;
  const char* const end = line.data() + line.size();
  const char* const after = skip_unknown_zone(p, end);
  if (after != p && is_behind_zone(after, end) && !has_offset(line.substr(0, found->end)))
    ++*defaults.unknown_zones;
  return found;
}

bool is_plausible_guess(std::int64_t ns, const TimestampDefaults& defaults) {
  return defaults.oldest_guess_ns <= 0 ||
         (ns >= defaults.oldest_guess_ns && ns - defaults.receipt_ns <= kClockAheadMaxNs);
}

// A guess must neither expire an event nor move it into the future.
std::int64_t usable_time(const std::optional<FoundTimestamp>& time, std::string_view line,
                         const TimestampDefaults& defaults, EventTimes& times) {
  if (!time) return kNoTime;
  if (is_plausible_guess(time->ns, defaults) || !is_guessed_time(line, *time, defaults))
    return time->ns;
  times.pass_over(time->ns);
  return kNoTime;
}

// The same for a pair, which states the time only in a line of pairs. Even there `time=150000000`
// is more likely a duration than a day in 1974, and `date=` may be any day.
bool is_usable(const TimeFields::Found& time, std::string_view line,
               const TimestampDefaults& defaults) {
  constexpr std::int64_t kFirstLikelyNs = 946'684'800'000'000'000;  // The year 2000.
  return time.is_chosen || is_plausible_guess(time.ns, defaults) ||
         (!time.is_date && time.ns >= kFirstLikelyNs && line.find('=') < line.find(' '));
}

// The fields that a row got from URLs. They fill only names that nothing else uses.
class UrlFields {
 public:
  // `previous` is the slot of the last pair.
  void add(BatchAssembler& assembler, const KeyValue& pair, Slot& previous) {
    if (++seen_ > kLevel10UrlPairsMax) assembler.note_export();
    if (!is_extracted(pair.key)) return;
    const Slot slot = assembler.slot_after(previous, pair.key);
    if (slot != BatchAssembler::kNoSlot) previous = slot;
    if (!assembler.is_field(slot) || assembler.was_set(slot) || is_level_field(pair.key)) return;
    assembler.set_fallback(slot, typed_value(pair, assembler.arena()));
    if (is_exported_level_name(pair.key)) levels_.push_back(slot);
  }

  // Whoever requests a URL must not choose the level of its log line.
  void remove_levels(BatchAssembler& assembler) const {
    for (const Slot slot : levels_)
      if (assembler.take_back_fallback(slot)) assembler.remove(slot);
  }

 private:
  std::vector<Slot> levels_;
  std::size_t seen_ = 0;
};

}  // namespace

void set_level(BatchAssembler& assembler, std::string_view word) {
  const Slot slot = word == kPostgresLog ? kSlotErrorSeverity : kSlotLevel;
  if (!word.empty() && assembler.is_field(slot)) assembler.set(slot, ValueView::string(word));
}

TextMeta add_key_values(BatchAssembler& assembler, std::string_view text,
                        const TimestampDefaults& defaults, PairTimes wanted_times) {
  TextMeta meta;
  if (!assembler.wants_fields() && !assembler.wants_host() && !assembler.wants_time()) return meta;
  if (text.find('=') == std::string_view::npos) return meta;
  TimeFields times;
  KeyValueScanner pairs(text);
  UrlFields url_fields;
  Slot previous = BatchAssembler::kNoSlot;
  std::size_t count = 0;
  while (const std::optional<KeyValue> pair = pairs.next()) {
    if (pair->is_in_url) [[unlikely]] {
      url_fields.add(assembler, *pair, previous);
      continue;
    }
    ++count;
    if (!is_extracted(pair->key)) continue;
    const Slot slot = assembler.slot_after(previous, pair->key);
    if (slot == BatchAssembler::kNoSlot) continue;
    previous = slot;
    const NameRole& role = assembler.role(slot);
    if (role.is_idle()) continue;
    const ValueView value = typed_value(*pair, assembler.arena());
    const bool is_time =
        role.time.rank != 0 && (wanted_times == PairTimes::kAll || is_chosen(role.time));
    if (is_time && !times.has(role.time)) {
      times.set(role.time, value.type() == Type::kFloat ? ValueView::string(pair->text) : value);
    }
    const bool is_host = role.host_rank == 1 || role.host_rank == kOtherHostRank;
    if (is_host && meta.host.data() == nullptr) {
      meta.host =
          value.type() == Type::kString && pair->has_escapes ? value.as_string() : pair->text;
      if (count > kLevel10PairsMax) assembler.note_export(meta.host);
    }
    if (role.host_rank == 1 || !role.is_field) continue;
    if (!assembler.has(slot) || assembler.take_back_fallback(slot))
      assembler.set(slot, value);
    else
      assembler.pass_over(slot, value);
  }
  url_fields.remove_levels(assembler);
  if (count > kLevel10PairsMax) assembler.note_export();
  if (times.is_empty()) return meta;
  meta.time = times.find(defaults, assembler.times());
  if (meta.time && !is_usable(*meta.time, text, defaults)) {
    assembler.times().pass_over(meta.time->ns);
    meta.time.reset();
  }
  return meta;
}

RowHead add_text(BatchAssembler& assembler, std::string_view line,
                 const TimestampDefaults& defaults) {
  const bool has_level = wants_level(assembler);
  std::optional<FoundTimestamp> found;
  if (assembler.wants_time() || has_level) found = time_of_text(line, defaults);
  const std::int64_t found_ns = usable_time(found, line, defaults, assembler.times());
  const TextMeta meta = add_key_values(assembler, line, defaults,
                                       found_ns != kNoTime ? PairTimes::kChosen : PairTimes::kAll);
  if (has_level) {
    set_level(assembler, assembler.has(kSlotLevel) ? level_before_sentence(line, found)
                                                   : level_of_line(line, found));
  }
  RowHead head;
  head.raw = line;
  head.sourcetype = "text";
  head.host = meta.host;
  head.is_chosen_time = meta.time && meta.time->is_chosen;
  head.time_ns = meta.time ? meta.time->ns : found_ns;
  return head;
}

RowHead read_raw(BatchAssembler& assembler, std::string_view line,
                 const TimestampDefaults& defaults) {
  assembler.begin_row();
  RowHead head;
  head.raw = line;
  head.sourcetype = "text";
  if (assembler.wants_time())
    head.time_ns = usable_time(time_of_text(line, defaults), line, defaults, assembler.times());
  return head;
}

}  // namespace lynxdb::event
