#include "services/alerts/prometheus_template.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <memory>
#include <utility>
#include <vector>

#include "platform/base/ascii.h"
#include "query/logql/syntax/lexer.h"
#include "query/logql/syntax/quantities.h"
#include "query/logql/templates/format.h"
#include "query/logql/templates/tree.h"
#include "services/alerts/prometheus_functions.h"

namespace lynxdb::alerts {
namespace {

namespace go = logql::templates;

// Its statements come first in the tree, and its variables get the first slots.
constexpr std::string_view kTemplatePrelude =
    "{{$labels := .Labels}}{{$value := .Value}}{{$externalLabels := .ExternalLabels}}";
constexpr std::array<std::string_view, 3> kTemplateFields = {"Labels", "Value", "ExternalLabels"};
constexpr std::size_t kTemplateWorkMax = std::size_t{256} << 10U;

Error unsupported_in_template(std::string_view what, std::string_view name) {
  return {ErrorCode::kInvalidArgument,
          fmt::format("the template {} {} is not supported", what, shortened(name, 80)),
          "the alert rule reference lists what LogQL rules can use"};
}

// The next string, comment, word or other character of an action.
std::string_view next_template_token(std::string_view text) {
  const auto is_in_word = [](char c) { return base::is_alphanumeric(c) || c == '_'; };
  std::size_t length = 1;
  if (text.starts_with("/*")) return text.substr(0, std::min(text.find("*/"), text.size()) + 2);
  if (text[0] == '"' || text[0] == '`' || text[0] == '\'') {
    length = logql::syntax::string_literal_length(text);
    if (length == 0) return text;
  } else if (is_in_word(text[0]) || text[0] == '.' || text[0] == '$') {
    while (length < text.size() && is_in_word(text[length])) ++length;
  }
  return text.substr(0, length);
}

// The parser knows only LogQL's functions, so each call `f x` is parsed as `print "f" x`.
Result<std::string> with_quoted_functions(std::string_view text) {
  constexpr std::array<std::string_view, 10> kKeywords = {
      "if", "else", "end", "with", "range", "break", "continue", "true", "false", "nil"};
  std::string quoted(kTemplatePrelude);
  while (!text.empty()) {
    const std::string_view before = text.substr(0, text.find("{{"));
    quoted += before;
    text.remove_prefix(before.size());
    while (!text.empty() && !text.starts_with("}}")) {
      const std::string_view token = next_template_token(text);
      text.remove_prefix(token.size());
      if (token == "$externalURL") return unsupported_in_template("variable", token);
      const bool is_call = (base::is_alpha(token[0]) || token[0] == '_') &&
                           std::ranges::count(kKeywords, token) == 0;
      // Only a call that is known to return a time can have methods.
      const std::string_view carrier = token == "toTime" ? "toDate" : "print";
      quoted += is_call ? fmt::format("{} \"{}\"", carrier, token) : std::string(token);
    }
  }
  return quoted;
}

// Puts the functions back, and notes what the template reads.
class TemplateResolver {
 public:
  explicit TemplateResolver(std::vector<Template::Part>& reads) : reads_(reads) {}

  Result<> resolve(std::span<go::Statement> statements) {
    for (go::Statement& statement : statements) {
      TRY(resolve(statement.value));
      TRY(resolve(statement.body));
      TRY(resolve(statement.otherwise));
    }
    return {};
  }

 private:
  static bool is_field(const go::Node& node, std::size_t field) {
    return (node.kind == go::Node::Kind::kVariable && node.slot == field) ||
           (node.kind == go::Node::Kind::kLabel && node.text == kTemplateFields[field]);
  }

  static Result<> resolve_call(go::Node& node) {
    if (node.arguments.empty())
      return Error{ErrorCode::kInvalidArgument, "a template uses a function as a value",
                   "put the call in parentheses"};
    const std::string name = std::move(node.arguments.front().text);
    node.arguments.erase(node.arguments.begin());
    const auto functions = prometheus_functions();
    const auto found = std::ranges::find(functions, name, &go::Function::name);
    if (found == functions.end()) return unsupported_in_template("function", name);
    node.function = &*found;
    return go::check_argument_count(*found, node.arguments.size());
  }

  Result<> resolve(go::Node& node) {
    using Source = Template::Part::Source;
    if (node.kind == go::Node::Kind::kCall && !node.function->name.starts_with('.'))
      TRY(resolve_call(node));
    if (node.kind == go::Node::Kind::kLabel && std::ranges::count(kTemplateFields, node.text) == 0)
      return unsupported_in_template("field", "." + node.text);
    if (is_field(node, 1)) reads_.push_back({.source = Source::kValue});
    if (!node.arguments.empty() && is_field(node.arguments.front(), 0))
      reads_.push_back({.source = Source::kLabel,
                        .text = node.arguments.size() == 2 ? node.arguments[1].text : node.text});
    for (go::Node& argument : node.arguments) TRY(resolve(argument));
    return {};
  }

  std::vector<Template::Part>& reads_;
};

// Runs a template for one alert. The tree's "labels" are Prometheus' data: kTemplateFields.
class AlertRenderer {
 public:
  AlertRenderer(const go::Tree& tree, const Labels& labels, std::string_view value)
      : variables_(tree.slot_count) {
    for (const auto& [name, text] : labels) labels_.members[name] = std::string_view(text);
    data_.members = {{kTemplateFields[0], &labels_},
                     {kTemplateFields[1], logql::read_number(value).value_or(NAN)},
                     {kTemplateFields[2], &no_labels_}};
  }

  std::string text_of(const go::Tree& tree) {
    const Result<Flow> done = run(tree.statements, &data_);
    return done ? std::move(text_) : "<error expanding template: " + done.error().message + ">";
  }

 private:
  enum class Flow : std::uint8_t { kNext, kBreak, kContinue };

  Result<Flow> run(const std::vector<go::Statement>& statements, const go::Value& dot) {
    for (const go::Statement& statement : statements)
      if (const Flow flow = TRY(run(statement, dot)); flow != Flow::kNext) return flow;
    return Flow::kNext;
  }

  Result<Flow> run(const go::Statement& statement, const go::Value& dot) {
    using enum go::Statement::Kind;
    if (statement.kind == kBreak) return Flow::kBreak;
    if (statement.kind == kContinue) return Flow::kContinue;
    const go::Value value = TRY(evaluate(statement.value, dot));
    for (const std::size_t slot : statement.slots) variables_[slot] = value;
    if (statement.kind == kPrint) TRY(print(value));
    if (statement.kind == kPrint || statement.kind == kAssign) return Flow::kNext;
    if (!go::is_true(value)) return run(statement.otherwise, dot);
    if (statement.kind == kRange) return loop(statement, value);
    return run(statement.body, statement.kind == kWith ? value : dot);
  }

  Result<> print(const go::Value& value) {
    const std::size_t before = text_.size();
    TRY(go::append_value(value, scratch_, text_));
    return scratch_.spend(text_.size() - before);
  }

  Result<Flow> loop(const go::Statement& range, const go::Value& value) {
    const auto* const map = std::get_if<const go::Map*>(&value);
    if (map == nullptr) return go::render_error("only labels can be ranged over");
    for (const auto& [name, member] : (*map)->members) {
      TRY(scratch_.spend(go::kStepWork));
      if (!range.slots.empty()) {
        variables_[range.slots.front()] = name;
        variables_[range.slots.back()] = member;
      }
      if (TRY(run(range.body, member)) == Flow::kBreak) break;
    }
    return Flow::kNext;
  }

  Result<go::Value> evaluate(const go::Node& node, const go::Value& dot) {
    using enum go::Node::Kind;
    TRY(scratch_.spend(go::kStepWork));
    if (node.kind == kString) return go::Value{std::string_view(node.text)};
    if (node.kind == kLabels) return go::Value{&data_};
    if (node.kind == kLabel) return data_.at(node.text);
    if (node.kind == kDot) return dot;
    if (node.kind == kVariable) return variables_[node.slot];
    if (node.kind == kCall) return call(node, dot);
    if (node.kind != kField) return node.constant;
    const go::Value object = TRY(evaluate(node.arguments[0], dot));
    if (const auto* const map = std::get_if<const go::Map*>(&object)) return (*map)->at(node.text);
    return go::render_error(fmt::format("{} has no field {}", go::type_name(object), node.text));
  }

  Result<go::Value> call(const go::Node& node, const go::Value& dot) {
    const bool is_logical = node.function->body == nullptr;
    std::vector<go::Value> arguments;
    for (const go::Node& argument : node.arguments) {
      arguments.push_back(TRY(evaluate(argument, dot)));
      if (is_logical && go::is_true(arguments.back()) == (node.function->name == "or")) break;
    }
    if (is_logical) return arguments.back();
    const logql::Labels none;
    return go::call_function(*node.function, {arguments, {none, ""}, scratch_});
  }

  go::Scratch scratch_{kTemplateWorkMax};
  go::Map labels_{{}, true};
  go::Map no_labels_{{}, true};
  go::Map data_{};
  std::vector<go::Value> variables_;
  std::string text_;
};

Result<go::Tree> parse_alert_tree(std::string_view text, std::vector<Template::Part>& reads) {
  Result<go::Tree> tree = go::parse_tree(TRY(with_quoted_functions(text)));
  if (!tree) {
    // The offset that leads the message is one in the rewritten text.
    std::string& message = tree.error().message;
    if (message.starts_with("at byte ")) message.erase(0, message.find(": ") + 2);
    return Error{ErrorCode::kInvalidArgument, "invalid template: " + message,
                 R"(write it like {{ $labels.pod }} or {{ $value | printf "%.1f" }})"};
  }
  TRY(TemplateResolver(reads).resolve(std::span(tree->statements).subspan(kTemplateFields.size())));
  return tree;
}

}  // namespace

Result<Template> parse_prometheus_template(std::string_view text) {
  if (text.find("{{") == std::string_view::npos) return parse_template(text);
  Template parsed{.text = std::string(text)};
  const auto tree = std::make_shared<const go::Tree>(TRY(parse_alert_tree(text, parsed.parts)));
  parsed.program = [tree](const Labels& labels, std::string_view value) {
    return AlertRenderer(*tree, labels, value).text_of(*tree);
  };
  return parsed;
}

}  // namespace lynxdb::alerts
