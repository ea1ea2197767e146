#include "query/spl2/expansion/expansion.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <optional>

#include "query/spl2/command_table.h"
#include "query/spl2/expansion/macro_call.h"
#include "query/spl2/functions.h"
#include "query/spl2/search/search_parser.h"
#include "query/spl2/search/search_pattern.h"
#include "query/spl2/syntax/ascii_case.h"

namespace lynxdb::spl2 {
namespace {

constexpr std::size_t kMacroDepthMax = 100;
constexpr std::size_t kMacroCallsMax = 10'000;

// A word, or a quoted text, of `savedsearch NAME k=v`.
std::string read_saved_word(Cursor& cursor) {
  if (cursor.peek() == '"') {
    const auto raw = cursor.read_quoted_raw();
    return raw ? splunk_unescape(*raw) : "";
  }
  const std::string_view rest = cursor.text().substr(cursor.position());
  const std::string_view word = rest.substr(0, rest.find_first_of(" \t\r\n|]="));
  cursor.seek(cursor.position() + word.size());
  return std::string(word);
}

// Backticks also quote names, so the expander follows the query far enough to know what can stand
// where.
class Expander {
 public:
  explicit Expander(const ParseOptions& options) : options_(options) {}

  std::variant<Expansion, ParseError> run(std::string_view text) {
    result_.dialects.emplace_back(0, options_.dialect);
    if (!scan(text)) return ParseError{outer_call_, std::move(problem_), ""};
    return std::move(result_);
  }

 private:
  enum class Place : std::uint8_t { kStart, kAfterPipe, kSearch, kOther };

  Place& place() { return places_.back(); }
  bool at_command() { return place() == Place::kStart || place() == Place::kAfterPipe; }
  bool is_splunk() const { return result_.dialects.back().second == Dialect::kSplunk; }
  bool fail(std::string problem) {
    problem_ = std::move(problem);
    return false;
  }
  bool copy(Cursor& cursor, std::size_t end) {
    result_.text += cursor.text().substr(cursor.position(), end - cursor.position());
    cursor.seek(end);
    return true;
  }

  bool scan(std::string_view text);
  bool scan_token(Cursor& cursor);
  bool scan_word(Cursor& cursor);
  bool scan_backticks(Cursor& cursor, std::size_t end);
  std::optional<bool> scan_use(Cursor& cursor);
  std::optional<bool> scan_saved_search(Cursor& cursor);
  bool insert_macro(const Macro& macro, const MacroCall& call, Span written);
  bool insert(std::string label, std::string_view text, Span written);
  void remove_pipe();

  const ParseOptions& options_;
  Expansion result_;
  std::vector<Place> places_{Place::kStart};  // One for each open bracket.
  std::vector<std::string> open_calls_;
  std::size_t calls_ = 0;
  std::size_t pipe_ = 0;  // The last one in the result.
  Span outer_call_;
  std::string problem_;
};

bool Expander::scan(std::string_view text) {
  Cursor cursor(text);
  while (cursor.position() < text.size()) {
    const std::size_t token = cursor.after_space(cursor.position());
    if (token == cursor.position()) {
      if (!scan_token(cursor)) return false;
    } else if (open_calls_.empty()) {
      copy(cursor, token);
    } else {  // A comment at the end of a macro must not swallow the caller's line.
      result_.text +=
          text.substr(cursor.position(), token - cursor.position()).ends_with('\n') ? '\n' : ' ';
      cursor.seek(token);
    }
  }
  return true;
}

bool Expander::scan_token(Cursor& cursor) {
  const std::size_t start = cursor.position();
  const char c = cursor.at(start);
  const bool is_apostrophe = (start > 0 && is_name_char(cursor.at(start - 1))) ||
                             (is_splunk() && place() != Place::kOther);
  std::size_t end = start + 1;
  if (c == '"' || c == '`' || (c == '\'' && !is_apostrophe)) {
    Cursor ahead = cursor;
    end = ahead.read_quoted_raw() ? ahead.position() : cursor.text().size();
    if (c == '`' && ahead.position() > start) return scan_backticks(cursor, end);
  }
  if (is_name_char(c)) return scan_word(cursor);
  if (c == '$' && place() == Place::kStart) {  // `$name =` starts a named query.
    const std::size_t next = cursor.after_space(end + cursor.word_at(end).size());
    if (cursor.at(next) == '=') return copy(cursor, next + 1);
  }
  if (c == '|') {
    // A macro may bring its own pipe.
    if (place() == Place::kAfterPipe && !open_calls_.empty()) remove_pipe();
    pipe_ = result_.text.size();
    place() = Place::kAfterPipe;
  } else if (c == ';' && result_.text.starts_with('$')) {
    place() = Place::kStart;
  } else if (at_command()) {
    place() = place() == Place::kStart ? Place::kSearch : Place::kOther;
  }
  if (c == '[') places_.push_back(Place::kStart);
  if (c == ']' && places_.size() > 1) places_.pop_back();
  return copy(cursor, end);
}

bool Expander::scan_word(Cursor& cursor) {
  const std::string word = to_lower(cursor.word_at(cursor.position()));
  const std::size_t end = cursor.position() + word.size();
  if (!at_command()) return copy(cursor, end);
  const bool is_named = place() == Place::kAfterPipe || (is_splunk() && places_.size() > 1);
  if (cursor.comparison_at(cursor.after_space(end)).length == 0 && is_named) {
    std::optional<bool> done;
    if (word == "use") done = scan_use(cursor);
    if (word == "savedsearch") done = scan_saved_search(cursor);
    if (done) return *done;
  }
  const bool searches = word == "search" || word == "tstats" || word == "inputlookup";
  const bool is_other = is_named || word == "from" || is_leading_command(word);
  place() = searches || !is_other ? Place::kSearch : Place::kOther;
  return copy(cursor, end);
}

bool Expander::scan_backticks(Cursor& cursor, std::size_t end) {
  const std::size_t start = cursor.position();
  const auto call = read_macro_call(cursor.text().substr(start + 1, end - start - 2));
  const bool is_name = place() == Place::kOther
                           ? !call || !call->has_parentheses || find_aggregate(call->name)
                           : condition_follows(cursor, end);
  if (call && (is_splunk() || !is_name)) {
    if (const Macro* macro = find_macro(options_, *call)) {
      cursor.seek(end);
      return insert_macro(*macro, *call, cursor.span(start, end));
    }
    result_.has_undefined = true;
  }
  if (at_command()) place() = place() == Place::kStart ? Place::kSearch : Place::kOther;
  return copy(cursor, end);
}

// nullopt: it is left to the parser.
std::optional<bool> Expander::scan_use(Cursor& cursor) {
  const std::size_t start = cursor.position();
  const std::size_t name = cursor.after_space(start + 3);
  const std::size_t end = macro_call_end(cursor.text(), name);
  const auto call = read_macro_call(cursor.text().substr(name, end - name));
  const Macro* const macro = call ? find_macro(options_, *call) : nullptr;
  if (macro == nullptr) {
    result_.has_undefined = true;
    return std::nullopt;
  }
  cursor.seek(end);
  return insert_macro(*macro, *call, cursor.span(start, end));
}

std::optional<bool> Expander::scan_saved_search(Cursor& cursor) {
  const bool is_piped = place() == Place::kAfterPipe;
  const std::size_t before = is_piped && pipe_ > 0
                                 ? result_.text.find_last_not_of(" \t\r\n", pipe_ - 1)
                                 : std::string::npos;
  if (before != std::string::npos && result_.text[before] != '[') return std::nullopt;
  Cursor ahead = cursor;
  ahead.accept_keyword("savedsearch");
  const std::string name = read_saved_word(ahead);
  Replacements values;
  while (!ahead.at_text_end() && ahead.peek() != '|' && ahead.peek() != ']') {
    std::string key = read_saved_word(ahead);
    if (key.empty() || !ahead.accept('=')) return std::nullopt;
    values.emplace_back(std::move(key), read_saved_word(ahead));
  }
  const auto saved = options_.saved_search ? options_.saved_search(name) : std::nullopt;
  if (!saved) {
    result_.has_undefined = true;
    return std::nullopt;
  }
  const Span written = ahead.span_from(cursor.position());
  if (saved->dialect == Dialect::kLogql) {
    if (open_calls_.empty()) outer_call_ = written;
    return fail(fmt::format("saved search '{}' is in LogQL, which SPL2 cannot include", name));
  }
  cursor.seek(written.offset + written.length);
  if (is_piped) remove_pipe();
  place() = Place::kStart;
  const Dialect around = result_.dialects.back().second;
  result_.dialects.emplace_back(result_.text.size(), saved->dialect);
  const bool is_done =
      insert(fmt::format("saved search '{}'", name),
             with_replacements(saved->text, values, options_.query_bytes_max), written);
  result_.dialects.emplace_back(result_.text.size(), around);
  return is_done;
}

// Leaves a space, so that offsets stay as they are.
void Expander::remove_pipe() { result_.text[pipe_] = ' '; }

bool Expander::insert_macro(const Macro& macro, const MacroCall& call, Span written) {
  std::string text =
      with_replacements(macro.text, macro_arguments(macro, call), options_.query_bytes_max);
  Cursor first(text);
  const std::string word = to_lower(first.peek_word());
  const bool is_command_text =
      first.peek() == '|' || first.peek() == '`' || word == "from" ||
      (!word.empty() && !condition_follows(first, first.position() + word.size()) &&
       is_command(word));
  if (place() == Place::kAfterPipe && !is_command_text) text.insert(0, "search ");
  return insert(
      fmt::format("macro '{}{}'", call.name,
                  call.arguments.empty() ? "" : fmt::format("({})", call.arguments.size())),
      text, written);
}

bool Expander::insert(std::string label, std::string_view text, Span written) {
  if (open_calls_.empty()) outer_call_ = written;
  if (std::ranges::count(open_calls_, label) > 0) return fail(label + " calls itself");
  if (open_calls_.size() == kMacroDepthMax)
    return fail(fmt::format("macros nest deeper than {} levels", kMacroDepthMax));
  if (++calls_ > kMacroCallsMax)
    return fail(fmt::format("a query can call at most {} macros", kMacroCallsMax));
  const std::size_t start = result_.text.size();
  if (start + text.size() > options_.query_bytes_max)
    return fail(fmt::format("with its macros, the query is longer than {} bytes",
                            options_.query_bytes_max));
  open_calls_.push_back(label);
  if (!scan(text)) return false;
  open_calls_.pop_back();
  if (open_calls_.empty())
    result_.calls.push_back(
        {std::move(label), written, Cursor(result_.text).span(start, result_.text.size())});
  return true;
}

std::uint32_t end_of_span(Span span) { return span.offset + span.length; }

// The last call that starts at or before the offset, or null.
const Expansion::Call* call_before(const Expansion& expansion, std::size_t offset) {
  const auto after = std::ranges::upper_bound(expansion.calls, offset, {}, [](const auto& call) {
    return std::size_t{call.expanded.offset};
  });
  return after == expansion.calls.begin() ? nullptr : &*std::prev(after);
}

Span written_byte(const Expansion& expansion, std::uint32_t offset) {
  const Expansion::Call* const call = call_before(expansion, offset);
  if (call == nullptr) return {offset, 1};
  if (offset < end_of_span(call->expanded)) return call->written;
  return {end_of_span(call->written) + (offset - end_of_span(call->expanded)), 1};
}

}  // namespace

const Expansion::Call* Expansion::call_at(std::size_t offset) const {
  const Call* const call = call_before(*this, offset);
  if (call == nullptr) return nullptr;
  // What is missing at the very end is missing from the call.
  const std::size_t end = end_of_span(call->expanded);
  return offset < end || (offset == end && end == text.size()) ? call : nullptr;
}

Span Expansion::written_span(Span span) const {
  if (const Call* call = call_at(span.offset); call != nullptr && span.length == 0)
    return call->written;
  const std::uint32_t start = written_byte(*this, span.offset).offset;
  if (span.length == 0) return {start, 0};
  return {start, end_of_span(written_byte(*this, end_of_span(span) - 1)) - start};
}

Dialect Expansion::dialect_at(std::size_t offset) const {
  return std::prev(std::ranges::upper_bound(dialects, offset, {},
                                            &std::pair<std::size_t, Dialect>::first))
      ->second;
}

std::variant<Expansion, ParseError> expand_macros(std::string_view text,
                                                  const ParseOptions& options) {
  return Expander(options).run(text);
}

bool calls_undefined(std::string_view text, const ParseOptions& options) {
  if (options.dialect == Dialect::kLogql) return false;  // Its backticks hold strings.
  const auto expanded = expand_macros(text, options);
  const auto* expansion = std::get_if<Expansion>(&expanded);
  return expansion != nullptr && expansion->has_undefined;
}

}  // namespace lynxdb::spl2
