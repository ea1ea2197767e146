// key=value pairs: logfmt, pairs anywhere in a text, and pairs with separators of the user's
// choice.
#include <fmt/format.h>

#include "data/event/parse/key_value.h"
#include "data/formats/readers.h"
#include "platform/base/text.h"

namespace lynxdb::formats {
namespace {

void add_pair(const event::KeyValue& pair, Fields& fields) {
  if (!is_absent(pair.text) && fields.wants(pair.key))
    fields.add(pair.key, event::typed_value(pair, fields.arena()));
}

// As at ingest, where the parameters of a URL give way to the line's own pairs.
bool read_pairs_anywhere(std::string_view text, Fields& fields) {
  bool has_pairs = false;
  std::vector<event::KeyValue> in_urls;
  event::KeyValueScanner pairs(text);
  while (const std::optional<event::KeyValue> pair = pairs.next()) {
    has_pairs = true;
    if (!pair->is_in_url)
      add_pair(*pair, fields);
    else
      in_urls.push_back(*pair);
  }
  for (const event::KeyValue& pair : in_urls) add_pair(pair, fields);
  return has_pairs;
}

struct Separator {
  std::string text;
  bool is_set = false;  // Any one of its characters, instead of all of them in a row.

  // Its length at the start of `rest`, or 0.
  std::size_t at(std::string_view rest) const {
    if (!is_set) return rest.starts_with(text) ? text.size() : 0;
    return !rest.empty() && text.find(rest.front()) != std::string::npos ? 1 : 0;
  }
};

struct PairSyntax {
  Separator between{" "};
  Separator assign{"="};
  std::string quote = "\"";
  bool has_flags = false;  // A key without a value is true.
};

class PairReader {
 public:
  PairReader(const PairSyntax& syntax, std::string_view text, Fields& fields)
      : syntax_(syntax), rest_(text), fields_(fields) {}

  bool read() {
    bool has_pairs = false;
    while (!rest_.empty()) {
      event::KeyValue pair{.key = take_until(syntax_.assign), .text = {}};
      if (const std::size_t size = syntax_.assign.at(rest_)) {
        rest_.remove_prefix(size);
        if (!take_quoted(pair)) pair.text = take_until(syntax_.between);
        has_pairs = has_pairs || !pair.key.empty();
        add_pair(pair, fields_);
      } else if (syntax_.has_flags) {
        fields_.add(pair.key, event::ValueView::boolean(true));
      }
      rest_.remove_prefix(syntax_.between.at(rest_));
    }
    return has_pairs;
  }

 private:
  // Up to `end`, the end of the pair or the end of the text, without outer spaces.
  std::string_view take_until(const Separator& end) {
    const std::string_view all = rest_;
    while (!rest_.empty() && end.at(rest_) == 0 && syntax_.between.at(rest_) == 0)
      rest_.remove_prefix(1);
    return base::trim(all.substr(0, all.size() - rest_.size()));
  }

  bool take_quoted(event::KeyValue& pair) {
    while (rest_.starts_with(' ') && syntax_.between.at(rest_) == 0) rest_.remove_prefix(1);
    const std::string_view quote = syntax_.quote;
    if (quote.empty() || !may_close_ || !rest_.starts_with(quote)) return false;
    for (std::size_t i = quote.size(); i < rest_.size(); i += rest_[i] == '\\' ? 2 : 1) {
      if (!rest_.substr(i).starts_with(quote)) continue;
      pair.text = rest_.substr(quote.size(), i - quote.size());
      pair.quoted = true;
      pair.has_escapes = pair.text.find('\\') != std::string_view::npos;
      rest_.remove_prefix(i + quote.size());
      return true;
    }
    may_close_ = false;
    return false;
  }

  const PairSyntax& syntax_;
  std::string_view rest_;
  Fields& fields_;
  bool may_close_ = true;  // Searching again for each open quote would take quadratic time.
};

}  // namespace

bool read_logfmt(std::string_view text, Fields& fields) {
  static const PairSyntax kLogfmt{.between = {" \t\n", true}, .has_flags = true};
  return !text.starts_with('{') && PairReader(kLogfmt, text, fields).read();
}

Result<Parser> make_pair_parser(const Format& /*format*/, const Options& options) {
  constexpr std::size_t kSeparatorBytesMax = 64;
  if (options.empty()) return Parser(read_pairs_anywhere);
  PairSyntax syntax;
  for (const auto& [name, value] : options) {
    if ((value.empty() && name != "quote") || value.size() > kSeparatorBytesMax)
      return Error{ErrorCode::kInvalidArgument,
                   fmt::format("{} must be 1 to {} bytes long", name, kSeparatorBytesMax)};
    if (name == "delim" || name == "pairdelim") syntax.between = {value, name == "pairdelim"};
    if (name == "assign" || name == "kvdelim") syntax.assign = {value, name == "kvdelim"};
    if (name == "quote") syntax.quote = value;
  }
  return Parser([syntax](std::string_view text, Fields& fields) {
    return PairReader(syntax, text, fields).read();
  });
}

}  // namespace lynxdb::formats
