#include "data/patterns/template.h"

#include "data/patterns/parts.h"
#include "data/patterns/times.h"
#include "data/patterns/words.h"

namespace lynxdb::patterns {
namespace {

std::string_view with_single_spaces(std::string_view text, std::string& buffer) {
  const auto is_low = [](char c) -> std::uint8_t {
    return static_cast<unsigned char>(c) <= ' ' ? 1 : 0;
  };
  if (text.empty()) return text;
  std::uint8_t is_odd = is_low(text.front()) | is_low(text.back());
  for (const char* c = text.data(); c != &text.back(); ++c)
    is_odd |= is_low(c[0]) & (is_low(c[1]) | (c[0] != ' ' ? 1 : 0));
  if (is_odd == 0) return text;
  buffer.clear();
  for (const char c : text) {
    if (c != ' ' && (c < '\t' || c > '\r'))
      buffer += c;
    else if (!buffer.empty() && buffer.back() != ' ')
      buffer += ' ';
  }
  return without_last(buffer, " ");
}

// Cuts a text into parts. A URL, a path with a query and 1,234 are one part each.
class PartCutter {
 public:
  PartCutter(std::string_view text, Masking& out)
      : text_(text), out_(out), question_(text.find('?')) {}

  void run() {
    for (std::size_t at = 0; at < text_.size();) at = mask_next(at) + 1;
  }

 private:
  // Gives the part's end.
  std::size_t mask_next(std::size_t begin) {
    Classes classes = 0;
    std::size_t end = begin;
    while (true) {
      const std::size_t from = end;
      for (; is_at(text_, end, ~(kDivider | kBorder)); ++end) classes |= class_of(text_[end]);
      if (has_only(classes, kLetter) && (classes != kHexLetter || end - begin < 8)) return end;
      if (has_any(classes, kSlash) && (has_any(classes, kColon) || question_ != kNowhere))
        if (const std::size_t link = find_link(from, end); link != kNowhere)
          return mask_link(begin, link);
      const std::size_t number_end = is_at(text_, end, ',') ? end_of_thousands(end) : end;
      if (number_end == end) break;
      for (; end < number_end; ++end) classes |= class_of(text_[end]);
    }
    mask_part(text_.substr(begin, end - begin), classes, out_);
    return end;
  }

  std::size_t find_link(std::size_t begin, std::size_t end) {
    constexpr Classes kScheme = kLetter | kDigit | kPlus | kDot | kMinus;
    for (std::size_t at = begin; at < end; ++at) {
      if (is_at(text_, at, kLetter) && !is_at(text_, at - 1, kScheme) &&
          text_.substr(at + run_length(text_, at, kScheme)).starts_with("://"))
        return at;
      if (text_[at] != '/' || is_at(text_, at - 1, kWord | kDot | kMinus)) continue;
      if (question_ < at) question_ = text_.find('?', at);
      if (question_ < border_behind(at)) return at;
    }
    return kNowhere;
  }

  std::size_t border_behind(std::size_t at) {
    if (border_ <= at) border_ = at + run_length(text_, at, ~kBorder);
    return border_;
  }

  std::size_t mask_link(std::size_t begin, std::size_t at) {
    const std::string_view before = text_.substr(begin, at - begin);
    mask_part(before, classes_of(before), out_);
    const std::string_view link = without_last(text_.substr(at, border_behind(at) - at), ".,;:!?");
    out_.replace(link, link.find("://") != kNowhere ? "<url>" : "<path>");
    return border_;
  }

  // `comma` itself when it divides no thousands.
  std::size_t end_of_thousands(std::size_t comma) {
    std::size_t begin = comma;
    while (is_at(text_, begin - 1, kDigit)) --begin;
    if (comma < groups_end_ || begin == comma || comma - begin > 3 ||
        is_at(text_, begin - 1, kWord | kDot))
      return comma;
    std::size_t end = comma;
    while (is_at(text_, end, ',') && run_length(text_, end + 1, kDigit) == 3) end += 4;
    groups_end_ = end;
    if (is_at(text_, end, '.') && is_at(text_, end + 1, kDigit))
      end += 1 + run_length(text_, end + 1, kDigit);
    return is_at(text_, end, '.') || is_at(text_, end, ',') ? comma : end;
  }

  const std::string_view text_;
  Masking& out_;
  // What was found ahead, so that no byte is looked at again and again.
  std::size_t question_;
  std::size_t border_ = 0;
  std::size_t groups_end_ = 0;
};

// `<*> KB,` becomes `<size>,`. In `<*> bytes=<*>`, the word is a key.
std::string join_units(std::string_view masked, bool joins_keys = false) {
  constexpr std::string_view kNumber = "<*> ";
  std::string out;
  bool follows_number = false;
  for (const std::string_view word : words_of(masked)) {
    std::size_t begin = out.size();
    std::size_t length = run_length(word, 0, kLetter);
    while (word.substr(length).starts_with("µ"))
      length += 2 + run_length(word, length + 2, kLetter);
    const std::string_view unit = follows_number ? placeholder_of_unit(word.substr(0, length)) : "";
    if (unit.empty() || is_at(word, length, kWord | kSlash | kMinus) ||
        (!joins_keys && is_at(word, length, '=')))
      out += word;
    else
      out.replace(begin -= kNumber.size(), kNumber.size(), unit).append(word.substr(length));
    const std::string_view last = std::string_view(out).substr(begin);
    follows_number = last.ends_with(kNumber) &&
                     (last == kNumber || std::string_view("=([:\"'").find(
                                             last[last.size() - kNumber.size() - 1]) != kNowhere);
  }
  return out;
}

// The word that ends the list of `value` that begins at `first`; `first` if there is none.
std::size_t last_of_list(const Words& words, std::size_t first, std::string_view value) {
  const auto goes_on = [&](std::string_view word, std::string_view next) {
    return next.starts_with(value) && without_last(word, " ,;|").ends_with(value) &&
           !is_at(next, value.size(), kWord | kColon | kSlash | kAt | kHash | kMinus) &&
           !is_at(next, value.size(), '=') && !is_at(next, value.size(), '%');
  };
  if (!value.ends_with('>') || !has_placeholder(words[first])) return first;
  std::size_t last = first;
  while (last + 1 < words.size() && goes_on(words[last], words[last + 1])) ++last;
  return value == "<*>" && last - first < 2 ? first : last;
}

}  // namespace

std::string_view ValueMasker::mask(std::string_view message) {
  const std::string_view text = mask_times(with_single_spaces(message, spaced_), timeless_);
  Masking out(text, masked_);
  PartCutter(text, out).run();
  return out.finish();
}

std::string with_keys_as_units(std::string_view text) { return join_units(text, true); }

std::string template_of_masked(std::string_view masked) {
  constexpr std::size_t kWordsMax = 100;
  const std::string text = join_units(masked);
  const Words words = words_of(text);
  std::string out;
  for (std::size_t i = 0, written = 0; i < words.size(); ++i, ++written) {
    if (written == kWordsMax) return out + "…";
    const std::string_view body = without_last(words[i], " ,;|");
    const std::string_view value =
        body.ends_with('>') ? body.substr(body.find_last_of("=([{:\"'") + 1) : "";
    const std::size_t last = last_of_list(words, i, value);
    out.append(body).append(words[last].substr(last == i ? body.size() : value.size()));
    i = last;
  }
  return out;
}

}  // namespace lynxdb::patterns
