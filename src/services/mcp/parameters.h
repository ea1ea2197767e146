// A tool's parameters. One table gives both its JSON Schema and the validation of a call.
#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>

#include "data/event/json_writer.h"
#include "platform/base/result.h"

namespace lynxdb::mcp {

struct Parameter {
  std::string_view name;
  std::string_view description;
  std::string_view fallback{};  // The default value.
  std::int64_t min = 0;
  std::int64_t max = 0;  // 0: a string. Otherwise an integer, which must have a fallback.
  bool is_required = false;
};

void write_input_schema(std::span<const Parameter> parameters, event::JsonWriter& out);

class Arguments {
 public:
  // Errors: kInvalidArgument, kParse.
  static Result<Arguments> read(std::string_view json, std::span<const Parameter> parameters);

  // Empty if the argument is absent and has no default.
  std::string text(std::string_view name) const;
  // Of an integer parameter.
  std::size_t number(std::string_view name) const;

 private:
  std::map<std::string_view, std::string> values_;
};

}  // namespace lynxdb::mcp
