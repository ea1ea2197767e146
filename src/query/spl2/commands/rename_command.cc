// rename: plain pairs become one command, and each pair with wildcards becomes another.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "query/spl2/commands/command_parsers.h"
#include "query/spl2/syntax/name_patterns.h"

namespace lynxdb::spl2 {
namespace {

class RenameParser {
 public:
  RenameParser(Context& context, std::vector<Command>& commands)
      : context_(context), commands_(commands) {}

  bool parse() {
    bool after_comma = false;
    std::size_t count = 0;
    do {
      const std::size_t start = (context_.cursor.skip_space(), context_.cursor.position());
      if (!read_pair() || !context_.allows_names(++count)) return false;
      if (count > 1 && !after_comma)
        context_.hint(context_.cursor.span_from(start), "separate renames with commas");
      after_comma = context_.cursor.accept(',');
    } while (!context_.at_command_end());
    flush();
    return true;
  }

 private:
  using Pair = RenameCommand::Pair;

  bool read_pair() {
    Cursor& cursor = context_.cursor;
    const std::size_t start = cursor.position();
    const std::optional<FieldName> from = read_name_pattern(context_);
    if (!from) return false;
    if (context_.at_command_end() ||
        !(cursor.accept_keyword("as") || (context_.splunk() && cursor.accept_keyword("to"))))
      return context_.fail_here("expected AS", fmt::format("rename {} AS new_name", from->name));
    const std::optional<FieldName> to = read_name_pattern(context_);
    if (!to) return false;
    const Pair pair{.from = from->name, .to = to->name, .span = cursor.span_from(start)};
    // A quoted name with a star that has no partner has always been literal.
    const bool is_quoted = !is_bare(*from) && !is_bare(*to);
    const bool stars_match = std::ranges::count(pair.from, '*') == std::ranges::count(pair.to, '*');
    if ((!from->glob && !to->glob) || (is_quoted && !stars_match)) return add_plain(pair, to->span);
    if (!stars_match)
      return context_.fail(pair.span, "both names need the same number of wildcards",
                           "rename old_* AS new_*");
    flush();
    commands_.push_back({.node = GlobRenameCommand{pair.from, pair.to}, .name = "rename"});
    return true;
  }

  bool is_bare(const FieldName& name) const {
    const char first = context_.cursor.at(name.span.offset);
    return name.glob && first != '"' && first != '\'';
  }

  bool add_plain(const Pair& pair, Span target) {
    // Splunk applies the pairs one after the other.
    if (context_.splunk() && std::ranges::any_of(pairs_, [&](const Pair& other) {
          return other.to == pair.from || other.to == pair.to || other.from == pair.from;
        }))
      flush();
    const auto other = std::ranges::find(pairs_, pair.to, &Pair::to);
    if (other != pairs_.end())
      return context_.fail(
          target, fmt::format("two fields are renamed to '{}'", pair.to),
          fmt::format("eval {} = coalesce({}, {})", pair.to, other->from, pair.from));
    pairs_.push_back(pair);
    return true;
  }

  void flush() {
    if (pairs_.empty()) return;
    commands_.push_back({.node = RenameCommand{std::exchange(pairs_, {})}, .name = "rename"});
  }

  Context& context_;
  std::vector<Command>& commands_;
  std::vector<Pair> pairs_;
};

}  // namespace

bool parse_rename_command(Context& context, std::string_view, std::vector<Command>& commands) {
  return RenameParser(context, commands).parse();
}

}  // namespace lynxdb::spl2
