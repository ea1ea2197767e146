#include "query/scan/key_pruning.h"

#include <absl/strings/str_split.h>
#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <utility>

#include "data/event/common_fields.h"
#include "data/event/label_fields.h"
#include "data/event/line_fields.h"
#include "platform/base/case_fold.h"
#include "platform/base/shortcuts.h"
#include "query/engine/plan/row_condition.h"
#include "query/engine/transforms/term_literals.h"
#include "query/engine/transforms/text_pattern.h"
#include "query/engine/transforms/written_forms.h"
#include "query/execution/scan_request.h"
#include "query/expression/nodes/field.h"
#include "query/expression/nodes/level.h"
#include "query/logql/stored/required_texts.h"
#include "storage/segment/keys/key_lookup.h"
#include "storage/segment/segment_head.h"

namespace lynxdb::scan {
namespace {

namespace keys = segment::keys;
using keys::KeyQuery;

std::vector<KeyQuery> key_queries(const auto& items, const auto& query_of) {
  std::vector<KeyQuery> queries;
  for (const auto& item : items) queries.push_back(query_of(item));
  return queries;
}

std::vector<std::string> split_at_any(std::string_view text, const char* separators) {
  return absl::StrSplit(std::string(text), absl::ByAnyChar(separators));
}

// A row may have such a field although its row group has no such column.
bool is_unknown_to_keys(std::string_view field) {
  return field == event::kIndex || field == query::kLevelField ||
         field == event::kComputedMessage || field.starts_with("_attached") ||
         field.starts_with('\x01');
}

// For a condition that null fails. Follows query::resolve_field().
KeyQuery keys_of_field(const std::string& name,
                       const std::function<KeyQuery(std::string_view)>& of_column) {
  const bool is_spelled = event::is_spelling_request(name);
  const std::vector<std::string> columns =
      is_spelled ? split_at_any(name.substr(event::kSpelledAs.size()), ",")
                 : query::stored_fields_of(name);
  if (name == event::kTime || std::ranges::any_of(columns, is_unknown_to_keys)) return {};
  return keys::any_of(key_queries(columns, [&](const std::string& column) {
    // The others may hold JSON text, into which the name is a path.
    const bool has_the_value = is_spelled || name == event::kComputedService || column == name ||
                               event::alias_target(name) == column;
    return has_the_value ? of_column(column) : keys::field_is_present(column);
  }));
}

std::optional<std::string> literal_as_text(const spl2::Expr& expr) {
  if (expr.kind != spl2::ExprKind::kLiteral) return std::nullopt;
  if (const auto* text = std::get_if<std::string>(&expr.literal)) return *text;
  if (const auto* number = std::get_if<std::int64_t>(&expr.literal)) return std::to_string(*number);
  if (const auto* number = std::get_if<double>(&expr.literal)) return fmt::format("{}", *number);
  return std::nullopt;
}

// Whatever it does not understand admits every row group. The parser bounds the nesting.
class KeyCompiler {
 public:
  // `has_line_notes`: the segment has event::kLineFields.
  explicit KeyCompiler(bool has_line_notes) : has_line_notes_(has_line_notes) {}

  KeyQuery of_condition(const query::RowCondition& condition) {
    using enum query::RowCondition::Join;
    const auto of_part = [this](const auto& part) { return of_condition(part); };
    if (condition.join == kAll) return keys::all_of(key_queries(condition.parts, of_part));
    if (condition.join == kAny) return keys::any_of(key_queries(condition.parts, of_part));
    if (condition.line_doubts) return of_label(condition);
    if (condition.search != nullptr) return of_search(*condition.search);
    if (condition.expression == nullptr) return {};
    KeyQuery query = of_expression(*condition.expression);
    if (!query.admits_all() || condition.literals.empty()) return query;
    return of_text(condition.subject, [&] { return of_sets(condition.literals); });
  }

 private:
  KeyQuery of_label(const query::RowCondition& condition) {
    if (!has_line_notes_ && !condition.line_doubts->empty()) return {};
    std::vector<KeyQuery> any = key_queries(*condition.line_doubts, keys::line_has_doubt);
    for (const std::string& request : condition.fields) {
      if (!event::is_spelling_request(request)) continue;
      if (!condition.texts) any.push_back(keys_of_field(request, keys::field_is_present));
      for (const std::string& text : condition.texts.value_or(std::vector<std::string>()))
        any.push_back(of_value(request, text));
    }
    return keys::any_of(std::move(any));
  }

  KeyQuery of_search(const spl2::SearchExpr& expr) {
    using enum spl2::SearchKind;
    if (expr.kind == kAll) return {};
    if (expr.kind == kCondition) return of_expression(*expr.condition);
    if (expr.kind == kText || expr.kind == kTerm || expr.kind == kCase) return of_word(expr);
    if (expr.negated || (expr.kind == kCompare && expr.op != spl2::Op::kEq) ||
        expr.values.size() > terms_left_)
      return keys_of_field(expr.field, keys::field_is_present);
    if (expr.kind == kLike)
      return of_text(expr.field, [&] { return of_like(expr.values.front().text, true); });
    return keys::any_of(key_queries(expr.values, [&](const spl2::SearchPattern& value) {
      if (query::needs_folding(value)) return of_folded_value(expr.field, value);
      if (value.has_wildcard()) return of_text(expr.field, [&] { return of_pieces(value.pieces); });
      // Strings are compared with the piece, and numbers with the text.
      const std::string piece = value.pieces.empty() ? "" : value.pieces.front();
      if (piece == value.text) return of_value(expr.field, piece);
      return keys::any_of({of_value(expr.field, piece), of_value(expr.field, value.text)});
    }));
  }

  KeyQuery of_folded_value(const std::string& field, const spl2::SearchPattern& value) {
    const auto texts = value.has_wildcard() ? std::nullopt : query::case_spellings(value.pieces[0]);
    if (texts)
      return keys::any_of(
          key_queries(*texts, [&](const auto& text) { return of_value(field, text); }));
    return of_text(field, [&] { return of_choices(query::case_choices(value.pieces)); });
  }

  KeyQuery of_word(const spl2::SearchExpr& expr) {
    if (query::needs_decoding(expr.values.front())) {
      const query::TermLiterals literals = query::term_literals(expr.values.front(), expr.kind);
      return keys::all_of({literals.sets.empty() ? KeyQuery() : of_sets(literals.sets),
                           of_choices(literals.choices)});
    }
    return keys::any_of(
        key_queries(query::written_forms(expr.values.front(), base::LetterCase::kIgnoreAscii),
                    [&](const auto& form) { return of_pieces(form.pieces); }));
  }

  KeyQuery of_expression(const spl2::Expr& expr) {
    using enum spl2::ExprKind;
    if (expr.negated || expr.args.size() < 2 || expr.args.size() > terms_left_) return {};
    std::vector<spl2::ExprPtr> args = expr.args;
    const bool is_equality = expr.kind == kCompare && expr.op == spl2::Op::kEq;
    if (is_equality && args[0]->kind != kField) std::swap(args[0], args[1]);
    if (args[0]->kind != kField) return {};
    if (is_equality || expr.kind == kIn) {
      return keys::any_of(key_queries(std::span(args).subspan(1), [&](const spl2::ExprPtr& arg) {
        const std::optional<std::string> value = literal_as_text(*arg);
        return value ? of_value(args[0]->name, *value) : KeyQuery();
      }));
    }
    const auto* pattern = std::get_if<std::string>(&args[1]->literal);
    if (args.size() != 2 || args[1]->kind != kLiteral || pattern == nullptr) return {};
    return of_match(expr, args[0]->name, *pattern);
  }

  KeyQuery of_match(const spl2::Expr& expr, const std::string& field, const std::string& pattern) {
    using enum spl2::ExprKind;
    const auto calls = [&](std::string_view name) {
      return expr.kind == kCall && expr.name == name;
    };
    if (expr.kind == kRegex || calls("match"))
      return of_text(field, [&] { return of_regex(pattern); });
    const bool ignores_case = expr.kind == kILike || calls("ilike");
    if (ignores_case || expr.kind == kLike || calls("like"))
      return of_text(field, [&] { return of_like(pattern, ignores_case); });
    if (calls("contains") || calls("startswith") || calls("endswith"))
      return of_text(field, [&] { return of_literal(pattern); });
    return {};
  }

  KeyQuery of_regex(const std::string& regex) {
    logql::RequiredTexts texts = logql::required_texts(regex);
    if (texts.whole) texts.parts.push_back(*std::move(texts.whole));
    return of_choices(texts.parts);
  }

  KeyQuery of_like(std::string_view pattern, bool ignores_case) {
    const std::vector<std::string> pieces = split_at_any(pattern, "%_\\");
    return ignores_case && base::needs_folding(pattern) ? of_choices(query::case_choices(pieces))
                                                        : of_pieces(pieces);
  }

  KeyQuery of_sets(const std::vector<query::Literals>& sets) {
    return keys::any_of(key_queries(sets, [&](const auto& all) { return of_pieces(all); }));
  }

  KeyQuery of_choices(const std::vector<query::Literals>& choices) {
    return keys::all_of(key_queries(choices, [&](const query::Literals& choice) {
      return keys::any_of(key_queries(choice, [&](const auto& text) { return of_literal(text); }));
    }));
  }

  KeyQuery of_pieces(const std::vector<std::string>& pieces) {
    return keys::all_of(key_queries(pieces, [&](const auto& piece) { return of_literal(piece); }));
  }

  KeyQuery of_literal(std::string_view text) {
    return !text.empty() && take_term() ? keys::text_contains(text) : KeyQuery();
  }

  KeyQuery of_text(const std::string& field, const std::function<KeyQuery()>& text) {
    if (!take_term()) return {};
    return keys_of_field(field,
                         [&](auto column) { return keys::field_text_meets(column, text()); });
  }

  KeyQuery of_value(const std::string& field, std::string_view value) {
    return keys_of_field(field, [&](std::string_view column) {
      return take_term() ? keys::field_equals(column, value) : KeyQuery();
    });
  }

  bool take_term() { return terms_left_ > 0 && terms_left_-- > 0; }

  const bool has_line_notes_;
  // Bounds time and memory. A lookup could not read the pages of more terms anyway.
  std::size_t terms_left_ = 1024;
};

KeyQuery keys_of_filters(std::span<const query::ScanFilter> filters, bool has_line_notes = true) {
  if (!base::is_enabled(base::Shortcut::kKeyIndex)) return {};
  KeyCompiler compiler(has_line_notes);
  return keys::all_of(key_queries(filters, [&](const query::ScanFilter& filter) {
    return filter.condition == nullptr ? KeyQuery() : compiler.of_condition(*filter.condition);
  }));
}

// Markers alone only tell which row groups have a field.
bool asks_for_content(const KeyQuery& query) {
  return std::ranges::any_of(query.parts, asks_for_content) ||
         (!query.keys.empty() && keys::kind_of(query.keys.front()) != keys::KeyKind::kMarker);
}

}  // namespace

struct KeyPruner::Plan {
  const KeyQuery& query_for(const segment::Footer& footer) const {
    return footer.column_named(event::kLineFields) ? query : without_line_notes;
  }

  KeyQuery query;
  KeyQuery without_line_notes;
};

KeyPruner::KeyPruner(std::span<const query::ScanFilter> filters) {
  KeyQuery query = keys_of_filters(filters);
  if (!query.admits_all())
    plan_ = std::make_shared<Plan>(Plan{std::move(query), keys_of_filters(filters, false)});
}

std::vector<segment::ByteRange> KeyPruner::ranges(const segment::SegmentHead& head) const {
  if (!can_prune() || !head.footer().key_index.exists()) return {};
  const Result<keys::KeyTable> table = keys::KeyTable::of(head.footer());
  if (!table) return {};  // candidates() reports it.
  return keys::lookup_ranges(*table, plan_->query_for(head.footer()));
}

Result<std::vector<bool>> KeyPruner::candidates(const segment::SegmentHead& head,
                                                segment::ByteSource& source) const {
  const segment::Footer& footer = head.footer();
  if (!can_prune() || !footer.key_index.exists())
    return std::vector(footer.row_groups.size(), true);
  return keys::look_up(TRY(keys::KeyTable::of(footer)), plan_->query_for(footer), source);
}

bool key_index_serves(const query::ScanFilter& filter) {
  return asks_for_content(keys_of_filters({&filter, 1}));
}

}  // namespace lynxdb::scan
