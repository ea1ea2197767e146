#include <algorithm>
#include <set>
#include <utility>

#include "data/event/attached_fields.h"
#include "data/event/json_writer.h"
#include "platform/base/utf8.h"
#include "query/engine/transforms/field_names.h"
#include "query/engine/transforms/transforms.h"
#include "query/execution/expression_memory.h"
#include "query/execution/interrupted.h"
#include "query/expression/nodes/field.h"

namespace lynxdb::query {
namespace {

class PackTransform final : public Transform {
 public:
  explicit PackTransform(spl2::PackCommand command) : command_(std::move(command)) {}

  Result<event::EventBatch> apply(event::EventBatch batch) const override {
    const std::vector<event::Field> members = members_of(batch);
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
    batch.set(command_.target, objects.finish(), true);
    return batch;
  }
  std::string_view command() const override { return "pack_json"; }

 private:
  std::vector<event::Field> members_of(const event::EventBatch& batch) const {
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
    if (command_.fields.empty())
      add_matching([](const std::string& name) { return !name.starts_with('_'); });
    for (const spl2::FieldName& field : command_.fields) {
      if (field.glob)
        add_matching([glob = field_glob(field.name)](auto& name) { return glob.matches(name); });
      else if (names.insert(field.name).second)
        members.push_back({field.name, resolve_field(batch, field.name)});
    }
    return members;
  }

  const spl2::PackCommand command_;
};

}  // namespace

TransformPtr make_pack(const spl2::PackCommand& command) {
  return std::make_shared<PackTransform>(command);
}

}  // namespace lynxdb::query
