// substitute() of generated.h.
#include <algorithm>

#include "query/spl2/expansion/generated.h"
#include "query/spl2/printing/name_printer.h"
#include "query/spl2/syntax/ascii_case.h"

namespace lynxdb::spl2 {
namespace {

class TemplateFiller {
 public:
  TemplateFiller(std::string_view text, const std::vector<Substitution>& substitutions,
                 SubstituteAs kind)
      : cursor_(text), substitutions_(substitutions), is_names_(kind == SubstituteAs::kNames) {}

  std::string fill() && {
    while (cursor_.position() < cursor_.text().size())
      if (!add_quoted() && !add_word()) copy_one();
    return std::move(out_);
  }

 private:
  std::string_view rest() const { return cursor_.text().substr(cursor_.position()); }

  const Substitution* token_at(std::string_view text) const {
    for (const Substitution& each : substitutions_)
      if (text.starts_with(each.token)) return &each;
    return nullptr;
  }

  void copy_one() {
    out_ += rest().front();
    cursor_.seek(cursor_.position() + 1);
  }

  void add_escaped(std::string_view text) {
    for (const char c : text) {
      if (c == '\\' || c == '"' || c == '\'' || c == '`' || c == '\n') out_ += '\\';
      out_ += c == '\n' ? 'n' : c;
    }
  }

  bool add_quoted() {
    const char quote = rest().front();
    if (quote != '"' && quote != '\'' && quote != '`') return false;
    const std::optional<std::string_view> raw = cursor_.read_quoted_raw();
    if (!raw) return false;
    const std::size_t open = out_.size();
    out_ += quote;
    for (std::string_view text = *raw; !text.empty();) {
      if (const Substitution* found = token_at(text)) {
        add_escaped(found->text);
        text.remove_prefix(found->token.size());
        if (is_names_ && quote == '\'') out_[open] = '`';
      } else if (text.front() == '\\' && token_at(text.substr(1)) != nullptr) {
        out_ += "\\\\";
        text.remove_prefix(1);
      } else {
        const std::string_view piece = text.substr(0, text.front() == '\\' ? 2 : 1);
        out_ += piece == "`" && is_names_ ? "\\`" : piece;
        text.remove_prefix(piece.size());
      }
    }
    out_ += out_[open];
    return true;
  }

  bool is_word_char(char c) const {
    constexpr std::string_view kInValues = "*-.:/@+";
    return is_name_char(c) || (!is_names_ && kInValues.find(c) != std::string_view::npos);
  }

  bool add_word() {
    const std::size_t start = cursor_.position();
    std::string word;
    bool has_token = false;
    while (!rest().empty()) {
      const Substitution* found = token_at(rest());
      if (found == nullptr && !is_word_char(rest().front())) break;
      has_token = has_token || found != nullptr;
      word += found != nullptr ? std::string_view(found->text) : rest().substr(0, 1);
      cursor_.seek(cursor_.position() + (found != nullptr ? found->token.size() : 1));
    }
    out_ += !has_token ? word : is_names_ ? as_name(word) : as_value(word);
    return cursor_.position() > start;
  }

  // `foreach 1 2 [eval n = n + <<FIELD>>]` counts with numbers.
  std::string as_name(const std::string& word) const {
    const bool is_assigned =
        cursor_.comparison_at(cursor_.after_space(cursor_.position())).op == Op::kEq;
    return word.empty() || (parse_number(word) && !is_assigned) ? word : expression_name(word);
  }

  std::string as_value(const std::string& word) const {
    const bool is_keyword = equal_ignoring_case(word, "or") || equal_ignoring_case(word, "and") ||
                            equal_ignoring_case(word, "not") || word == "--";
    const bool is_plain = !word.empty() && !is_keyword &&
                          std::ranges::all_of(word, [this](char c) { return is_word_char(c); });
    return is_plain ? word : in_quotes(word);
  }

  Cursor cursor_;
  const std::vector<Substitution>& substitutions_;
  const bool is_names_;
  std::string out_;
};

}  // namespace

std::string substitute(std::string_view text, const std::vector<Substitution>& substitutions,
                       SubstituteAs kind) {
  return TemplateFiller(text, substitutions, kind).fill();
}

}  // namespace lynxdb::spl2
