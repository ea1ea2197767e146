#include "query/spl2/descriptor.h"

#include <algorithm>
#include <utility>

#include "query/spl2/syntax/context.h"

namespace lynxdb::spl2 {

void append_descriptor(Context& context, std::vector<Command>& commands, std::string name,
                       std::shared_ptr<const Descriptor> descriptor) {
  context.needs = std::max(context.needs, descriptor->level());
  commands.push_back({.node = DescriptorCommand{std::move(descriptor)}, .name = std::move(name)});
}

}  // namespace lynxdb::spl2
