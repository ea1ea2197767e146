// Lucene's regular expressions, written anew piece by piece: nothing of the user's text reaches RE2
// as syntax unless it is syntax in both.
#include <fmt/format.h>

#include "platform/base/ascii.h"
#include "query/elastic/json.h"
#include "query/elastic/query/regex_pieces.h"

namespace lynxdb::elastic {
namespace {

class LuceneRegex {
 public:
  LuceneRegex(std::string_view pattern, Extent extent)
      : characters_(characters_of(pattern)),
        any_(extent == Extent::kWords ? kWordCharacter : ".") {}

  Result<std::string> translate() {
    // Lucene has no anchors, but people write them, and mean what is so anyway.
    accept("^");
    while (!at_end()) TRY(add_piece());
    if (depth_ > 0) return invalid("a ( is never closed");
    return out_;
  }

 private:
  bool at_end() const { return next_ == characters_.size(); }
  std::string_view take() { return characters_[next_++]; }
  bool accept(std::string_view character) {
    if (at_end() || characters_[next_] != character) return false;
    ++next_;
    return true;
  }

  Result<> add_piece() {
    const std::string_view character = take();
    switch (character.front()) {
      case '\\':
        return add_escape();
      case '[':
        return add_class();
      case '"':
        return add_quoted();
      case '{':
        return add_repeat();
      case '(':
        if (accept("?")) return invalid("(? has no meaning", "list both cases, as in [Ee]rror");
        ++depth_;
        out_ += "(?:";
        return {};
      case ')':
        if (depth_-- == 0) return invalid("a ) closes nothing");
        [[fallthrough]];
      case '|':
      case '?':
      case '*':
      case '+':
        out_ += character;
        return {};
      case '&':
      case '~':
      case '<':
      case '#':
        return invalid(fmt::format("the operator {} is not supported", character),
                       fmt::format("write \\{} for the character", character));
      case '.':
        out_ += any_;
        return {};
      case '@':
        out_ += fmt::format("(?:{}*)", any_);
        return {};
      default:
        if (character != "$" || !at_end()) out_ += literal_regex(character);
        return {};
    }
  }

  Result<> add_escape() {
    if (at_end()) return invalid("it ends with a backslash");
    const std::string_view character = take();
    const bool is_class = character.find_first_of("dDsSwW") == 0;
    out_ += is_class ? "\\" + std::string(character) : literal_regex(character);
    return {};
  }

  Result<> add_class() {
    out_ += accept("^") ? "[^" : "[";
    do {
      if (at_end()) return invalid("a [ is never closed");
      const std::string_view character = take();
      if (character == "\\")
        TRY(add_escape());
      else
        out_ += character == "-" ? "-" : literal_regex(character);
    } while (!accept("]"));
    out_ += ']';
    return {};
  }

  Result<> add_quoted() {
    out_ += "(?:";
    while (!accept("\"")) {
      if (at_end()) return invalid("a \" is never closed");
      out_ += literal_regex(take());
    }
    out_ += ')';
    return {};
  }

  Result<> add_repeat() {
    std::string counts;
    const auto add_digits = [&] {
      while (!at_end() && base::is_digit(characters_[next_].front())) counts += take();
    };
    add_digits();
    if (!counts.empty() && accept(",")) {
      counts += ',';
      add_digits();
    }
    if (counts.empty() || !accept("}"))
      return invalid("a { begins no repetition", "write {2}, {2,5}, or \\{ for the character");
    out_ += "{" + counts + "}";
    return {};
  }

  const std::vector<std::string_view> characters_;
  const std::string_view any_;
  std::size_t next_ = 0;
  std::size_t depth_ = 0;
  std::string out_;
};

}  // namespace

Result<std::string> lucene_regex(std::string_view pattern, Extent extent, bool ignores_case) {
  Result<std::string> inner = LuceneRegex(pattern, extent).translate();
  if (!inner) return std::move(inner.error()).in(fmt::format("regular expression /{}/", pattern));
  return anchored(*inner, extent, ignores_case);
}

}  // namespace lynxdb::elastic
