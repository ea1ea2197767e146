// pack_json: writes fields as a JSON object.
#include <fmt/format.h>

#include <algorithm>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "data/event/attached_fields.h"
#include "data/event/json_writer.h"
#include "platform/base/utf8.h"
#include "query/engine/plan/command_descriptor.h"
#include "query/engine/rows/from_function.h"
#include "query/engine/transforms/field_names.h"
#include "query/execution/expression_memory.h"
#include "query/execution/interrupted.h"
#include "query/expression/nodes/field.h"
#include "query/spl2/printing/name_printer.h"
#include "query/spl2/syntax/field_list_parser.h"

namespace lynxdb::query {
namespace {

struct PackOptions {
  std::vector<spl2::FieldName> fields;  // Empty: all that do not begin with `_`.
  std::string target;
};

std::vector<event::Field> packed_members(const PackOptions& command,
                                         const event::EventBatch& batch) {
  std::vector<event::Field> members;
  std::set<std::string_view> names;
  const auto add_matching = [&](const auto& matches) {
    for (const std::size_t i : event::print_order(batch)) {
      const event::Field& field = batch.fields()[i];
      const bool is_hidden = field.name == event::kAttachedValues || !base::is_utf8(field.name);
      if (!is_hidden && matches(field.name) && names.insert(field.name).second)
        members.push_back(field);
    }
  };
  if (command.fields.empty())
    add_matching([](const std::string& name) { return !name.starts_with('_'); });
  for (const spl2::FieldName& field : command.fields) {
    if (field.glob)
      add_matching([glob = field_glob(field.name)](auto& name) { return glob.matches(name); });
    else if (names.insert(field.name).second)
      members.push_back({field.name, resolve_field(batch, field.name)});
  }
  return members;
}

event::EventBatch with_packed_json(const PackOptions& command, event::EventBatch batch) {
  const std::vector<event::Field> members = packed_members(command, batch);
  event::ColumnBuilder objects;
  std::string text;
  for (std::size_t row = 0; row < batch.rows() && !interrupted(); ++row) {
    text.clear();
    event::JsonWriter out(text);
    out.begin_object();
    for (const event::Field& member : members)
      if (!member.column->is_null(row) && fits_as_value(text.size()))
        out.name(member.name).value(member.column->view(row));
    out.end_object();
    append_made(text, objects);
  }
  objects.append_nulls(batch.rows() - objects.size());
  batch.set(command.target, objects.finish(), true);
  return batch;
}

class PackDescriptor final : public DescriptorWith<PackOptions, spl2::UsualTraits::kSetsFields> {
 public:
  std::string text() const override {
    std::string names;
    for (const spl2::FieldName& field : arguments.fields) {
      names += names.empty() ? " " : ", ";
      names += field.glob ? spl2::glob_text(field.name) : spl2::list_name(field.name);
    }
    return fmt::format("pack_json{} into {}", names, spl2::list_name(arguments.target));
  }
  bool is_repeatable(bool /*has_stored_time*/) const override { return true; }

  spl2::FieldUse fields() const override {
    spl2::FieldUse use{.output = Output::kAdds, .writes = {arguments.target}};
    if (arguments.fields.empty() || std::ranges::any_of(arguments.fields, &spl2::FieldName::glob))
      return use;
    use.reads = std::vector<std::string>();
    for (const spl2::FieldName& field : arguments.fields) use.reads->push_back(field.name);
    return use;
  }

  Result<TransformPtr> build_transform(const CompileContext& /*context*/) const override {
    return make_transform("pack_json", std::bind_front(with_packed_json, arguments));
  }
};

bool parse_pack_command(spl2::Context& context, std::string_view word,
                        std::vector<spl2::Command>& commands) {
  spl2::Cursor& cursor = context.cursor;
  PackOptions command;
  if (!cursor.next_is("into") && !parse_field_list(context, true, "into", command.fields))
    return false;
  if (!cursor.accept_keyword("into"))
    return context.fail_here("expected 'into'", fmt::format("{} a, b into packed", word));
  if (!read_field(context, command.target)) return false;
  append_descriptor(context, commands, "pack_json",
                    make_descriptor<PackDescriptor>(std::move(command)));
  return true;
}

}  // namespace

extern constexpr CommandWords kPackWords = {
    {"pack_json", parse_pack_command, true, "[f, ...] into g", "a into c",
     "writes fields as a JSON object"},
    {"pack", parse_pack_command, false, "[f, ...] into g", "a into c", "alias of pack_json"},
};

}  // namespace lynxdb::query
