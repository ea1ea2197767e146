#include "query/expression/patterns/regex_words.h"

#include <algorithm>
#include <map>
#include <set>

#include "platform/base/byte_block.h"
#include "platform/base/utf8.h"
#include "platform/base/utf8_decoding.h"
#include "platform/base/utf8_encoding.h"
#include "query/execution/interrupted.h"
#include "query/expression/patterns/regex.h"
#include "query/regex/bounded_regex.h"

namespace lynxdb::query {
namespace {

constexpr std::uint32_t kCodePoints = 0x110000;
// A few seconds' work: in stand-ins for each \w, and in parts of a pattern to try on all letters.
constexpr std::size_t kStandInsMax = 1'000'000;
constexpr std::size_t kLetterAtomsMax = 256;

// Calls visit(code, its bytes) for each well-formed character beyond ASCII.
template <typename Visit>
void for_each_wide_character(std::string_view text, Visit visit) {
  while (!text.empty()) {
    const auto [code, size] = base::first_character(text);
    if (size > 1) visit(static_cast<std::uint32_t>(code), text.substr(0, size));
    text.remove_prefix(std::max<std::size_t>(size, 1));
  }
}

// The characters, escapes and classes of a pattern that may tell letters beyond ASCII apart.
std::set<std::string> letter_atoms(std::string_view pattern) {
  std::set<std::string> atoms;
  for (std::size_t length = 0; !pattern.empty(); pattern.remove_prefix(length)) {
    length = std::max(regex_atom_length(pattern), base::next_character(pattern, 0));
    if (length == 2 && pattern[0] == '\\' && std::string_view("pPx").contains(pattern[1]))
      length = pattern[1] == 'x' ? 4 : 3;
    const std::string_view atom = pattern.substr(0, length);
    if (atom.starts_with("\\Q"))
      for_each_wide_character(atom, [&](auto, std::string_view each) { atoms.emplace(each); });
    else if (!base::is_ascii(atom) ||
             (atom.contains('\\') && atom.find_first_of("pPx234567") != atom.npos))
      atoms.emplace(atom);
  }
  return atoms;
}

// The characters of `text` that match `atom`.
Result<std::string> matched_by(const std::string& atom, std::string_view text) {
  const BoundedRegexPtr runs = TRY(BoundedRegex::compile(atom + '+'));
  std::string matched;
  for (std::string_view run; runs->find(text, {&run, 1}); matched += run)
    text.remove_prefix(Regex::after(text, run));
  TRY(current_cancellation().check());
  return matched;
}

std::string all_wide_characters() {
  std::string all;
  for (std::uint32_t code = 0x80; code < kCodePoints; ++code) base::append_utf8(code, all);
  return all;
}

// The members of a class of all other characters. RE2 is asked, as its version of Unicode counts.
Result<std::string> complement_of(std::string_view words) {
  // Otherwise `(?i)` would add the members back, as the other case of a letter that is left out.
  const BoundedRegexPtr runs = TRY(BoundedRegex::compile("(?i)[^" + std::string(words) + "]+"));
  const std::string all = all_wide_characters();
  std::string others = R"(\x00-\x2f\x3a-\x40\x5b-\x5e\x60\x7b-\x7f)";
  // The last code is no letter.
  for (std::string_view rest = all, run; !rest.empty();
       rest.remove_prefix(Regex::after(rest, run))) {
    if (!runs->find(rest, {&run, 1})) return Error{ErrorCode::kCancelled, "the query was stopped"};
    std::size_t last = run.size() - 1;
    while (base::is_continuation(run[last])) --last;
    others.append(run.substr(0, base::next_character(run, 0))).append("-").append(run.substr(last));
  }
  return others;
}

}  // namespace

Result<std::string> with_word_members(std::string_view brackets, std::string_view words,
                                      std::string& others) {
  thread_local std::string usual;  // Finding them visits every character of Unicode.
  std::string& members = others.empty() && words == kWordCharacters ? usual : others;
  std::string out;
  for (std::size_t i = 0; i < brackets.size();) {
    const std::string_view piece = brackets.substr(i, brackets[i] == '\\' ? 2 : 1);
    if (piece == "\\W" && members.empty()) members = TRY(complement_of(words));
    out += piece == "\\w" ? words : piece == "\\W" ? std::string_view(members) : piece;
    i += piece.size();
  }
  return out;
}

Result<std::string> choose_stand_ins(std::string_view pattern, std::size_t word_classes,
                                     std::vector<std::uint32_t>& kinds) {
  const Error too_large{ErrorCode::kInvalidArgument,
                        "invalid regex: too many \\w or \\W beside so many non-ASCII letters",
                        "use \\w+, or [0-9A-Za-z_] for ASCII only"};
  std::set<std::string> atoms = letter_atoms(pattern);
  if (atoms.size() > kLetterAtomsMax) return too_large;
  atoms.insert({"k", "s"});  // Ignoring case, they match the Kelvin sign and the long s.
  kinds.resize(kCodePoints);
  const std::string all =
      TRY(matched_by("[" + std::string(kWordCharacters) + "]", all_wide_characters()));
  for_each_wide_character(
      all, [&](auto code, auto bytes) { kinds[code] = static_cast<std::uint32_t>(bytes.size()); });
  std::uint32_t last_kind = 4;
  std::string no_letters = "\\d";  // RE2's own \W has them all, and would hide the other members.
  for (const std::string& atom : atoms)
    for (const char* flags : {"", "(?i)"}) {
      const std::string tried = TRY(with_word_members(flags + atom, "\\w", no_letters));
      const std::string matched = TRY(matched_by(tried, all));
      std::map<std::uint32_t, std::uint32_t> split;
      for_each_wide_character(matched, [&](auto code, auto) {
        kinds[code] = split.try_emplace(kinds[code], ++last_kind).first->second;
      });
    }
  std::string letters;
  std::map<std::uint32_t, std::uint32_t> firsts;
  for_each_wide_character(all, [&](auto code, auto bytes) {
    kinds[code] = firsts.try_emplace(kinds[code], code).first->second;
    if (kinds[code] == code) letters += bytes;
  });
  if (firsts.size() * word_classes > kStandInsMax) return too_large;
  return letters + "\\w";
}

std::string with_stand_ins(std::string_view text, const std::vector<std::uint32_t>& kinds) {
  std::string copy(text);
  for_each_wide_character(text, [&](auto code, std::string_view bytes) {
    auto at = copy.begin() + (bytes.data() - text.data());
    if (kinds[code] != 0) base::encode_utf8(kinds[code], [&](char byte) { *at++ = byte; });
  });
  return copy;
}

}  // namespace lynxdb::query
