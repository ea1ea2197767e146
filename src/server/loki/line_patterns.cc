#include "server/loki/line_patterns.h"

#include <algorithm>
#include <cstddef>
#include <utility>

#include "data/patterns/merge.h"
#include "data/patterns/message.h"
#include "data/patterns/template.h"
#include "data/patterns/words.h"
#include "platform/base/ascii.h"
#include "platform/base/text.h"
#include "platform/base/utf8.h"

namespace lynxdb::server {
namespace {

constexpr std::string_view kLokiWildcard = "<_>";
constexpr std::size_t kSimilarTemplates = 5;  // As in the command `patterns`.

// The length of a leading `<*>` or `<name>`, or 0. LogQL cannot escape the latter, so it becomes a
// wildcard even if the line has it literally.
std::size_t placeholder_length(std::string_view text) {
  if (text.starts_with("<*>")) return 3;
  if (!text.starts_with('<')) return 0;
  std::size_t end = 1;
  while (end < text.size() && (base::is_alphanumeric(text[end]) || text[end] == '_')) ++end;
  return end > 1 && end < text.size() && text[end] == '>' ? end + 1 : 0;
}

// Templates normalise spaces and cover only the start of a line, so their text need not be in the
// line as it is. This takes the parts that are, at their first occurrence as `|>` does, and puts a
// wildcard wherever the line has something between them.
class PatternFitter {
 public:
  explicit PatternFitter(std::string_view line) : rest_(line) {}

  std::string fit(std::string_view text) && {
    std::size_t begin = 0;
    for (std::size_t at = 0; at < text.size();) {
      const std::size_t length = placeholder_length(text.substr(at));
      if (length > 0) {
        add_literal(text.substr(begin, at - begin));
        is_after_value_ = true;
        begin = at + length;
      }
      at += std::max<std::size_t>(length, 1);
    }
    add_literal(text.substr(begin));
    if (!has_text_) return {};
    if (!rest_.empty()) pattern_ += kLokiWildcard;
    return std::move(pattern_);
  }

 private:
  void add_literal(std::string_view literal) {
    if (add(literal)) return;
    for (const std::string_view word : patterns::words_of(literal))
      if (!add(word)) add(base::trim(word));
  }

  bool add(std::string_view literal) {
    if (literal.empty()) return true;
    const std::size_t at = rest_.find(literal);
    if (at == std::string_view::npos || !base::is_utf8(literal)) return false;
    // `<` and `name>` on both sides of an empty value would read as a capture.
    if (at == 0 && is_after_value_ && literal.find('>') != std::string_view::npos) return false;
    if (at > 0) pattern_ += kLokiWildcard;
    pattern_ += literal;
    rest_.remove_prefix(at + literal.size());
    has_text_ = has_text_ || !base::trim(literal).empty();
    is_after_value_ = false;
    return true;
  }

  std::string_view rest_;
  std::string pattern_;
  bool has_text_ = false;
  bool is_after_value_ = false;
};

}  // namespace

Result<std::vector<std::string>> line_filter_patterns(std::span<const std::string_view> lines,
                                                      const std::function<Result<>()>& check) {
  patterns::Templates templates;
  std::vector<const patterns::Template*> template_of_line;
  template_of_line.reserve(lines.size());
  for (const std::string_view line : lines) {
    TRY(check());
    patterns::Template& found = templates[patterns::template_of(patterns::head_of_message(line))];
    ++found.count;
    template_of_line.push_back(&found);
  }
  TRY(patterns::merge(templates, kSimilarTemplates, check));
  std::vector<std::string> fitted;
  fitted.reserve(lines.size());
  for (std::size_t i = 0; i < lines.size(); ++i) {
    TRY(check());
    fitted.push_back(PatternFitter(lines[i]).fit(template_of_line[i]->pattern));
  }
  return fitted;
}

}  // namespace lynxdb::server
