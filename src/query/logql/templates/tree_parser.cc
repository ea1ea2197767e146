#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "platform/base/ascii.h"
#include "platform/base/text.h"
#include "query/logql/syntax/lexer.h"
#include "query/logql/syntax/quantities.h"
#include "query/logql/templates/integer_literal.h"
#include "query/logql/templates/tree.h"

namespace lynxdb::logql::templates {
namespace {

bool is_blank(char c) { return base::kBlanksAndNewlines.find(c) != std::string_view::npos; }

bool is_name_character(char c) {
  return base::is_alphanumeric(c) || c == '_' || static_cast<unsigned char>(c) >= 0x80;
}

Error template_error(std::string message, std::string suggestion) {
  return {ErrorCode::kParse, std::move(message), std::move(suggestion)};
}

Error too_deep() {
  return template_error(fmt::format("nested more than {} deep", kTemplateDepthMax),
                        "split it into several stages");
}

Result<Node> with_argument(Node node, Node argument) {
  node.depth = std::max(node.depth, argument.depth + 1);
  if (node.depth > kTemplateDepthMax) return too_deep();
  node.arguments.push_back(std::move(argument));
  return node;
}

Result<Node> call_of(std::string_view name) {
  const Function* function = find_function(name);
  if (function == nullptr) return unsupported_function(name);
  return Node{.kind = Node::Kind::kCall, .function = function, .is_time = function->returns_time};
}

// `index . "name"` reads one label, not all.
Node simplified(Node node) {
  const bool reads_label = node.kind == Node::Kind::kCall && node.function->name == "index" &&
                           node.arguments.size() == 2 &&
                           node.arguments[0].kind == Node::Kind::kLabels &&
                           node.arguments[1].kind == Node::Kind::kString;
  return reads_label ? Node{Node::Kind::kLabel, node.arguments[1].text} : std::move(node);
}

class TreeParser {
 public:
  explicit TreeParser(std::string_view text) : rest_(text) {}

  Result<Tree> tree() {
    auto statements = TRY(block());
    if (!rest_.empty() || is_in_action_)
      return template_error("`else` or `end` without a block",
                            "start one with `if`, `with` or `range`");
    return Tree{std::move(statements), slot_count_};
  }

  std::size_t bytes_left() const { return rest_.size(); }

 private:
  struct Variable {
    std::string_view name;
    std::size_t slot = 0;
    bool is_time = false;
  };
  // A command that does not take arguments may still be a call, as `(now)` is.
  struct Operand {
    Node node;
    bool takes_arguments = false;
  };

  // --- Characters

  char peek(std::size_t ahead = 0) const { return ahead < rest_.size() ? rest_[ahead] : '\0'; }

  std::string_view take_bytes(std::size_t count) {
    const std::string_view taken = rest_.substr(0, count);
    rest_.remove_prefix(taken.size());
    return taken;
  }

  bool take(std::string_view text) { return base::take_prefix(rest_, text); }

  bool at_close() const {
    return rest_.starts_with("}}") || (is_blank(peek()) && rest_.substr(1).starts_with("-}}"));
  }

  void skip_blanks() {
    while (is_blank(peek()) && !at_close()) take_bytes(1);
  }

  // The name that starts after `prefix` bytes, with them.
  std::string_view peek_name(std::size_t prefix = 0) const {
    while (is_name_character(peek(prefix))) ++prefix;
    return rest_.substr(0, prefix);
  }

  bool take_keyword(std::string_view word) {
    skip_blanks();
    return peek_name() == word && take(word);
  }

  Error unexpected() const {
    if (rest_.empty()) return template_error("the action has no end", "close it with }}");
    if (at_close())
      return template_error("a value is missing",
                            "write one such as .name, or close the parenthesis");
    const std::string shown =
        peek() > ' ' && peek() <= '~' ? fmt::format("`{}`", peek()) : "character";
    return template_error(
        "unexpected " + shown,
        "an action looks like {{ .name | trunc 5 }}; label names have `_` for `-` and `.`");
  }

  Result<> close_action() {
    skip_blanks();
    if (!at_close()) return unexpected();
    if (!take("}}")) rest_ = base::trim_start(rest_.substr(4), base::kBlanksAndNewlines);
    is_in_action_ = false;
    return {};
  }

  // Up to the next action, which it opens, or to the end.
  std::string_view text_before_action() {
    const std::string_view text = take_bytes(rest_.find("{{"));
    is_in_action_ = take("{{");
    if (peek() != '-' || !is_blank(peek(1))) return text;
    take_bytes(2);
    return base::trim_end(text, base::kBlanksAndNewlines);
  }

  // --- Expressions

  Result<Node> literal_string() {
    const std::size_t length = syntax::string_literal_length(rest_);
    if (length == 0) return template_error("the string has no end", "close its quote");
    const bool is_character = peek() == '\'';
    std::string text = TRY(syntax::unquote(take_bytes(length)));
    if (!is_character) return Node{Node::Kind::kString, std::move(text)};
    if (count_runes(text) != 1)
      return template_error("single quotes hold one character", "write a string in double quotes");
    return Node{.constant = Integer{text.size() == 1 ? static_cast<unsigned char>(text[0])
                                                     : first_rune(text).code}};
  }

  Result<Node> literal_number() {
    std::size_t length = 1;
    const auto is_exponent_sign = [&] {
      return (peek(length) == '+' || peek(length) == '-') &&
             std::string_view("eEpP").find(peek(length - 1)) != std::string_view::npos;
    };
    while (base::is_alphanumeric(peek(length)) || peek(length) == '.' || peek(length) == '_' ||
           is_exponent_sign())
      ++length;
    const std::string_view text = take_bytes(length);
    if (const auto integer = read_integer_literal(text)) return Node{.constant = Integer{*integer}};
    const auto number =
        text.find_first_of(".eEpP") == std::string_view::npos ? std::nullopt : read_number(text);
    if (number) return Node{.constant = *number};
    return template_error(fmt::format("`{}` is not a number", text),
                          "arithmetic uses functions, as in {{ add .a 1 }}");
  }

  Result<Variable*> find_variable(std::string_view name) {
    for (std::size_t at = variables_.size(); at-- > 0;)
      if (variables_[at].name == name) return &variables_[at];
    return template_error(
        fmt::format("the variable {} is not defined", name),
        "define it with `:=`, or have Grafana replace it before it sends the query");
  }

  Result<Operand> word() {
    const std::string_view name = take_bytes(peek_name().size());
    if (name == "true" || name == "false") return Operand{{.constant = Value{name == "true"}}};
    if (name == "nil") return Operand{};
    if (name == "define" || name == "template" || name == "block")
      return template_error(fmt::format("the action `{}` is not supported", name),
                            "write its text in place");
    return Operand{TRY(call_of(name)), true};
  }

  Result<Node> parenthesized() {
    if (++depth_ > kTemplateDepthMax) return too_deep();
    Node node = TRY(pipeline());
    --depth_;
    if (!take(")")) return unexpected();
    return node;
  }

  Result<Operand> term() {
    const char first = peek();
    if (first == '"' || first == '`' || first == '\'') return Operand{TRY(literal_string())};
    if (base::is_digit(peek(first == '.' ? 1 : 0)) || first == '-' || first == '+')
      return Operand{TRY(literal_number())};
    if (is_name_character(first)) return word();
    if (take("(")) return Operand{TRY(parenthesized())};
    if (first == '.' && peek(1) != '.') {
      if (!is_name_character(peek(1))) take(".");
      return Operand{{is_dot_labels_ ? Node::Kind::kLabels : Node::Kind::kDot}};
    }
    if (first != '$') return unexpected();
    const std::string_view name = take_bytes(peek_name(1).size());
    if (name == "$") return Operand{{Node::Kind::kLabels}};
    const Variable& variable = *TRY(find_variable(name));
    return Operand{
        {.kind = Node::Kind::kVariable, .slot = variable.slot, .is_time = variable.is_time}};
  }

  // A term with its fields or methods.
  Result<Operand> operand() {
    Operand result = TRY(term());
    while (peek() == '.' && is_name_character(peek(1))) {
      const std::string_view dotted = take_bytes(peek_name(1).size());
      const std::string name(dotted.substr(1));
      result.takes_arguments = result.node.is_time;
      if (result.node.kind == Node::Kind::kLabels) {
        result.node = {Node::Kind::kLabel, name};
        continue;
      }
      Node outer{Node::Kind::kField, name};
      if (result.node.is_time) outer = TRY(call_of(dotted));
      result.node = TRY(with_argument(std::move(outer), std::move(result.node)));
    }
    if (!is_blank(peek()) && !at_command_end()) return unexpected();
    return result;
  }

  bool at_command_end() const { return at_close() || peek() == '|' || peek() == ')'; }

  Result<Node> command(std::optional<Node> piped) {
    skip_blanks();
    if (peek_name() == "nil")
      return template_error("nil is only an argument", "write \"\" instead");
    auto [node, takes_arguments] = TRY(operand());
    skip_blanks();
    if (!takes_arguments && (piped || !at_command_end())) {
      if (rest_.empty()) return unexpected();
      return template_error("only a function takes arguments",
                            "write each value in its own {{ }}, or use printf");
    }
    for (; !at_command_end(); skip_blanks()) {
      Node argument = TRY(operand()).node;
      node = TRY(with_argument(std::move(node), std::move(argument)));
    }
    if (piped) node = TRY(with_argument(std::move(node), std::move(*piped)));
    return simplified(std::move(node));
  }

  Result<Node> pipeline() {
    Node node = TRY(command(std::nullopt));
    while (take("|")) {
      skip_blanks();
      if (at_close() || peek() == ')') break;
      node = TRY(command(std::move(node)));
    }
    return node;
  }

  // --- Statements

  // The variables before `:=` or `=`, which is left to be read. None if the action sets none.
  std::vector<std::string_view> assigned_names(std::size_t count_max) {
    const std::string_view start = rest_;
    std::vector<std::string_view> names;
    do {
      skip_blanks();
      if (peek() != '$' || peek_name(1) == "$") break;
      names.push_back(take_bytes(peek_name(1).size()));
      skip_blanks();
      if (rest_.starts_with(":=") || peek() == '=') return names;
    } while (names.size() < count_max && take(","));
    rest_ = start;
    return {};
  }

  Result<Statement> assignments_and_value(Statement::Kind kind) {
    const auto names = assigned_names(kind == Statement::Kind::kRange ? 2 : 1);
    const bool declares = !names.empty() && !take("=") && take(":=");
    Statement statement{kind, TRY(pipeline())};
    for (const std::string_view name : names) {
      if (declares) variables_.push_back({name, slot_count_++, statement.value.is_time});
      Variable& variable = *TRY(find_variable(name));
      if (!declares) variable.is_time = variable.is_time || statement.value.is_time;
      statement.slots.push_back(variable.slot);
    }
    TRY(close_action());
    return statement;
  }

  // From `else` or `end` to after the `end`.
  Result<std::vector<Statement>> else_branch(Statement::Kind kind) {
    std::vector<Statement> statements;
    if (is_in_action_ && take_keyword("else")) {
      if (kind != Statement::Kind::kRange &&
          take_keyword(kind == Statement::Kind::kIf ? "if" : "with")) {
        statements.push_back(TRY(control(kind)));
        return statements;
      }
      TRY(close_action());
      statements = TRY(block());
    }
    if (!is_in_action_ || !take_keyword("end"))
      return template_error("the block has no end", "close it with {{end}}");
    TRY(close_action());
    return statements;
  }

  // After `if`, `with` or `range`.
  Result<Statement> control(Statement::Kind kind) {
    if (++depth_ > kTemplateDepthMax) return too_deep();
    const std::size_t variable_count = variables_.size();
    Statement statement = TRY(assignments_and_value(kind));
    const bool was_dot_labels =
        std::exchange(is_dot_labels_, is_dot_labels_ && kind == Statement::Kind::kIf);
    const bool was_in_range =
        std::exchange(is_in_range_, is_in_range_ || kind == Statement::Kind::kRange);
    statement.body = TRY(block());
    is_dot_labels_ = was_dot_labels;
    is_in_range_ = was_in_range;
    statement.otherwise = TRY(else_branch(kind));
    variables_.resize(variable_count);
    --depth_;
    return statement;
  }

  Result<Statement> action() {
    using enum Statement::Kind;
    if (take_keyword("if")) return control(kIf);
    if (take_keyword("with")) return control(kWith);
    if (take_keyword("range")) return control(kRange);
    const bool breaks = take_keyword("break");
    if (breaks || take_keyword("continue")) {
      if (!is_in_range_)
        return template_error("`break` or `continue` outside `range`", "use `if` instead");
      TRY(close_action());
      return Statement{breaks ? kBreak : kContinue};
    }
    Statement statement = TRY(assignments_and_value(kPrint));
    if (!statement.slots.empty()) statement.kind = kAssign;
    return statement;
  }

  Result<> comment() {
    const std::size_t end = rest_.find("*/");
    if (end == std::string_view::npos)
      return template_error("the comment has no end", "close it with */}}");
    take_bytes(end + 2);
    return close_action();
  }

  // Stops at the end of the text, or inside an action before `else` or `end`.
  Result<std::vector<Statement>> block() {
    std::vector<Statement> statements;
    while (true) {
      if (const std::string_view text = text_before_action(); !text.empty())
        statements.push_back({.value = {Node::Kind::kString, std::string(text)}});
      if (!is_in_action_) return statements;
      if (take("/*")) {
        TRY(comment());
        continue;
      }
      skip_blanks();
      if (peek_name() == "else" || peek_name() == "end") return statements;
      statements.push_back(TRY(action()));
    }
  }

  std::string_view rest_;
  std::vector<Variable> variables_;
  std::size_t slot_count_ = 0;
  std::size_t depth_ = 0;
  bool is_in_action_ = false;
  bool is_in_range_ = false;
  bool is_dot_labels_ = true;
};

}  // namespace

Result<Tree> parse_tree(std::string_view text) {
  if (text.size() > kTemplateBytesMax)
    return template_error("the template is longer than 64 KiB", "split it into several stages");
  TreeParser parser(text);
  auto tree = parser.tree();
  if (tree) return tree;
  const auto offset = static_cast<std::uint32_t>(text.size() - parser.bytes_left());
  tree.error().span = base::TextSpan{.offset = offset};
  return std::move(tree).error().in(fmt::format("at byte {} of the template", offset));
}

}  // namespace lynxdb::logql::templates
