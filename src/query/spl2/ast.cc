#include "query/spl2/ast.h"

namespace lynxdb::spl2 {

CommandNode::CommandNode() = default;
CommandNode::CommandNode(const CommandNode&) = default;
CommandNode::CommandNode(CommandNode&&) noexcept = default;
CommandNode& CommandNode::operator=(const CommandNode&) = default;
CommandNode& CommandNode::operator=(CommandNode&&) noexcept = default;
CommandNode::~CommandNode() = default;

}  // namespace lynxdb::spl2
