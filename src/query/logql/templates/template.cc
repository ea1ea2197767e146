#include "query/logql/templates/template.h"

#include <fmt/format.h>

#include <algorithm>
#include <cstddef>
#include <span>
#include <utility>
#include <variant>
#include <vector>

#include "query/logql/templates/format.h"
#include "query/logql/templates/functions.h"
#include "query/logql/templates/json_template.h"
#include "query/logql/templates/tree.h"

namespace lynxdb::logql::templates {
namespace {

// Enough to make the longest text a few times, or for 130,000 steps.
constexpr std::size_t kWorkMax = 8 * kTextBytesMax;
constexpr std::size_t kLineWorkMax = 2 * kWorkMax;  // Of all templates together.

// Runs a tree on one line.
class Renderer {
 public:
  enum class Flow : std::uint8_t { kNext, kBreak, kContinue };

  Renderer(const Tree& tree, const TemplateInput& input, Scratch& scratch, std::string& out)
      : input_(input),
        scratch_(scratch),
        variables_(tree.slot_count),
        out_(out),
        start_(out.size()) {}

  void read_from(const Map& object, const Printer& printer) {
    object_ = &object;
    printer_ = &printer;
  }

  Result<Flow> run(const std::vector<Statement>& statements, const Value& dot) {
    for (const Statement& statement : statements)
      if (const Flow flow = TRY(run(statement, dot)); flow != Flow::kNext) return flow;
    return Flow::kNext;
  }

 private:
  Result<Flow> run(const Statement& statement, const Value& dot) {
    using enum Statement::Kind;
    const Value value = TRY(evaluate(statement.value, dot));
    for (const std::size_t slot : statement.slots) variables_[slot] = value;
    switch (statement.kind) {
      case kIf:
      case kWith:
        if (!is_true(value)) return run(statement.otherwise, dot);
        return run(statement.body, statement.kind == kWith ? value : dot);
      case kRange:
        return loop(statement, value, dot);
      case kBreak:
        return Flow::kBreak;
      case kContinue:
        return Flow::kContinue;
      case kPrint:
        if (printer_ == nullptr || statement.value.kind == Node::Kind::kString) {
          TRY(print(value));
        } else {
          TRY((*printer_)(value, scratch_, out_));
          TRY(Scratch::check_size(out_.size()));
        }
        break;
      case kAssign:
        break;
    }
    return Flow::kNext;
  }

  Result<> print(const Value& value) {
    std::string formatted;
    std::string_view text = kNoValue;
    if (const auto* string = std::get_if<std::string_view>(&value)) {
      text = *string;
    } else if (!std::holds_alternative<Nil>(value)) {
      TRY(append_value(value, scratch_, formatted));
      text = formatted;
    }
    TRY(Scratch::check_size(out_.size() - start_ + text.size()));
    out_ += text;
    return {};
  }

  // False after a `break`.
  Result<bool> iterate(const Statement& range, const Value& key, const Value& element) {
    TRY(scratch_.spend(kStepWork));
    if (!range.slots.empty()) {
      variables_[range.slots.front()] = key;
      variables_[range.slots.back()] = element;
    }
    return TRY(run(range.body, element)) != Flow::kBreak;
  }

  Result<Flow> loop(const Statement& range, const Value& value, const Value& dot) {
    const auto* count = range.slots.size() < 2 ? std::get_if<Integer>(&value) : nullptr;
    if (const auto* list = std::get_if<const List*>(&value)) {
      std::int64_t index = 0;
      for (const Value& item : (*list)->items)
        if (!TRY(iterate(range, Integer{index++}, item))) break;
    } else if (const auto* map = std::get_if<const Map*>(&value)) {
      for (const auto& [key, member] : (*map)->members)
        if (!TRY(iterate(range, key, member))) break;
    } else if (count != nullptr) {
      for (Integer i{0, count->type}; i.value < count->value; ++i.value)
        if (!TRY(iterate(range, i, i))) break;
    } else if (!std::holds_alternative<Nil>(value)) {
      return render_error(fmt::format("cannot range over {}", type_name(value)));
    }
    const bool has_run = count != nullptr ? count->value > 0 : is_true(value);
    return has_run ? Flow::kNext : run(range.otherwise, dot);
  }

  Result<Value> evaluate(const Node& node, const Value& dot) {
    TRY(scratch_.spend(kStepWork));
    switch (node.kind) {
      case Node::Kind::kString:
        return std::string_view(node.text);
      case Node::Kind::kLabel:
        if (object_ != nullptr) return object_->at(node.text);
        return label_value(input_.labels, node.text);
      case Node::Kind::kLabels:
        return all_labels();
      case Node::Kind::kDot:
        return dot;
      case Node::Kind::kVariable:
        return variables_[node.slot];
      case Node::Kind::kField:
        return field(node, dot);
      case Node::Kind::kCall:
        return node.function->body == nullptr ? logical(node, dot) : call(node, dot);
      case Node::Kind::kConstant:
        break;
    }
    return node.constant;
  }

  Value all_labels() {
    if (object_ != nullptr) return object_;
    if (labels_ == nullptr) {
      labels_ = &scratch_.new_map();
      labels_->is_labels = true;
      for (const Label& label : input_.labels) labels_->members.emplace(label.name, label.value);
    }
    return labels_;
  }

  // As in Go, nil has all fields, unless it is itself a member of an object.
  Result<Value> field(const Node& node, const Value& dot) {
    const Node* first = &node;
    while (first->arguments[0].kind == Node::Kind::kField) first = first->arguments.data();
    const Value start = TRY(evaluate(first->arguments[0], dot));
    return std::holds_alternative<Nil>(start) ? start : follow_fields(node, start);
  }

  Result<Value> follow_fields(const Node& node, const Value& start) {
    if (node.kind != Node::Kind::kField) return start;
    TRY(scratch_.spend(kStepWork + node.text.size()));
    const Value object = TRY(follow_fields(node.arguments[0], start));
    if (const auto* map = std::get_if<const Map*>(&object)) return (*map)->at(node.text);
    return render_error(
        fmt::format("cannot read the field {} of {}", node.text, type_name(object)));
  }

  Result<Value> logical(const Node& node, const Value& dot) {
    TRY(check_argument_count(*node.function, node.arguments.size()));
    Value value;
    for (const Node& argument : node.arguments) {
      value = TRY(evaluate(argument, dot));
      if (is_true(value) == (node.function->name == "or")) break;
    }
    return value;
  }

  Result<Value> call(const Node& node, const Value& dot) {
    const std::size_t first = stack_.size();
    if (stack_.capacity() == 0 && !node.arguments.empty()) stack_.reserve(8);
    for (const Node& argument : node.arguments) stack_.push_back(TRY(evaluate(argument, dot)));
    auto result =
        call_function(*node.function, {std::span(stack_).subspan(first), input_, scratch_});
    stack_.resize(first);
    return result;
  }

  const TemplateInput& input_;
  Scratch& scratch_;
  std::vector<Value> variables_;
  std::vector<Value> stack_;  // The arguments of the calls under way.
  Map* labels_ = nullptr;
  const Map* object_ = nullptr;  // Takes the place of the labels.
  const Printer* printer_ = nullptr;
  std::string& out_;
  std::size_t start_;
};

class TreeTemplate final : public Template {
 public:
  explicit TreeTemplate(Tree tree) : tree_(std::move(tree)) { note_reads(tree_.statements); }

  Result<> render(const TemplateInput& input, std::string& out) const override {
    const std::size_t start = out.size();
    const std::size_t spent = input.line_work != nullptr ? *input.line_work : 0;
    const std::size_t allowed = std::min(kWorkMax, kLineWorkMax - std::min(spent, kLineWorkMax));
    Scratch scratch(allowed);
    auto flow = Renderer(tree_, input, scratch, out).run(tree_.statements, Value{});
    if (input.line_work != nullptr)
      *input.line_work += allowed - scratch.work_left() + out.size() - start;
    if (flow) return {};
    out.resize(start);
    return std::move(flow).error();
  }

  const WantedLabels& labels_read() const override { return labels_read_; }
  bool reads_line() const override { return reads_line_; }
  bool reads_clock() const override { return reads_clock_; }

 private:
  void note_reads(const std::vector<Statement>& statements) {
    for (const Statement& statement : statements) {
      note_reads(statement.value);
      note_reads(statement.body);
      note_reads(statement.otherwise);
    }
  }

  void note_reads(const Node& node) {
    if (node.kind == Node::Kind::kLabels) labels_read_.reset();
    if (node.kind == Node::Kind::kLabel && labels_read_) labels_read_->insert(node.text);
    for (const Node& argument : node.arguments) note_reads(argument);
    if (node.kind != Node::Kind::kCall) return;
    const std::string_view name = node.function->name;
    const bool ends_in_time = !node.arguments.empty() &&
                              node.arguments.back().kind == Node::Kind::kCall &&
                              node.arguments.back().is_time;
    reads_line_ = reads_line_ || name == "__line__";
    reads_clock_ = reads_clock_ || name == "now" || (name == "date" && !ends_in_time);
  }

  Tree tree_;
  WantedLabels labels_read_{std::in_place};
  bool reads_line_ = false;
  bool reads_clock_ = false;
};

}  // namespace

Result<std::string> render_over_json(const Tree& tree, std::string_view object,
                                     const Printer& printer) {
  const Labels none;
  const TemplateInput input{none, object};
  Scratch scratch(kWorkMax);
  const Value text = object;
  const Value root = TRY(from_json({{&text, 1}, input, scratch}));
  if (!std::holds_alternative<const Map*>(root)) return render_error("the data is no JSON object");
  std::string out;
  Renderer renderer(tree, input, scratch, out);
  renderer.read_from(*std::get<const Map*>(root), printer);
  TRY(renderer.run(tree.statements, root));
  return out;
}

}  // namespace lynxdb::logql::templates

namespace lynxdb::logql {

Result<std::shared_ptr<const Template>> Template::compile(std::string_view text) {
  return std::make_shared<const templates::TreeTemplate>(TRY(templates::parse_tree(text)));
}

}  // namespace lynxdb::logql
