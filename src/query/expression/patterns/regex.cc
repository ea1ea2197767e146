#include "query/expression/patterns/regex.h"

#include <algorithm>
#include <boost/container/small_vector.hpp>
#include <mutex>
#include <utility>

#include "platform/base/ascii.h"
#include "platform/base/byte_block.h"
#include "platform/base/utf8.h"
#include "query/execution/interrupted.h"
#include "query/expression/patterns/match_loop.h"
#include "query/expression/patterns/regex_literal.h"
#include "query/expression/patterns/regex_words.h"
#include "query/regex/bounded_regex.h"
#include "query/regex/pattern_size.h"

namespace lynxdb::query {
namespace {

// Shorter texts are in most lines: looking for them first would only cost.
constexpr std::size_t kLiteralBytesMin = 3;
// With all letters, so many take 80 MB and a few seconds to compile. More use stand-ins.
constexpr std::size_t kWordClassesMax = 2000;

// What RE2's own message would not tell a user: constructs of other engines.
std::string_view foreign_construct(std::string_view group) {
  if (group.starts_with("(?=") || group.starts_with("(?!")) return "look-ahead";
  if (group.starts_with("(?<=") || group.starts_with("(?<!")) return "look-behind";
  if (group.starts_with("(?P=")) return "back-reference";
  if (group.starts_with("(?>")) return "atomic group";
  if (group.starts_with("(?(")) return "condition";
  return {};
}

Error unsupported(std::string_view construct) {
  return {ErrorCode::kInvalidArgument,
          "invalid regex: a " + std::string(construct) +
              " is not supported (RE2 syntax: no look-around, no back-references)"};
}

// The pattern for RE2: `(?<n>` as `(?P<n>`, and \w and \W as classes with the members `words`, if
// there are any; `others` as in with_word_members(). Other escapes and \Q...\E are left alone.
Result<std::string> to_re2_syntax(std::string_view pattern, std::string_view words = {},
                                  std::string others = {}) {
  std::string out;
  out.reserve(pattern.size() + 8);
  std::size_t i = 0;
  while (i < pattern.size()) {
    const std::string_view rest = pattern.substr(i);
    std::size_t taken = 1;
    if (rest.starts_with("\\Q")) {
      const std::size_t end = rest.find("\\E");
      taken = end == std::string_view::npos ? rest.size() : end + 2;
    } else if (rest[0] == '\\') {
      if (rest.substr(1, 1).find_first_of("123456789kg") == 0) return unsupported("back-reference");
      taken = std::min<std::size_t>(2, rest.size());
      const std::string_view escape = rest.substr(0, taken);
      if (!words.empty() && (escape == "\\w" || escape == "\\W")) {
        out += escape == "\\w" ? "[" : "[^";
        out += words;
        out += ']';
        i += taken;
        continue;
      }
    } else if (rest[0] == '[') {
      taken = regex_atom_length(rest);
      if (!words.empty()) {
        out += TRY(with_word_members(rest.substr(0, taken), words, others));
        i += taken;
        continue;
      }
    } else if (rest.starts_with("(?")) {
      if (const auto construct = foreign_construct(rest); !construct.empty())
        return unsupported(construct);
      if (rest.starts_with("(?<")) {
        out += "(?P<";
        i += 3;
        continue;
      }
    }
    out += rest.substr(0, taken);
    i += taken;
  }
  return out;
}

bool is_plain_text(std::string_view pattern) {
  return pattern.find_first_of("\\^$.|?*+()[]{}") == std::string_view::npos;
}

}  // namespace

// All letters make a large engine, a millisecond's work for each \w: so it is made for the first
// text that needs it.
struct Regex::WordEngine {
  std::string pattern;
  RegexOptions options;
  std::once_flag made;
  Result<BoundedRegexPtr> engine = BoundedRegexPtr();
  std::vector<std::uint32_t> stand_ins;  // By code; empty if the engine has all letters.

  const Result<BoundedRegexPtr>& get() {
    std::call_once(made, [&] { engine = BoundedRegex::compile(pattern, options); });
    return engine;
  }
};

Regex::Regex() = default;
Regex::~Regex() = default;

Result<RegexPtr> Regex::compile(std::string_view pattern, bool ascii_words,
                                spl2::StoredRules rules) {
  TRY(current_cancellation().check());
  const std::string translated = TRY(to_re2_syntax(pattern));

  const std::shared_ptr<Regex> regex(new Regex);
  Result<BoundedRegexPtr> engine = BoundedRegex::compile(translated);
  if (!engine)
    return Error{ErrorCode::kInvalidArgument, "invalid regex: " + engine.error().message};
  regex->engine_ = *std::move(engine);
  if (const std::size_t classes = ascii_words ? 0 : measure_pattern(translated).word_classes) {
    WordEngine& words = *(regex->word_engine_ = std::make_unique<WordEngine>());
    std::string members(kWordCharacters);
    if (classes > kWordClassesMax)
      members = TRY(choose_stand_ins(translated, classes, words.stand_ins));
    words.pattern =
        TRY(to_re2_syntax(pattern, members, rules.brackets_know_letters() ? "" : "\\W"));
    words.options.unicode_word_classes = std::min(classes, kWordClassesMax);
    // Its size is hard to predict, and a mask could not report a failure later.
    if (classes > kWordClassesMax && !words.get()) return words.engine.error();
  }

  regex->is_literal_ = is_plain_text(pattern);
  const std::string literal = regex->is_literal_ ? std::string(pattern) : required_literal(pattern);
  if (regex->is_literal_ || literal.size() >= kLiteralBytesMin) regex->literal_.emplace(literal);
  regex->direct_ = DirectMatcher::compile(pattern, ascii_words);
  regex->group_count_ = regex->engine_->group_count();
  for (const auto& [index, name] : regex->engine_->group_names())
    regex->named_groups_.push_back({name, static_cast<std::size_t>(index)});
  return RegexPtr(regex);
}

std::size_t Regex::compile_cost() const {
  // Choosing stand-ins visits every character of Unicode.
  return engine_->compile_cost() + (word_engine_ ? word_engine_->stand_ins.size() : 0);
}

// On ASCII both engines find the same.
const BoundedRegex& Regex::engine_for(std::string_view text, TextNotes& notes) const {
  if (word_engine_ == nullptr) return *engine_;
  if (!notes.is_ascii) notes.is_ascii = base::is_ascii(text);
  if (*notes.is_ascii) return *engine_;
  if (word_engine_->get()) return **word_engine_->engine;
  // The limits leave room for every accepted pattern, unless another RE2 needs far more.
  fail_query(word_engine_->engine.error());
  return *engine_;
}

bool Regex::matches(std::string_view text) const {
  // Without groups the engine reads a text once.
  if (direct_ && !direct_->tries_all_places()) {
    const DirectMatcher::Found found = direct_->find(text, {}, 0);
    if (found != DirectMatcher::Found::kUnknown) return found == DirectMatcher::Found::kYes;
  }
  if (literal_ && !literal_->contains(text)) return false;
  if (is_literal_) return true;
  TextNotes notes;
  return search(text, {}, 0, notes);
}

bool Regex::find(std::string_view text, std::span<std::string_view> groups,
                 std::size_t start) const {
  TextNotes notes;
  return find(text, groups, start, notes);
}

bool Regex::find(std::string_view text, std::span<std::string_view> groups, std::size_t start,
                 TextNotes& notes) const {
  if (start > text.size()) return false;
  if (direct_) {
    const DirectMatcher::Found found = direct_->find(text, groups, start);
    if (found != DirectMatcher::Found::kUnknown) return found == DirectMatcher::Found::kYes;
  }
  if (literal_ && literal_->find(text, start) == base::SubstringFinder::npos) return false;
  const std::size_t wanted = std::min(groups.size(), group_count_ + 1);
  return search(text, groups.first(wanted), start, notes);
}

bool Regex::search(std::string_view text, std::span<std::string_view> groups, std::size_t start,
                   TextNotes& notes) const {
  const BoundedRegex& engine = engine_for(text, notes);
  if (&engine == engine_.get() || word_engine_->stand_ins.empty())
    return engine.find(text, groups, start);
  std::string& copy = notes.with_stand_ins;
  if (copy.empty()) copy = with_stand_ins(text, word_engine_->stand_ins);
  if (!engine.find(copy, groups, start)) return false;
  for (std::string_view& group : groups)
    if (group.data() != nullptr) group = {text.data() + (group.data() - copy.data()), group.size()};
  return true;
}

std::size_t Regex::after(std::string_view text, std::string_view match) {
  const std::size_t end = static_cast<std::size_t>(match.data() - text.data()) + match.size();
  return match.empty() ? base::next_character(text, end) : end;
}

RegexPtr regex_or_null(std::string_view pattern, spl2::StoredRules rules) {
  Result<RegexPtr> compiled = Regex::compile(pattern, false, rules);
  return compiled ? *std::move(compiled) : nullptr;
}

RegexReplacement::RegexReplacement(RegexPtr regex, std::string_view replacement)
    : regex_(std::move(regex)) {
  using base::is_digit;
  std::size_t i = 0;
  while (i < replacement.size()) {
    const char c = replacement[i];
    const char next = i + 1 < replacement.size() ? replacement[i + 1] : '\0';
    if ((c == '$' || c == '\\') && is_digit(next)) {
      std::size_t end = i + 2;
      while (c == '$' && end < replacement.size() && end < i + 4 && is_digit(replacement[end]))
        ++end;
      add_group(replacement.substr(i + 1, end - i - 1));
      i = end;
    } else if ((c == '$' || c == '\\') && next == c) {
      add_literal({&replacement[i], 1});
      i += 2;
    } else if (c == '$' && next == '{' && replacement.find('}', i) != std::string_view::npos) {
      const std::size_t end = replacement.find('}', i);
      add_group(replacement.substr(i + 2, end - i - 2));
      i = end + 1;
    } else {
      add_literal({&replacement[i], 1});
      ++i;
    }
  }
}

void RegexReplacement::add_literal(std::string_view text) {
  if (pieces_.empty() || pieces_.back().is_group) pieces_.push_back({});
  pieces_.back().literal += text;
}

void RegexReplacement::add_group(std::string_view reference) {
  const bool number =
      !reference.empty() && reference.size() <= 3 && std::ranges::all_of(reference, base::is_digit);
  std::size_t index = regex_->group_count() + 1;
  if (number) index = std::stoul(std::string(reference));
  for (const Regex::NamedGroup& group : regex_->named_groups())
    if (group.name == reference) index = group.index;
  if (index > regex_->group_count()) return;
  pieces_.push_back({{}, index, true});
  groups_used_ = std::max(groups_used_, index + 1);
}

bool RegexReplacement::apply(std::string_view text, std::string& out, std::size_t bytes_max,
                             std::size_t first, std::size_t last) const {
  // The engine is faster the fewer groups it is asked for.
  boost::container::small_vector<std::string_view, 4> room(groups_used_);
  const std::span<std::string_view> groups(room.data(), room.size());
  std::size_t start = 0;
  std::size_t copied = 0;
  bool any = false;
  Regex::TextNotes notes;
  for (std::size_t number = 1;
       number <= last && start <= text.size() && !match_loop_interrupted(text) &&
       regex_->find(text, groups, start, notes);
       ++number) {
    start = Regex::after(text, groups[0]);
    if (number < first) continue;
    any = true;
    const auto begin = static_cast<std::size_t>(groups[0].data() - text.data());
    out += text.substr(copied, begin - copied);
    for (const Piece& part : pieces_) {
      out += part.is_group ? groups[part.group] : part.literal;
      if (out.size() > bytes_max) return true;
    }
    copied = begin + groups[0].size();
  }
  if (any) out += text.substr(copied);
  return any;
}

}  // namespace lynxdb::query
