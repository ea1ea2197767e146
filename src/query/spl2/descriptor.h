// A command that describes itself, instead of having a node in ast.h and a case in every visitor.
//
// This is the half that the language needs. The half that plans and runs the command is
// query::CommandDescriptor (query/engine/plan/command_descriptor.h), the only direct subclass.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <type_traits>
#include <variant>
#include <vector>

#include "platform/base/feature_level.h"
#include "query/spl2/ast.h"
#include "query/spl2/traits.h"

namespace lynxdb::spl2 {

struct Context;

// What a command reads and writes. The defaults promise nothing, so they are always correct: they
// only keep the planner from pruning fields and moving filters.
struct FieldUse {
  enum class Output : std::uint8_t {
    kUnknown,  // It may set any field.
    kAdds,     // It sets `writes` in every row, and passes all other fields on unchanged.
    kMayAdd,   // Likewise, but a row may keep the value that it had.
    kFixed,    // Its rows have the columns `writes`, in that order, and nothing else.
    kPivots,   // It passes no field on, and the data decides which columns it makes.
    kMerges,   // Each row stands for several events: it has their fields, and `writes`.
  };

  // Nullopt: any field. Include a field that it sets only in some rows, or only if it is null.
  std::optional<std::vector<std::string>> reads{};
  // Those of `reads` that events need not have. The others cause a hint when they are missing.
  std::vector<std::string> optional_reads{};
  Output output = Output::kUnknown;
  std::vector<std::string> writes{};
  // For `compare`, of kFixed and kPivots: the columns that identify a row, and those that count
  // rows.
  std::vector<std::string> keys{};
  std::vector<std::string> counts{};
  // Its rows are those of a timechart: `_time`, and a column for each series.
  bool is_timechart = false;
  // Of kFixed: `compare` goes on using the keys and counts of the commands before it.
  bool keeps_keys = false;
  // Of kUnknown and kPivots: hints about missing fields still apply to the commands after it.
  bool keeps_hints = false;

  bool only_adds() const { return output == Output::kAdds || output == Output::kMayAdd; }
};

// One command of one query, with its arguments. Immutable, and shared between threads.
class Descriptor {
 public:
  // What the parser knows of FieldUse::writes when it reads the commands that follow.
  enum class Visible : std::uint8_t {
    kAll,
    kColumns,  // They count for known_columns(), but not as Context::made_fields.
    kNothing,
    kInput,  // It assumes that the columns are unchanged.
  };

  virtual ~Descriptor() = default;

  // Parses to the same command. Other nodes receive this text, so a released form must not change.
  virtual std::string text() const = 0;
  // Nodes below this level cannot parse text(). A new command or option must override it.
  virtual base::FeatureLevel level() const { return base::kFloorFeatureLevel; }
  virtual Traits traits() const = 0;
  virtual FieldUse fields() const { return {}; }
  // Whether it stands first and takes the place of the pipeline's source. Its input is then null.
  virtual bool makes_rows() const { return false; }
  // Only for released commands, where knowing more would change the meaning of existing queries.
  virtual Visible visible_to_parser() const { return Visible::kAll; }
};

// Of any command. A node leaves `reads` open if they are in expressions or subsearches; the planner
// looks into those (query::fields_before).
FieldUse field_use(const Command& command);

// A second base of the descriptors whose arguments are a struct of ast.h.
template <typename T>
struct DescribedArguments {
  T arguments;
};

// Null for another command. Prefer what the command declares: traits_of() and field_use().
template <typename T>
const T* arguments_of(const Command& command) {
  if constexpr (std::is_constructible_v<CommandNode::variant, std::in_place_type_t<T>>) {
    return std::get_if<T>(&command.node);
  } else {
    const auto* node = std::get_if<DescriptorCommand>(&command.node);
    if (node == nullptr) return nullptr;
    const auto* found = dynamic_cast<const DescribedArguments<T>*>(node->descriptor.get());
    return found == nullptr ? nullptr : &found->arguments;
  }
}

// For a command's parser: appends the command, and raises the level that the query needs. `name`
// becomes Command::name.
void append_descriptor(Context& context, std::vector<Command>& commands, std::string name,
                       std::shared_ptr<const Descriptor> descriptor);

}  // namespace lynxdb::spl2
