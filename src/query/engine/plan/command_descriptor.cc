#include "query/engine/plan/command_descriptor.h"

#include <variant>

namespace lynxdb::query {

// The callers check for null, which means that traits() and the override disagree.
Result<TransformPtr> CommandDescriptor::build_transform(const CompileContext& /*context*/) const {
  return TransformPtr();
}

Result<OperatorPtr> CommandDescriptor::build_operator(OperatorPtr /*input*/,
                                                      const CompileContext& /*context*/,
                                                      Execution& /*execution*/) const {
  return OperatorPtr();
}

Result<StagePtr> CommandDescriptor::build_stage(const CompileContext& /*context*/) const {
  return StagePtr();
}

const CommandDescriptor& descriptor_of(const spl2::DescriptorCommand& command) {
  return static_cast<const CommandDescriptor&>(*command.descriptor);
}

const CommandDescriptor* find_descriptor(const spl2::Command& command) {
  const auto* node = std::get_if<spl2::DescriptorCommand>(&command.node);
  return node == nullptr ? nullptr : &descriptor_of(*node);
}

}  // namespace lynxdb::query
