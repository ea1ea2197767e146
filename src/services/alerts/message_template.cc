#include "services/alerts/message_template.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <bit>
#include <cmath>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include "platform/base/ascii.h"
#include "platform/base/utf8.h"
#include "query/logql/syntax/lexer.h"
#include "query/logql/syntax/quantities.h"
#include "query/logql/templates/format.h"
#include "query/logql/templates/tree.h"
#include "services/alerts/prometheus_functions.h"
#include "services/alerts/template_placeholders.h"

namespace lynxdb::alerts {
namespace {

namespace go = logql::templates;

// These only make the parser give out the first slots. The renderer fills them.
constexpr std::string_view kTemplatePrelude =
    "{{$labels := .Labels}}{{$value := .Value}}{{$externalLabels := .ExternalLabels}}";
constexpr std::string_view kRowPrelude = "{{$row := 0}}";
// By slot. The row is not among them, so only `$row` leads to it.
constexpr std::array<std::string_view, 3> kTemplateFields = {"Labels", "Value", "ExternalLabels"};
constexpr std::size_t kTemplateWorkMax = std::size_t{256} << 10U;
constexpr std::size_t kRenderedBytesMax = 2048;

struct TemplateProgram {
  go::Tree tree{};
  bool has_row = false;
  bool is_placeholders = false;  // These never fail: they end when the text is full.
};

Error unsupported_in_template(std::string_view what, std::string_view name) {
  return {ErrorCode::kInvalidArgument,
          fmt::format("the template {} {} is not supported", what, shortened(name, 80)),
          "the alert rule reference lists what templates can use"};
}

// The next string, comment, word or other character of an action.
std::string_view next_template_token(std::string_view text, bool has_unicode_names) {
  const auto is_in_word = [&](char c) {
    return base::is_alphanumeric(c) || c == '_' ||
           (has_unicode_names && static_cast<unsigned char>(c) >= 0x80);
  };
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

struct QuotedTemplate {
  std::string text{};
  std::map<std::size_t, std::string_view> actions{};  // As written, by where they end in `text`.
};

// The parser knows only LogQL's functions, so each call `f x` is parsed as `print "f" x`.
Result<QuotedTemplate> with_quoted_functions(std::string_view text, bool has_row) {
  constexpr std::array<std::string_view, 10> kKeywords = {
      "if", "else", "end", "with", "range", "break", "continue", "true", "false", "nil"};
  QuotedTemplate quoted{.text = fmt::format("{}{}", kTemplatePrelude, has_row ? kRowPrelude : "")};
  while (!text.empty()) {
    const std::string_view before = text.substr(0, text.find("{{"));
    quoted.text += before;
    text.remove_prefix(before.size());
    const std::string_view action = text;
    while (!text.empty() && !text.starts_with("}}")) {
      const std::string_view token = next_template_token(text, has_row);
      text.remove_prefix(token.size());
      if (token == "$externalURL") return unsupported_in_template("variable", token);
      const bool is_call = (base::is_alpha(token[0]) || token[0] == '_') &&
                           std::ranges::count(kKeywords, token) == 0;
      // Only a call that is known to return a time can have methods.
      const std::string_view carrier = token == "toTime" ? "toDate" : "print";
      quoted.text += is_call ? fmt::format("{} \"{}\"", carrier, token) : std::string(token);
    }
    if (!action.empty())
      quoted.actions[quoted.text.size()] = action.substr(0, action.size() - text.size() + 2);
  }
  return quoted;
}

// The error's offset is one in the quoted text, which the user never saw.
Error template_syntax_error(const Error& error, const QuotedTemplate& quoted, bool has_row) {
  const auto found =
      error.span ? quoted.actions.lower_bound(error.span->offset) : quoted.actions.end();
  const std::string_view action =
      found == quoted.actions.end() ? std::string_view() : found->second;
  const std::string place = action.empty() ? "" : " at " + shortened(action, 80);
  return {ErrorCode::kInvalidArgument, fmt::format("invalid template{}: {}", place, error.reason()),
          !has_row && action.find("$row") != std::string_view::npos
              ? "a LogQL rule has no columns; use $labels.NAME or $value"
              : R"(write it like {{ $labels.pod }}, {{ index $labels "user-agent" }}, )"
                R"({{ $value | printf "%.1f" }} or {{ if $labels.pod }}text{{ end }})"};
}

Result<go::Tree> parse_alert_tree(std::string_view text, bool has_row) {
  const QuotedTemplate quoted = TRY(with_quoted_functions(text, has_row));
  Result<go::Tree> tree = go::parse_tree(quoted.text);
  if (!tree) return template_syntax_error(tree.error(), quoted, has_row);
  const auto first = tree->statements.begin();
  tree->statements.erase(first, first + std::ssize(kTemplateFields) + (has_row ? 1 : 0));
  return tree;
}

// Puts the functions back, and notes what the template reads and needs.
class TemplateResolver {
 public:
  TemplateResolver(Template& parsed, bool has_row) : parsed_(parsed), has_row_(has_row) {}

  Result<> resolve(std::span<go::Statement> statements, bool always_runs) {
    for (go::Statement& statement : statements) {
      TRY(resolve(statement.value, always_runs && statement.kind == go::Statement::Kind::kPrint));
      TRY(resolve(statement.body, false));
      TRY(resolve(statement.otherwise, false));
    }
    return {};
  }

 private:
  using Kind = go::Node::Kind;
  using Source = Template::Read::Source;

  static bool is_field(const go::Node& node, std::size_t slot) {
    return (node.kind == Kind::kVariable && node.slot == slot) ||
           (node.kind == Kind::kLabel && node.text == kTemplateFields[slot]);
  }

  bool is_row(const go::Node& node) const {
    return has_row_ && node.kind == Kind::kVariable && node.slot == kRowSlot;
  }

  // `$row.k8s.pod` is one name.
  void join_dotted_name(go::Node& node) const {
    if (node.kind != Kind::kField || node.arguments[0].kind != Kind::kField) return;
    join_dotted_name(node.arguments[0]);
    const go::Node& owner = node.arguments[0].arguments[0];
    if (!is_row(owner) && !is_field(owner, kLabelsSlot)) return;
    go::Node inner = std::move(node.arguments[0]);
    inner.text += "." + node.text;
    node = std::move(inner);
  }

  Result<> resolve_call(go::Node& node) {
    if (node.function->name.starts_with('.') || node.function == &kHumanizeColumn) return {};
    if (node.arguments.empty())
      return Error{ErrorCode::kInvalidArgument, "a template uses a function as a value",
                   "put the call in parentheses"};
    const std::string name = std::move(node.arguments.front().text);
    node.arguments.erase(node.arguments.begin());
    const auto functions = prometheus_functions();
    const auto found = std::ranges::find(functions, name, &go::Function::name);
    if (found == functions.end()) return unsupported_in_template("function", name);
    node.function = has_row_ && name == kHumanizeColumn.name ? &kHumanizeColumn : &*found;
    if (const Result<> counted = go::check_argument_count(*found, node.arguments.size()); !counted)
      return Error{ErrorCode::kInvalidArgument, counted.error().message,
                   "a value that is piped in counts as the last argument"};
    return {};
  }

  // The name in `X.NAME` or `index X "NAME"`, or else nothing.
  static std::string literal_name(const go::Node& node) {
    if (node.kind == Kind::kField) return node.text;
    const bool is_index = node.function->name == "index" && node.arguments.size() == 2;
    return is_index && node.arguments[1].kind == Kind::kString ? node.arguments[1].text : "";
  }

  // Columns are fetched, and redacted after a delete, by name. The name becomes part of a query.
  Result<> note_column(const std::string& name, bool is_printed) {
    if (name.empty() || name.find('`') != std::string::npos)
      return Error{ErrorCode::kInvalidArgument, "$row needs the name of a column",
                   R"(write $row.NAME or index $row "NAME", without a backtick in the name)"};
    parsed_.reads.push_back({.source = Source::kRow, .name = name, .is_copied = is_printed});
    return {};
  }

  // A LogQL rule's label keeps its series' label in place however it reads it.
  void note_label(const go::Node& node, bool is_printed) {
    const std::string& any = node.arguments.size() == 2 ? node.arguments[1].text : node.text;
    parsed_.reads.push_back({.source = Source::kLabel,
                             .name = has_row_ ? literal_name(node) : any,
                             .is_copied = is_printed || !has_row_});
  }

  Result<> resolve(go::Node& node, bool is_printed) {
    if (node.kind == Kind::kCall) TRY(resolve_call(node));
    if (has_row_) join_dotted_name(node);
    if (node.kind == Kind::kLabel && std::ranges::count(kTemplateFields, node.text) == 0)
      return unsupported_in_template("field", "." + node.text);
    if (is_field(node, kValueSlot) || node.kind == Kind::kLabels)
      parsed_.reads.push_back({.source = Source::kValue});
    if (is_row(node)) return note_column("", false);
    if (node.arguments.empty()) return {};
    if (is_row(node.arguments[0])) return note_column(literal_name(node), is_printed);
    if (is_field(node.arguments[0], kLabelsSlot)) note_label(node, is_printed);
    for (go::Node& argument : node.arguments) TRY(resolve(argument, false));
    return {};
  }

  Template& parsed_;
  bool has_row_;
};

// Runs a template for one alert. The tree's "labels" are Prometheus' data: kTemplateFields.
class AlertRenderer {
 public:
  AlertRenderer(const TemplateProgram& program, const Labels& labels, const Labels& row,
                std::string_view value)
      : program_(program),
        value_text_(value),
        value_(logql::read_number(value).value_or(NAN)),
        scratch_(program.is_placeholders ? SIZE_MAX : kTemplateWorkMax),
        variables_{&labels_, value_, &no_labels_, &row_} {
    for (const auto& [name, text] : labels) labels_.members[name] = std::string_view(text);
    for (const auto& [name, text] : row) row_.members[name] = std::string_view(text);
    for (const std::size_t slot : {kLabelsSlot, kValueSlot, kExternalLabelsSlot})
      data_.members[kTemplateFields[slot]] = variables_[slot];
    variables_.resize(std::max(variables_.size(), program.tree.slot_count));
  }

  std::string text() && {
    for (const go::Statement& statement : program_.tree.statements) {
      if (const Result<Flow> done = run(statement, &data_); !done)
        return "<error expanding template: " + done.error().message + ">";
      if (program_.is_placeholders && text_.size() > kRenderedBytesMax) break;
    }
    return std::move(text_);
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

  // A row's value may be missing, or have digits that a double would lose.
  go::Value as_written(const go::Value& value) const {
    const auto* const number = std::get_if<double>(&value);
    const bool is_value =
        program_.has_row && number != nullptr &&
        std::bit_cast<std::uint64_t>(*number) == std::bit_cast<std::uint64_t>(value_);
    return is_value ? go::Value{value_text_} : value;
  }

  Result<> print(const go::Value& value) {
    const std::size_t before = text_.size();
    TRY(go::append_value(as_written(value), scratch_, text_));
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
    if (node.function == &kHumanizeColumn) arguments[0] = as_written(arguments[0]);
    const logql::Labels none;
    return go::call_function(*node.function, {arguments, {none, ""}, scratch_});
  }

  const TemplateProgram& program_;
  std::string_view value_text_;
  double value_;
  go::Scratch scratch_;
  go::Map labels_{{}, true};
  go::Map row_{{}, true};
  go::Map no_labels_{{}, true};
  go::Map data_{};
  std::vector<go::Value> variables_;
  std::string text_;
};

}  // namespace

Result<Template> parse_template(std::string_view text, TemplateData data) {
  Template parsed{.text = std::string(text)};
  if (text.find("{{") == std::string_view::npos) return parsed;
  const bool has_row = data == TemplateData::kRow;
  std::optional<go::Tree> tree = has_row ? translate_placeholders(text) : std::nullopt;
  const bool is_placeholders = tree.has_value();
  if (!tree) tree = TRY(parse_alert_tree(text, has_row));
  TRY(TemplateResolver(parsed, has_row).resolve(tree->statements, true));
  const auto program = std::make_shared<const TemplateProgram>(TemplateProgram{
      .tree = *std::move(tree), .has_row = has_row, .is_placeholders = is_placeholders});
  parsed.program = [program](const Labels& labels, const Labels& row, std::string_view value) {
    return AlertRenderer(*program, labels, row, value).text();
  };
  return parsed;
}

std::string render(const Template& message, const Labels& labels, const Labels& row,
                   std::string_view value) {
  return shortened(message.program ? message.program(labels, row, value) : message.text,
                   kRenderedBytesMax);
}

std::string shortened(std::string_view text, std::size_t bytes_max) {
  constexpr std::string_view kEllipsis = "…";
  if (text.size() <= bytes_max) return std::string(text);
  std::size_t end = bytes_max - kEllipsis.size();
  while (end > 0 && base::is_continuation(text[end])) --end;
  return std::string(text.substr(0, end)) + std::string(kEllipsis);
}

}  // namespace lynxdb::alerts
