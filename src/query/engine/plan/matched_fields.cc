#include "query/engine/plan/matched_fields.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <utility>

#include "platform/base/text.h"
#include "query/engine/plan/command_descriptor.h"
#include "query/engine/transforms/term_literals.h"
#include "query/engine/transforms/text_pattern.h"
#include "query/engine/transforms/written_forms.h"
#include "query/expression/nodes/computed_fields.h"
#include "query/expression/nodes/field.h"
#include "query/expression/patterns/like_pattern.h"
#include "query/expression/patterns/match_automata.h"
#include "query/expression/patterns/regex_landmark.h"
#include "query/spl2/search/escapes.h"

namespace lynxdb::query {
namespace {

// Texts that are the pieces with anything between them.
std::optional<RegexTree> tree_of_pieces(std::span<const std::string> pieces, bool ignore_case) {
  std::string like;
  for (const std::string& piece : pieces) {
    if (&piece != pieces.data()) like += '%';
    like += base::backslashed(piece, "%_\\");
  }
  return LikePattern(like, ignore_case).tree();
}

// What an operator or a function with this second argument looks for in its first.
std::optional<RegexTree> tree_of_test(const spl2::Expr& test, const std::string& pattern) {
  using Pieces = std::vector<std::string>;
  const auto calls = [&](std::string_view name) {
    return test.kind == spl2::ExprKind::kCall && test.name == name;
  };
  if (test.kind == spl2::ExprKind::kRegex || calls("match"))
    return parse_regex(pattern, /*ascii_words=*/false);
  if (test.kind == spl2::ExprKind::kLike || calls("like")) return LikePattern(pattern).tree();
  if (test.kind == spl2::ExprKind::kILike || calls("ilike"))
    return LikePattern(pattern, true).tree();
  if (calls("contains")) return tree_of_pieces(Pieces{"", pattern, ""}, false);
  if (calls("startswith")) return tree_of_pieces(Pieces{pattern, ""}, false);
  if (calls("endswith")) return tree_of_pieces(Pieces{"", pattern}, false);
  return std::nullopt;
}

// The text of `field OP "text"` or `function(field, "text")`; else null.
const std::string* text_beside_field(const spl2::Expr& expr) {
  if (expr.args.size() != 2 || expr.args[0]->kind != spl2::ExprKind::kField ||
      expr.args[1]->kind != spl2::ExprKind::kLiteral)
    return nullptr;
  return std::get_if<std::string>(&expr.args[1]->literal);
}

// Shorter texts are nearly everywhere.
constexpr std::size_t kLandmarkBytesMin = 4;

// False unless the pattern only asks whether one of a few texts occurs, as `.*(a|b).*` does.
bool add_whole_texts(const RegexTree& tree, bool any_case, std::vector<std::string>& texts) {
  const std::vector<const RegexTree*> all = parts_in_order(tree);
  const auto is_optional = [](const RegexTree* part) {
    return part->kind == RegexTree::Kind::kRepeat && part->min == 0;
  };
  std::span parts(all);
  while (!parts.empty() && is_optional(parts.front())) parts = parts.subspan(1);
  while (!parts.empty() && is_optional(parts.back())) parts = parts.first(parts.size() - 1);
  if (parts.size() == 1 && parts.front()->kind == RegexTree::Kind::kChoice)
    return std::ranges::all_of(parts.front()->parts, [&](const RegexTree& choice) {
      return add_whole_texts(choice, any_case, texts);
    });
  std::string& text = texts.emplace_back();
  for (const RegexTree* part : parts) {
    const std::optional<char> byte = part->only_byte(any_case);
    if (!byte || part->bytes != RegexTree::of_byte(*byte, any_case).bytes) return false;
    text += *byte;
  }
  return !text.empty() && texts.size() <= RegexLandmarks::kTextsMax;
}

bool asks_for_presence(const spl2::Expr& expr) {
  const bool is_call =
      expr.kind == spl2::ExprKind::kCall && (expr.name == "isnull" || expr.name == "isnotnull");
  return (is_call || expr.kind == spl2::ExprKind::kIsNull) &&
         expr.args[0]->kind == spl2::ExprKind::kField;
}

std::optional<std::int64_t> int_literal(const spl2::Expr& expr) {
  const auto* number = std::get_if<std::int64_t>(&expr.literal);
  return expr.kind == spl2::ExprKind::kLiteral && number != nullptr ? std::optional(*number)
                                                                    : std::nullopt;
}

RegexTree sequence_of(std::vector<RegexTree> parts) { return {.parts = std::move(parts)}; }

// Covers each match of a phrase in decoded text, and the escapes that decide how its ends decode.
std::optional<RegexTree> tree_with_escapes(std::vector<std::string> pieces, bool ignore_case) {
  const auto run_of = [](std::string_view bytes) {
    RegexTree any{.kind = RegexTree::Kind::kBytes};
    for (const char c : bytes) any.bytes.set(static_cast<unsigned char>(c));
    return RegexTree::repeated(std::move(any), 0, RegexTree::kNoLimit);
  };
  const std::string of_escapes = "\\ux0123456789abcdefABCDEF";
  const RegexTree backslash = RegexTree::of_byte('\\');
  const RegexTree any_byte{.kind = RegexTree::Kind::kBytes, .bytes = RegexTree::Bytes().set()};
  std::erase(pieces, "");
  RegexTree tree =
      sequence_of({RegexTree::repeated(sequence_of({backslash, run_of(of_escapes)}), 0, 1)});
  for (const std::string& piece : pieces) {
    if (&piece != pieces.data())
      tree.parts.push_back(RegexTree::repeated(any_byte, 0, RegexTree::kNoLimit));
    for (const char c : piece) {
      const bool is_rare = c == '\\' || c < ' ' || c > '~';
      if (is_rare || tree.parts.size() > base::MatchAutomaton::kStatesMax) return std::nullopt;
      RegexTree part = RegexTree::of_byte(c, ignore_case);
      if (spl2::may_be_escaped(c))
        part = {.kind = RegexTree::Kind::kChoice,
                .parts = {part, sequence_of({backslash, run_of(of_escapes + c)})}};
      tree.parts.push_back(std::move(part));
    }
  }
  if (pieces.size() > 1) tree.parts.push_back(run_of(of_escapes));
  return tree;
}

// Covers a term without escapable characters, and all that decides whether it has a boundary: the
// character on each side, any escape or colour before it, and an escape right behind it.
std::optional<RegexTree> tree_with_boundaries(const spl2::SearchPattern& term) {
  if (term.pieces.size() != 1 || term.pieces[0].size() > base::MatchAutomaton::kStatesMax ||
      term.pieces[0].empty() || std::ranges::any_of(term.pieces[0], spl2::may_be_escaped))
    return std::nullopt;
  const auto run_of = [](const RegexTree::Bytes& bytes, std::size_t max = RegexTree::kNoLimit) {
    return RegexTree::repeated({.kind = RegexTree::Kind::kBytes, .bytes = bytes}, 0, max);
  };
  const RegexTree::Bytes any = RegexTree::Bytes().set();
  RegexTree escape = RegexTree::of_byte('\\');
  escape.bytes.set('\x1b');
  const RegexTree escaped = RegexTree::repeated(sequence_of({escape, run_of(any)}), 0, 1);
  RegexTree tree = sequence_of({escaped, run_of(any << 0x80), run_of(any, 1)});
  for (const char c : term.pieces[0]) tree.parts.push_back(RegexTree::of_byte(c, true));
  tree.parts.insert(tree.parts.end(), {escaped, run_of(any, 1), run_of(any << 0x80)});
  return tree;
}

// Matches each text but the empty one, up to the end of that many characters.
RegexTree tree_of_first_characters(std::int64_t count) {
  const RegexTree character{
      .kind = RegexTree::Kind::kBytes, .bytes = RegexTree::Bytes().set(), .wide = true};
  RegexTree tree = character;
  while (--count > 0) tree = sequence_of({character, RegexTree::repeated(std::move(tree), 0, 1)});
  return sequence_of({RegexTree::of(RegexTree::Assertion::kTextBegin), std::move(tree)});
}

// The same up to the first delimiter.
RegexTree tree_of_first_part(char delimiter) {
  const RegexTree any{.kind = RegexTree::Kind::kBytes, .bytes = RegexTree::Bytes().set()};
  RegexTree other = any;
  other.bytes.reset(static_cast<unsigned char>(delimiter));
  return sequence_of({RegexTree::of(RegexTree::Assertion::kTextBegin),
                      RegexTree::repeated(other, 0, RegexTree::kNoLimit), any});
}

// Of `substr(f, 1, 8)` and `mvindex(split(f, " "), 0)`: the field, and a pattern that covers all
// that the call reads of it.
std::optional<std::pair<std::string, RegexTree>> beginning_read_by(const spl2::Expr& call) {
  constexpr std::int64_t kCharactersMax = 24;
  if (call.kind != spl2::ExprKind::kCall || call.args.size() < 2) return std::nullopt;
  const spl2::Expr& text = *call.args[0];
  const std::int64_t first = int_literal(*call.args[1]).value_or(-1);
  if (call.name == "substr" && call.args.size() == 3 && text.kind == spl2::ExprKind::kField) {
    const std::int64_t count = int_literal(*call.args[2]).value_or(-1);
    if (first < 1 || count < 1 || count > kCharactersMax - first) return std::nullopt;
    // One more than it reads: bytes that continue no character may come first.
    return std::pair(text.name, tree_of_first_characters(first + count));
  }
  const bool splits = call.name == "mvindex" && call.args.size() == 2 &&
                      text.kind == spl2::ExprKind::kCall && text.name == "split";
  const std::string* delimiter = splits ? text_beside_field(text) : nullptr;
  if (delimiter == nullptr || delimiter->size() != 1 || first != 0) return std::nullopt;
  return std::pair(text.args[0]->name, tree_of_first_part(delimiter->front()));
}

// Sorts what is read into patterns, lengths, presence and all else. Nesting is bounded by the
// parser.
class FieldUses {
 public:
  void add(const FieldSet& read) { others_.add(read); }

  void add(const spl2::Expr& expr) {
    if (expr.kind == spl2::ExprKind::kField) others_.add(expr.name);
    if (!expr.call_text.empty()) others_.add(expr.call_text);
    if (expr.kind == spl2::ExprKind::kCall && expr.name == "len" && expr.args.size() == 1 &&
        expr.args[0]->kind == spl2::ExprKind::kField)
      return measure(expr.args[0]->name);
    if (expr.kind == spl2::ExprKind::kCall && expr.name == "template" && expr.args.size() == 1 &&
        expr.args[0]->kind == spl2::ExprKind::kField)
      return take_template(expr.args[0]->name);
    if (asks_for_presence(expr)) return look_for(expr.args[0]->name);
    if (auto beginning = beginning_read_by(expr)) {
      if (!expr.args[0]->call_text.empty()) others_.add(expr.args[0]->call_text);
      return match(beginning->first, std::move(beginning->second));
    }
    if (const std::string* pattern = text_beside_field(expr))
      return match(expr.args[0]->name, tree_of_test(expr, *pattern));
    for (const spl2::ExprPtr& arg : expr.args) add(*arg);
  }

  void add(const spl2::SearchExpr& expr) {
    using Kind = spl2::SearchKind;
    if (!expr.args.empty()) {
      for (const spl2::SearchPtr& arg : expr.args) add(*arg);
    } else if (expr.kind == Kind::kText || expr.kind == Kind::kCase) {
      add_words(expr);
    } else if (expr.kind == Kind::kTerm) {
      match(std::string(event::kRaw), tree_with_boundaries(expr.values.front()));
    } else if (expr.kind == Kind::kCondition) {
      add(*expr.condition);
    } else if (expr.kind == Kind::kLike) {
      match(expr.field, LikePattern(expr.values.front().text, true).tree());
    } else if (expr.kind == Kind::kCompare && expr.values.front().has_wildcard() &&
               (expr.op == spl2::Op::kEq || expr.op == spl2::Op::kNe)) {
      const std::vector<std::string>& pieces = expr.values.front().pieces;
      if (std::ranges::all_of(pieces, &std::string::empty)) return look_for(expr.field);
      match(expr.field, tree_of_pieces(pieces, true));
    } else {
      others_.add(fields_of(expr));
    }
  }

  void add(const spl2::RegexCommand& regex) {
    match(regex.field, parse_regex(regex.regex, /*ascii_words=*/false));
  }

  // False for commands that make no groups, and for those that read fields in ways of their own.
  bool add_grouping(spl2::Command command) {
    if (const auto* patterns = std::get_if<spl2::PatternsCommand>(&command.node);
        patterns != nullptr && !patterns->has_samples) {
      for (const std::string& key : patterns->by) others_.add(key);
      take_template(patterns->field.empty() ? std::string(event::kComputedMessage)
                                            : patterns->field);
      return true;
    }
    if (const CommandDescriptor* descriptor = find_descriptor(command);
        descriptor != nullptr && descriptor->takes_stand_ins()) {
      FieldSet read = fields_before(command, FieldSet());
      read.erase(std::string(event::kRaw));
      others_.add(read);
      take_template(std::string(event::kRaw));
      return true;
    }
    if (auto* stats = std::get_if<spl2::StatsCommand>(&command.node)) {
      take_arguments(stats->aggregates);
      for (const spl2::ByKey& key : std::exchange(stats->by, {})) add(*key.expr);
    } else if (auto* timechart = std::get_if<spl2::TimechartCommand>(&command.node)) {
      take_arguments(timechart->aggregates);
      if (timechart->by) add(*std::exchange(timechart->by, {})->expr);
    } else {
      return false;
    }
    others_.add(fields_before(command, FieldSet()));
    return true;
  }

  // False for commands of other kinds, which may join or move texts without naming them.
  bool add_command(const spl2::Command& command) {
    if (const auto* search = std::get_if<spl2::SearchCommand>(&command.node)) {
      add(*search->expr);
    } else if (const auto* where = std::get_if<spl2::WhereCommand>(&command.node)) {
      add(*where->expr);
    } else if (const auto* regex = std::get_if<spl2::RegexCommand>(&command.node)) {
      add(*regex);
    } else if (const auto* rex = std::get_if<spl2::RexCommand>(&command.node)) {
      match(rex->field, parse_regex(rex->regex, /*ascii_words=*/false));
    } else if (const auto* eval = std::get_if<spl2::EvalCommand>(&command.node)) {
      for (const auto& assignment : eval->assignments) add(*assignment.expr);
    } else if (is_filter(command)) {
      others_.add(fields_before(command, FieldSet()));
    } else {
      return false;
    }
    const FieldSet messages = FieldSet::of(event::kMessageFields);
    if (!is_filter(command) && !commutes(messages, command)) is_raw_last_resort_ = false;
    return true;
  }

  std::vector<MatchedField> matched() const {
    std::vector<MatchedField> fields;
    for (const auto& [field, trees] : patterns_) {
      if (fields.size() == kFieldsMax) break;
      if (others_.may_read(field) || measured_.contains(field)) continue;
      if (auto automaton = match_automaton(trees)) fields.push_back({field, std::move(automaton)});
    }
    for (const std::string& field : measured_)
      if (fields.size() < kFieldsMax && !others_.may_read(field) && !patterns_.contains(field))
        fields.push_back({field, nullptr});
    for (const std::string& field : looked_for_)
      if (!others_.may_read(field) && !patterns_.contains(field) && !measured_.contains(field))
        fields.push_back({field, nullptr, true});
    std::erase_if(fields,
                  [&](const MatchedField& each) { return templates_.contains(each.field); });
    for (const std::string& field : templates_) {
      if (others_.may_read(field) || patterns_.contains(field) || measured_.contains(field))
        continue;
      fields.push_back({.field = field, .automaton = nullptr, .only_template = true});
      if (field == event::kRaw && is_raw_last_resort_)
        fields.back().unless.assign(event::kMessageFields.begin(), event::kMessageFields.end());
    }
    return fields;
  }

 private:
  static constexpr std::size_t kFieldsMax = 8;

  void take_arguments(std::vector<spl2::Aggregate>& aggregates) {
    for (spl2::Aggregate& each : aggregates) {
      const spl2::ExprPtr argument = std::exchange(each.argument, nullptr);
      if (argument == nullptr) continue;
      if (each.function == "count" && !each.counts_condition &&
          argument->kind == spl2::ExprKind::kField)
        look_for(argument->name);
      else
        add(*argument);
    }
  }

  void add_words(const spl2::SearchExpr& expr) {
    const bool ignore_case = expr.kind == spl2::SearchKind::kText;
    if (const spl2::SearchPattern& term = expr.values.front(); needs_decoding(term)) {
      const bool folds = ignore_case && needs_folding(term);
      return match(std::string(event::kRaw),
                   folds ? std::nullopt : tree_with_escapes(term.pieces, ignore_case));
    }
    std::vector<spl2::SearchPattern> forms =
        written_forms(expr.values.front(),
                      ignore_case ? base::LetterCase::kIgnoreAscii : base::LetterCase::kExact);
    for (spl2::SearchPattern& form : forms) {
      form.pieces.emplace(form.pieces.begin());
      form.pieces.emplace_back();
      match(std::string(event::kRaw), tree_of_pieces(form.pieces, ignore_case));
    }
  }

  // Other built-in fields are derived from what is stored, or are read by the scan itself.
  static bool is_stored(const std::string& field) {
    return !field.starts_with('_') || field == event::kRaw;
  }

  void match(const std::string& field, std::optional<RegexTree> tree) {
    if (!tree || !is_stored(field)) return others_.add(field);
    patterns_[field].push_back(*std::move(tree));
    add_fallbacks(field);
  }

  void measure(const std::string& field) {
    if (!is_stored(field)) return others_.add(field);
    measured_.insert(field);
    add_fallbacks(field);
  }

  // Windows and blanks are null where the texts are, so they tell this, too.
  void look_for(const std::string& field) {
    if (!is_stored(field)) return others_.add(field);
    looked_for_.insert(field);
    add_fallbacks(field);
  }

  void take_template(const std::string& field) {
    if (field == event::kComputedMessage) {
      for (const std::string& stored : computed_from(field)) templates_.insert(stored);
      return;
    }
    if (!is_stored(field)) return others_.add(field);
    if (field == event::kRaw) is_raw_last_resort_ = false;
    templates_.insert(field);
    add_fallbacks(field);
  }

  void add_fallbacks(const std::string& field) {
    for (const std::string& stored : stored_fields_of(field))
      if (stored != field) others_.add(stored);
  }

  std::map<std::string, std::vector<RegexTree>> patterns_;
  std::set<std::string> measured_;
  std::set<std::string> looked_for_;
  std::set<std::string> templates_;
  bool is_raw_last_resort_ = true;  // Its template is only that of events without a message field.
  FieldSet others_;
};

template <typename Condition>
std::vector<MatchedField> matched_by(const Condition& condition) {
  FieldUses uses;
  uses.add(condition);
  return uses.matched();
}

}  // namespace

std::vector<MatchedField> matched_fields(const PlannedCommands& commands, const FieldSet& needed) {
  FieldUses uses;
  std::size_t first_other = 0;
  while (first_other < commands.size() && uses.add_command(commands[first_other].command))
    ++first_other;
  if (first_other < commands.size() && uses.add_grouping(commands[first_other].command))
    return uses.matched();
  FieldSet read = needed;
  for (std::size_t i = commands.size(); i-- > first_other;)
    read = fields_before(commands[i].command, std::move(read));
  uses.add(read);
  return uses.matched();
}

std::vector<MatchedField> matched_fields(const spl2::Expr& condition) {
  return matched_by(condition);
}

std::vector<MatchedField> matched_fields(const spl2::SearchExpr& condition) {
  return matched_by(condition);
}

std::vector<MatchedField> matched_fields(const spl2::RegexCommand& condition) {
  return matched_by(condition);
}

PatternLiterals pattern_literals(const spl2::Expr& condition) {
  const std::string* pattern = text_beside_field(condition);
  const std::optional<RegexTree> tree =
      pattern == nullptr || condition.negated ? std::nullopt : tree_of_test(condition, *pattern);
  if (!tree) return {};
  const std::string& field = condition.args[0]->name;
  for (const bool any_case : {false, true}) {
    std::vector<std::string> texts;
    if (add_whole_texts(*tree, any_case, texts))
      return {field, std::move(texts),
              any_case ? base::LetterCase::kIgnoreAscii : base::LetterCase::kExact, true};
  }
  PatternLiterals literals{.field = field};
  const std::optional<RegexLandmarks> landmarks = landmarks_of(*tree);
  for (std::size_t i = 0; landmarks && i < landmarks->texts.size(); ++i) {
    literals.texts.push_back(landmarks->texts[i].needle());
    if (literals.texts.back().size() < kLandmarkBytesMin) return {};
  }
  return literals;
}

std::vector<std::string> raw_landmarks(const spl2::Expr& condition) {
  PatternLiterals literals = pattern_literals(condition);
  if (literals.field != event::kRaw) return {};
  for (std::string& text : literals.texts) {
    text = std::string(longest_plain_part(text));
    if (text.size() < kLandmarkBytesMin) return {};
  }
  return std::move(literals.texts);
}

spl2::Expr as_condition(const spl2::RegexCommand& regex) {
  return {.kind = spl2::ExprKind::kRegex,
          .rules = regex.rules,
          .args = {spl2::field_node(regex.field), spl2::literal_node(regex.regex)}};
}

}  // namespace lynxdb::query
