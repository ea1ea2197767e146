// What a command in query/engine/commands/ implements. See "Adding a command" in
// docs/ARCHITECTURE.md.
#pragma once

#include <initializer_list>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "platform/base/result.h"
#include "query/engine/plan/field_usage.h"
#include "query/engine/stages/stage.h"
#include "query/execution/execution.h"
#include "query/execution/operator.h"
#include "query/execution/scan_request.h"
#include "query/groups/compile_context.h"
#include "query/spl2/ast.h"
#include "query/spl2/command_table.h"
#include "query/spl2/descriptor.h"

namespace lynxdb::query {

// The words of a command, with their parsers and help. commands/registry.cc lists these.
using CommandWords = std::initializer_list<spl2::CommandEntry>;

class CommandDescriptor : public spl2::Descriptor {
 public:
  // Override the one that traits().input calls for: a transform for kOneRow, an operator for
  // kManyRows, a stage for kGroups. Each is also called to check a query that never runs, so it
  // must not start any work. Errors: kInvalidArgument, with a message for the user.
  virtual Result<TransformPtr> build_transform(const CompileContext& context) const;
  virtual Result<OperatorPtr> build_operator(OperatorPtr input, const CompileContext& context,
                                             Execution& execution) const;
  virtual Result<StagePtr> build_stage(const CompileContext& context) const;

  // The rest allows optimisations. Every default gives correct results.

  // Whether it may change a field that `read` depends on. The default follows fields().
  virtual bool may_change(const FieldSet& read) const { return declares_change(fields(), read); }
  // The fields that it must get so that `needed` come out right. The default follows fields().
  virtual FieldSet fields_before(FieldSet needed) const {
    return declared_fields_before(fields(), std::move(needed));
  }

  struct Narrowed {
    bool is_unused = false;                                  // The command can be left out.
    std::shared_ptr<const CommandDescriptor> replacement{};  // Null: it stays as it is.
  };
  // A cheaper command that does as well when only `needed`, which is not all(), is read after it.
  virtual Narrowed narrowed_to(const FieldSet& /*needed*/) const { return {}; }

  // The command to run if both ends of the query's time range are known. Null: it stays as it is.
  // Other nodes and the result cache get its text, and no time range.
  virtual std::shared_ptr<const CommandDescriptor> for_time_range(std::int64_t /*from_ns*/,
                                                                  std::int64_t /*to_ns*/) const {
    return nullptr;
  }

  // Whether its result depends on its rows alone, and so may be cached. `has_stored_time`: `_time`
  // is still that of the stored events.
  virtual bool is_repeatable(bool /*has_stored_time*/) const { return false; }
  // Of a stage: whether its result is the same for any order of its rows.
  virtual bool ignores_row_order() const { return false; }
  // Of a transform: whether it costs too much per row to read the events a second time.
  virtual bool is_costly() const { return false; }

  // These are asked of a command that only filters come before.
  // Makes the scan's filters so far cheaper. If it is a filter itself, they end in its own. They
  // must still pass all events that matter to it, and no event that the filter commands drop.
  virtual void revise_filters(std::vector<ScanFilter>& /*filters*/) const {}
  // Of a command that passes no `_raw` on: see ScanRequest::instead_of_raw.
  virtual std::vector<std::string> instead_of_raw() const { return {}; }
  // Whether it passes on only fields that it reads, and any `_raw` with the same template will do.
  virtual bool takes_stand_ins() const { return false; }
};

// The usual base: a command with the `arguments` T, whose traits are always the same.
template <typename T, spl2::Traits kTraits>
class DescriptorWith : public CommandDescriptor, public spl2::DescribedArguments<T> {
 public:
  spl2::Traits traits() const override { return kTraits; }

 protected:
  using Names = std::vector<std::string>;
  using Output = spl2::FieldUse::Output;

  static Names list_of(const FieldSet& set) { return {set.names().begin(), set.names().end()}; }
};

template <typename Descriptor>
std::shared_ptr<const CommandDescriptor> make_descriptor(
    decltype(Descriptor::arguments) arguments) {
  auto descriptor = std::make_shared<Descriptor>();
  descriptor->arguments = std::move(arguments);
  return descriptor;
}

const CommandDescriptor& descriptor_of(const spl2::DescriptorCommand& command);
// Null for a command with a node of its own.
const CommandDescriptor* find_descriptor(const spl2::Command& command);

}  // namespace lynxdb::query
