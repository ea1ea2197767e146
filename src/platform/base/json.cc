// Uses simdjson's On-Demand interface, because its DOM refuses integers beyond 64 bits and forgets
// how values were written. On-Demand validates only what is visited, so everything is.
#include "platform/base/json.h"

#include <fmt/format.h>
#include <simdjson.h>

#include <charconv>

#include "platform/base/ascii.h"
#include "platform/base/numbers.h"
#include "platform/base/text.h"

namespace lynxdb::base {
namespace {

// The upper six bits of the code unit, if a \u escape begins at `at`.
unsigned surrogate_kind(std::string_view json, std::size_t at) {
  unsigned unit = 0;
  if (at + 6 > json.size() || json.substr(at, 2) != "\\u") return 0;
  std::from_chars(&json[at + 2], &json[at + 5] + 1, unit, 16);
  return unit & 0xFC00U;
}

// simdjson can do this itself only from version 3.1.
void replace_lone_surrogates(std::string& json) {
  for (auto at = json.find('\\'); at != std::string::npos; at = json.find('\\', at + 2)) {
    const unsigned kind = surrogate_kind(json, at);
    if (kind == 0xD800 && surrogate_kind(json, at + 6) == 0xDC00)
      at += 6;
    else if (kind == 0xD800 || kind == 0xDC00)
      json.replace(at + 2, 4, "FFFD");
  }
}

Error invalid_json(simdjson::error_code code) {
  return {ErrorCode::kParse, fmt::format("not valid JSON: {}", simdjson::error_message(code))};
}

template <typename T>
Result<T> checked_json(simdjson::simdjson_result<T> result) {
  if (result.error() != simdjson::SUCCESS) return invalid_json(result.error());
  return std::move(result).value_unsafe();
}

}  // namespace

struct Json::Node {
  Kind kind = Kind::kNull;
  std::string name;
  std::string text;
  std::string_view source;
  std::vector<Node> children;
};

class Json::Builder {
 public:
  // The nodes borrow `text`.
  Builder(std::string_view text, const JsonOptions& options) : text_(text), options_(options) {
    // Inside an array, a scalar is a value like any other.
    padded_.reserve(text.size() + 2 + simdjson::SIMDJSON_PADDING);
    padded_.append("[").append(text).append("]").append(simdjson::SIMDJSON_PADDING, '\0');
    if (!options.refuses_lone_surrogates) replace_lone_surrogates(padded_);
  }

  Result<> build(Node& root) {
    const std::size_t value_bytes = trim(text_, kBlanksAndNewlines).size();
    if (value_bytes == 0) return invalid_json(simdjson::EMPTY);
    const std::size_t size = text_.size() + 2;
    simdjson::ondemand::parser parser;
    simdjson::ondemand::document document;
    simdjson::error_code error = parser.allocate(size, options_.depth_max + 4);
    if (!error) error = parser.iterate(padded_.data(), size, padded_.size()).get(document);
    if (error) return invalid_json(error);
    TRY(read(TRY(checked_json(document.at(0))), 0, root));
    if (root.source.size() != value_bytes || end_ > text_.size())
      return invalid_json(simdjson::TAPE_ERROR);
    return {};
  }

 private:
  Result<> read(simdjson::ondemand::value value, std::size_t depth, Node& node) {
    const std::string_view token = trim_end(value.raw_json_token(), kBlanksAndNewlines);
    const auto begin = static_cast<std::size_t>(token.data() - padded_.data()) - 1;
    end_ = begin + token.size();
    if (token == "{" || token == "[") {
      if (depth == options_.depth_max)
        return Error{ErrorCode::kParse, fmt::format("nested more than {} levels deep", depth)};
      node.kind = token == "{" ? Kind::kObject : Kind::kArray;
      TRY(token == "{" ? read_members(value, depth, node) : read_items(value, depth, node));
      end_ = padded_.find_first_not_of(kBlanksAndNewlines, end_ + 1);  // The closing bracket.
    } else {
      TRY(read_scalar(value, token, node));
    }
    node.source = text_.substr(begin, end_ - begin);
    return {};
  }

  static Result<> read_scalar(simdjson::ondemand::value value, std::string_view token, Node& node) {
    if (token.starts_with('"')) {
      node.kind = Kind::kString;
      node.text = TRY(checked_json(value.get_string()));
    } else if (token == "true" || token == "false") {
      node.kind = Kind::kBool;
    } else if (is_json_number(token)) {
      // simdjson checks a number only by converting it, which fails for a large one.
      node.kind = Kind::kNumber;
    } else if (token != "null") {
      return invalid_json(simdjson::TAPE_ERROR);
    }
    return {};
  }

  Result<> read_members(simdjson::ondemand::value value, std::size_t depth, Node& node) {
    simdjson::ondemand::object object = TRY(checked_json(value.get_object()));
    for (auto member : object) {
      simdjson::ondemand::field field = TRY(checked_json(std::move(member)));
      const std::string_view name = TRY(checked_json(field.unescaped_key()));
      TRY(add_child(name, field.value(), depth, node));
    }
    return {};
  }

  Result<> read_items(simdjson::ondemand::value value, std::size_t depth, Node& node) {
    simdjson::ondemand::array array = TRY(checked_json(value.get_array()));
    for (auto item : array) TRY(add_child("", TRY(checked_json(item)), depth, node));
    return {};
  }

  Result<> add_child(std::string_view name, simdjson::ondemand::value value, std::size_t depth,
                     Node& parent) {
    if (parent.children.size() == options_.children_max && depth == 0)
      return Error{ErrorCode::kOutOfBudget,
                   fmt::format("longer than {} values", parent.children.size())};
    Node& child = parent.children.emplace_back();
    child.name = name;
    TRY(read(value, depth + 1, child));
    if (options_.children_max && depth > 0) parent.children.pop_back();
    return {};
  }

  const std::string_view text_;
  const JsonOptions& options_;
  std::string padded_;
  std::size_t end_ = 0;  // In text_, after the last token that was read.
};

Result<Json> Json::parse(std::string_view text, const JsonOptions& options) {
  const auto document = std::make_shared<std::pair<std::string, Node>>(text, Node());
  TRY(Builder(document->first, options).build(document->second));
  return Json(std::shared_ptr<const Node>(document, &document->second));
}

Json::Json(std::string_view text) {
  if (Result<Json> parsed = parse(text)) *this = *std::move(parsed);
}

Json::Kind Json::kind() const { return node_ ? node_->kind : Kind::kMissing; }
std::string_view Json::name() const { return node_ ? node_->name : std::string_view(); }
std::string_view Json::source() const { return node_ ? node_->source : ""; }

Json Json::operator[](std::string_view name) const {
  if (is_object())
    for (const Node& child : node_->children)
      if (child.name == name) return Json(std::shared_ptr<const Node>(node_, &child));
  return {};
}

std::vector<Json> Json::children() const {
  std::vector<Json> children;
  children.reserve(node_->children.size());
  for (const Node& child : node_->children)
    children.push_back(Json(std::shared_ptr<const Node>(node_, &child)));
  return children;
}

std::vector<Json> Json::members() const { return is_object() ? children() : std::vector<Json>(); }
std::vector<Json> Json::items() const { return is_array() ? children() : std::vector<Json>(); }

std::vector<std::string> Json::texts() const {
  std::vector<std::string> texts;
  for (const Json& item : items())
    if (item.is_string()) texts.push_back(item.text());
  return texts;
}

std::string Json::text(std::string_view otherwise) const {
  return is_string() ? node_->text : std::string(otherwise);
}

double Json::number(double otherwise) const {
  return to_number<double>(source()).value_or(otherwise);
}

std::optional<std::uint64_t> Json::count() const { return to_number<std::uint64_t>(source()); }

std::string Json::compact(std::string_view otherwise) const {
  if (is_missing()) return std::string(otherwise);
  std::string json(source().size() + simdjson::SIMDJSON_PADDING, '\0');
  std::size_t size = 0;
  const auto error = simdjson::minify(source().data(), source().size(), json.data(), size);
  LYNXDB_CHECK(error == simdjson::SUCCESS);
  json.resize(size);
  return json;
}

bool is_json_number(std::string_view text) {
  std::size_t at = 0;
  const auto digits = [&] {
    const std::size_t begin = at;
    while (at < text.size() && is_digit(text[at])) ++at;
    return at - begin;
  };
  if (text.starts_with('-')) ++at;
  const bool has_zero = at < text.size() && text[at] == '0';
  const std::size_t whole = digits();
  if (whole == 0 || (has_zero && whole > 1)) return false;
  if (at < text.size() && text[at] == '.') {
    ++at;
    if (digits() == 0) return false;
  }
  if (at < text.size() && (text[at] == 'e' || text[at] == 'E')) {
    ++at;
    if (at < text.size() && (text[at] == '+' || text[at] == '-')) ++at;
    if (digits() == 0) return false;
  }
  return at == text.size();
}

}  // namespace lynxdb::base
