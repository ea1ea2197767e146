// The arguments of the logql_* commands: `WORD "text"... name=1 name="text" name=("a", "b")`.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "platform/base/result.h"
#include "query/engine/plan/command_descriptor.h"

namespace lynxdb::query {

// Commands that take the option `level` always print this value, whatever the store's level is.
// Without it, nodes of 0.11.0 would derive labels by older rules.
inline constexpr std::int64_t kLogqlLevelOption = 10;

struct LogqlArguments {
  using List = std::vector<std::string>;

  std::string word;
  std::vector<std::string> texts{};
  std::map<std::string, std::variant<std::int64_t, std::string, List>, std::less<>> options{};

  // Null if it is not given.
  template <typename T>
  const T* find(std::string_view name) const {
    const auto found = options.find(name);
    return found == options.end() ? nullptr : std::get_if<T>(&found->second);
  }
  template <typename T>
  T value_or(std::string_view name, const T& fallback) const {
    const T* value = find<T>(name);
    return value == nullptr ? fallback : *value;
  }
  std::int64_t number(std::string_view name) const { return value_or<std::int64_t>(name, 0); }

  std::string text() const;
};

class LogqlCommand : public CommandDescriptor {
 public:
  explicit LogqlCommand(LogqlArguments arguments) : arguments_(std::move(arguments)) {}

  std::string text() const final { return arguments_.text(); }
  Visible visible_to_parser() const final { return Visible::kNothing; }
  const LogqlArguments& arguments() const { return arguments_; }

 private:
  const LogqlArguments arguments_;
};

using LogqlCommandPtr = std::shared_ptr<const CommandDescriptor>;

// For a command that any arguments suit.
template <typename Command>
Result<LogqlCommandPtr> make_plain_command(LogqlArguments given) {
  return LogqlCommandPtr(std::make_shared<Command>(std::move(given)));
}

// Reads exactly `texts` strings and any of the `known` options, and appends what `make` gives. Its
// errors become the command's.
bool parse_logql_command(spl2::Context& context, std::string_view word, std::size_t texts,
                         std::initializer_list<std::string_view> known,
                         Result<LogqlCommandPtr> (*make)(LogqlArguments),
                         std::vector<spl2::Command>& commands);

}  // namespace lynxdb::query
