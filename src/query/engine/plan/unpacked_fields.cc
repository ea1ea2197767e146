#include "query/engine/plan/unpacked_fields.h"

#include <algorithm>
#include <set>
#include <utility>

#include "data/formats/fields.h"
#include "query/engine/transforms/transforms.h"
#include "query/expression/nodes/field.h"

namespace lynxdb::query {
namespace {

// The fields of the format, without the prefix, that the names in `read` depend on.
std::set<std::string> unpacked_for(const spl2::UnpackCommand& command, const FieldSet& read) {
  const formats::Selection selection(command.fields.begin(), command.fields.end());
  const formats::Fields selected(selection);
  std::set<std::string> names;
  for (const std::string& name : read.names())
    for (const std::string& stored : stored_fields_of(name)) {
      if (!stored.starts_with(command.prefix) || !can_be_unpacked(stored)) continue;
      std::string own = stored.substr(command.prefix.size());
      if (selected.wants(own)) names.insert(std::move(own));
    }
  return names;
}

}  // namespace

bool may_unpack(const spl2::UnpackCommand& command, const FieldSet& read) {
  return read.all() || !unpacked_for(command, read).empty();
}

void narrow_unpacks(PlannedCommands& commands, const FieldSet& needed) {
  FieldSet after = needed;
  for (std::size_t i = commands.size(); i-- > 0;) {
    auto* const unpack = std::get_if<spl2::UnpackCommand>(&commands[i].command.node);
    if (unpack != nullptr && !after.all()) {
      const std::set<std::string> names = unpacked_for(*unpack, after);
      if (names.empty()) {
        commands.erase(commands.begin() + static_cast<std::ptrdiff_t>(i));
        continue;
      }
      unpack->fields.assign(names.begin(), names.end());
    }
    after = fields_before(commands[i].command, std::move(after));
  }
}

}  // namespace lynxdb::query
