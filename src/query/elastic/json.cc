#include "query/elastic/json.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>

#include "data/event/value.h"
#include "platform/base/json.h"

namespace lynxdb::elastic {
namespace {

constexpr std::size_t kJsonDepthMax = 64;
// Elements carry the name of their array, and a long one must not multiply.
constexpr std::size_t kElementNameBytesMax = 32;

Json tree_of(const base::Json& value, std::string_view name) {
  Json json{.kind = value.kind(), .name = std::string(name), .scalar = value.text()};
  for (const base::Json& member : value.members())
    json.children.push_back(tree_of(member, member.name()));
  for (const base::Json& item : value.items())
    json.children.push_back(tree_of(item, name.substr(0, kElementNameBytesMax)));
  if (value.is_bool() || value.is_number()) json.scalar = value.source();
  // 1e2 and 100.0 are one term. Integers keep all their digits.
  if (value.is_number() && json.scalar.find_first_of(".eE") != std::string::npos &&
      std::isfinite(value.number(NAN))) {
    json.scalar.clear();
    event::append_float(value.number(), json.scalar);
  }
  return json;
}

Error must_be(const Json& json, std::string_view what) {
  return invalid(fmt::format("[{}] must be {}", json.name, what));
}

}  // namespace

Result<Json> Json::parse(std::string_view text) {
  const Result<base::Json> root = base::Json::parse(text, {.depth_max = kJsonDepthMax});
  if (!root) return invalid("the request is " + root.error().message);
  return tree_of(*root, "request");
}

const Json* Json::find(std::string_view member) const {
  const auto found = std::ranges::find(children, member, &Json::name);
  return !is_object() || found == children.end() || found->kind == Kind::kNull ? nullptr : &*found;
}

Result<const Json*> Json::need(std::string_view member) const {
  if (const Json* found = find(member)) return found;
  return invalid(fmt::format("[{}] needs [{}]", name, member));
}

Result<const Json*> Json::only_member() const {
  if (!is_object() || children.size() != 1) return must_be(*this, "an object with one member");
  return &children.front();
}

Result<std::span<const Json>> Json::members() const {
  if (!is_object()) return must_be(*this, "an object");
  return std::span(children);
}

std::span<const Json> Json::items() const {
  return is_array() ? std::span(children) : std::span(this, 1);
}

Result<> Json::expect(std::initializer_list<std::string_view> known) const {
  for (const Json& member : TRY(members())) {
    if (std::ranges::find(known, member.name) == known.end())
      return invalid(fmt::format("[{}] in [{}] is not supported", member.name, name),
                     fmt::format("supported are {}", fmt::join(known, ", ")));
    if (&*std::ranges::find(children, member.name, &Json::name) != &member)
      return invalid(fmt::format("[{}] has [{}] twice", name, member.name));
  }
  return {};
}

Result<std::string> Json::text() const {
  if (kind == Kind::kNull || is_array() || is_object())
    return must_be(*this, "a string or a number");
  return scalar;
}

Result<double> Json::number() const {
  const std::optional<event::ValueView> value = event::parse_number(scalar);
  if (!value || value->is_null()) return must_be(*this, "a number");
  return value->type() == event::Type::kInt ? static_cast<double>(value->as_int())
                                            : value->as_float();
}

Result<std::uint64_t> Json::count() const {
  const Result<double> value = number();
  if (!value || *value < 0 || *value > UINT32_MAX || *value != std::floor(*value))
    return must_be(*this, fmt::format("a whole number from 0 to {}", UINT32_MAX));
  return static_cast<std::uint64_t>(*value);
}

Result<bool> Json::flag() const {
  if (scalar != "true" && scalar != "false") return must_be(*this, "true or false");
  return scalar == "true";
}

Result<std::string> Json::text(std::string_view member, std::string_view otherwise) const {
  const Json* found = find(member);
  return found != nullptr ? found->text() : Result<std::string>(std::string(otherwise));
}

Result<double> Json::number(std::string_view member, double otherwise) const {
  const Json* found = find(member);
  return found != nullptr ? found->number() : Result<double>(otherwise);
}

Result<std::uint64_t> Json::count(std::string_view member, std::uint64_t otherwise) const {
  const Json* found = find(member);
  return found != nullptr ? found->count() : Result<std::uint64_t>(otherwise);
}

Result<bool> Json::flag(std::string_view member, bool otherwise) const {
  const Json* found = find(member);
  return found != nullptr ? found->flag() : Result<bool>(otherwise);
}

Result<std::string> Json::text(std::string_view member) const { return TRY(need(member))->text(); }

}  // namespace lynxdb::elastic
