#include "data/event/parse/raw_filter.h"

#include <algorithm>
#include <array>
#include <utility>

namespace lynxdb::event {
namespace {

// A document's `_raw` and an envelope's `event` are texts with escapes. Their names may be escaped
// too.
bool may_hold_another_raw(std::string_view line) {
  if (line.find('\\') == std::string_view::npos) return false;
  return line.find("\"_raw\"") != std::string_view::npos ||
         line.find("\"event\"") != std::string_view::npos ||
         line.find("\\u") != std::string_view::npos;
}

// Searched, looked at for escapes and counted one after the other: what stays in a core's nearest
// cache meanwhile.
constexpr std::size_t kPieceBytes = std::size_t{24} << 10U;

// The end of the piece that begins at `begin`: behind a line's end, or the end of `lines`.
std::size_t piece_end(std::string_view lines, std::size_t begin) {
  if (lines.size() - begin <= kPieceBytes) return lines.size();
  const std::size_t at = lines.find('\n', begin + kPieceBytes - 1);
  return at == std::string_view::npos ? lines.size() : at + 1;
}

// Whether every line of `lines` has itself for its `_raw`.
bool is_plain(std::string_view lines) {
  if (lines.find('\\') == std::string_view::npos) return true;
  static const std::array<base::SubstringFinder, 3> kSigns = {base::SubstringFinder("\"_raw\""),
                                                              base::SubstringFinder("\"event\""),
                                                              base::SubstringFinder("\\u")};
  return std::none_of(kSigns.begin(), kSigns.end(),
                      [&](const base::SubstringFinder& sign) { return sign.contains(lines); });
}

void add_all(std::string_view lines, std::size_t begin, std::size_t end, Candidates& found) {
  while (begin < end) {
    found.lines.push_back({.begin = begin, .refused_before = found.refused_behind});
    found.refused_behind = 0;
    const std::size_t at = lines.find('\n', begin);
    begin = at == std::string_view::npos ? end : at + 1;
  }
}

// Where the first of several needles stands next. Each is looked for anew once it is behind.
class NextHit {
 public:
  NextHit(const std::vector<base::SubstringFinder>& finders, std::string_view text,
          std::size_t begin)
      : finders_(finders), text_(text) {
    if (finders.size() > 1) places_.resize(finders.size());
    for (std::size_t i = 0; i < places_.size(); ++i) places_[i] = finders[i].find(text, begin);
  }

  std::size_t from(std::size_t begin) {
    if (places_.empty()) return finders_.front().find(text_, begin);
    for (std::size_t i = 0; i < places_.size(); ++i)
      if (places_[i] < begin) places_[i] = finders_[i].find(text_, begin);
    return *std::ranges::min_element(places_);
  }

 private:
  const std::vector<base::SubstringFinder>& finders_;
  std::string_view text_;
  std::vector<std::size_t> places_;
};

std::vector<base::SubstringFinder> finders_of(std::string_view lines) {
  std::vector<base::SubstringFinder> finders;
  for (std::size_t end = 0; end != std::string_view::npos;) {
    end = lines.find('\n');
    finders.emplace_back(lines.substr(0, end), base::LetterCase::kIgnoreAscii);
    if (end != std::string_view::npos) lines.remove_prefix(end + 1);
  }
  return finders;
}

std::size_t needle_bytes(const base::SubstringFinder& finder) { return finder.needle().size(); }

}  // namespace

RawFilter::RawFilter(const std::vector<std::string>& needles) {
  for (const std::string& needle : needles) {
    Finders finders = finders_of(needle);
    if (finders.size() == 1) {
      finders_.push_back(std::move(finders.front()));
    } else {
      choices_.push_back(std::move(finders));
    }
  }
  if (!finders_.empty()) {
    leaders_.push_back(*std::ranges::max_element(finders_, {}, needle_bytes));
  } else if (!choices_.empty()) {
    leaders_ = choices_.front();
  }
}

// The lines of a plain piece that hold a leader.
void RawFilter::add_matching(std::string_view lines, std::size_t begin, std::size_t end,
                             Candidates& found) const {
  const std::string_view piece = lines.substr(0, end);
  NextHit next(leaders_, piece, begin);
  std::size_t place = next.from(begin);
  while (place != std::string_view::npos) {
    const std::size_t before = piece.substr(0, place).rfind('\n');
    const std::size_t line = std::max(begin, before == std::string_view::npos ? 0 : before + 1);
    found.refused_behind += base::count_lines_not_blank(piece.substr(begin, line - begin));
    found.lines.push_back({.begin = line, .refused_before = found.refused_behind});
    found.refused_behind = 0;
    const std::size_t at = piece.find('\n', place);
    begin = at == std::string_view::npos ? end : at + 1;
    place = next.from(begin);
  }
  found.refused_behind += base::count_lines_not_blank(piece.substr(begin));
}

Candidates RawFilter::find_candidates(std::string_view lines, Candidates reuse) const {
  Candidates found = std::move(reuse);
  found.lines.clear();
  found.refused_behind = 0;
  for (std::size_t begin = 0; begin < lines.size();) {
    const std::size_t end = piece_end(lines, begin);
    if (is_plain(lines.substr(begin, end - begin))) {
      add_matching(lines, begin, end, found);
    } else {
      add_all(lines, begin, end, found);
    }
    begin = end;
  }
  return found;
}

bool RawFilter::may_match(std::string_view line) const {
  const auto stands = [&](const base::SubstringFinder& finder) { return finder.contains(line); };
  for (const base::SubstringFinder& finder : finders_) {
    if (!stands(finder)) return may_hold_another_raw(line);
  }
  for (const Finders& choice : choices_) {
    if (std::ranges::none_of(choice, stands)) return may_hold_another_raw(line);
  }
  return true;
}

bool has_journal_entries(std::string_view lines) {
  static const base::SubstringFinder kSign("__REALTIME_TIMESTAMP");
  const std::size_t sample_bytes = std::min(lines.size(), std::size_t{4} << 10U);
  return kSign.contains(lines.substr(0, sample_bytes)) ||
         kSign.contains(lines.substr(lines.size() - sample_bytes));
}

std::vector<std::string> or_journal_bytes(std::vector<std::string> needles) {
  for (std::string& needle : needles) needle += "\n\"MESSAGE\":[\n: [";
  return needles;
}

}  // namespace lynxdb::event
