// The JSON of a request as a tree, and the ways in which Elasticsearch reads its values: numbers
// and flags may stand in quotes, and a list of one may stand without brackets.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/json.h"
#include "platform/base/result.h"

namespace lynxdb::elastic {

// What a request has got wrong, or asks for in vain.
inline Error invalid(std::string message, std::string suggestion = "") {
  return {ErrorCode::kInvalidArgument, std::move(message), std::move(suggestion)};
}

// All errors are kInvalidArgument, and name the value.
struct Json {
  using Kind = base::Json::Kind;

  Kind kind = Kind::kNull;
  std::string name{};    // Of a member; elements have that of their array.
  std::string scalar{};  // A string, or how a number or bool is written.
  std::vector<Json> children{};

  static Result<Json> parse(std::string_view text);

  bool is_object() const { return kind == Kind::kObject; }
  bool is_array() const { return kind == Kind::kArray; }
  // Null also for a member that is null.
  const Json* find(std::string_view member) const;
  Result<const Json*> need(std::string_view member) const;
  // Of an object with exactly one.
  Result<const Json*> only_member() const;
  Result<std::span<const Json>> members() const;
  // The elements of an array, or else the value itself.
  std::span<const Json> items() const;
  // That it is an object, and has no other members.
  Result<> expect(std::initializer_list<std::string_view> known) const;

  Result<std::string> text() const;
  Result<double> number() const;
  Result<std::uint64_t> count() const;
  Result<bool> flag() const;

  // Of members that may be missing.
  Result<std::string> text(std::string_view member, std::string_view otherwise) const;
  Result<double> number(std::string_view member, double otherwise) const;
  Result<std::uint64_t> count(std::string_view member, std::uint64_t otherwise) const;
  Result<bool> flag(std::string_view member, bool otherwise) const;
  // Of one that must be there.
  Result<std::string> text(std::string_view member) const;
};

}  // namespace lynxdb::elastic
