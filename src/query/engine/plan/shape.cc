#include "query/engine/plan/shape.h"

#include <algorithm>

#include "query/spl2/descriptor.h"

namespace lynxdb::query {
namespace {

void add_column(Shape& shape, const std::string& name) {
  shape.made.insert(name);
  if (shape.columns && !std::ranges::contains(*shape.columns, name)) shape.columns->push_back(name);
}

// Rows of either shape may come: columns are fixed only if they are in both, type is the one that
// is not events.
Shape either(Shape a, const Shape& b) {
  if (a.type == ResultType::kEvents) a.type = b.type;
  a.made.insert(b.made.begin(), b.made.end());
  if (!b.columns) a.columns = std::nullopt;
  if (a.columns)
    for (const std::string& name : *b.columns) add_column(a, name);
  return a;
}

// A node has a case here only if its declaration does not tell its shape.
struct After {
  const spl2::Command& whole;
  Shape shape;
  const ShapeOfCte& cte;

  void fixed(ResultType type) {
    shape.type = type;
    shape.columns.emplace();
    shape.made.clear();
  }
  void open(ResultType type) {
    shape.type = type;
    shape.columns.reset();
    shape.made.clear();
  }

  void declared() {
    using enum spl2::FieldUse::Output;
    const spl2::FieldUse use = spl2::field_use(whole);
    if (!spl2::traits_of(whole).keeps_events()) shape.type = ResultType::kAggregate;
    if (use.is_timechart) open(ResultType::kTimechart);
    if (use.output == kPivots || use.output == kMerges) return open(shape.type);
    if (use.output == kUnknown) shape.columns.reset();
    if (use.output == kFixed) fixed(shape.type);
    for (const std::string& name : use.writes) add_column(shape, name);
  }

  void operator()(const auto& /*node*/) { declared(); }
  void operator()(const spl2::FieldsCommand& command) {
    const bool globs = std::ranges::any_of(command.fields, &spl2::FieldName::glob);
    if (globs) shape.columns.reset();
    if (command.remove) {
      for (const spl2::FieldName& field : command.fields) {
        shape.made.erase(field.name);
        if (shape.columns) std::erase(*shape.columns, field.name);
      }
    } else if (!globs) {
      shape.columns.emplace();
      for (const spl2::FieldName& field : command.fields) add_column(shape, field.name);
    }
  }
  void operator()(const spl2::RenameCommand& command) {
    if (shape.columns) {
      std::vector<std::string> renamed;
      for (const std::string& name : *shape.columns) {
        const auto pair = std::ranges::find(command.pairs, name, &spl2::RenameCommand::Pair::from);
        if (pair != command.pairs.end())
          renamed.push_back(pair->to);
        else if (!std::ranges::contains(command.pairs, name, &spl2::RenameCommand::Pair::to))
          renamed.push_back(name);
      }
      shape.columns = std::move(renamed);
    }
    for (const auto& pair : command.pairs) shape.made.erase(pair.from);
    for (const auto& pair : command.pairs) add_column(shape, pair.to);
  }
  void operator()(const spl2::MapCommand& command) { open(shape_of(*command.sample, cte).type); }
  void operator()(const spl2::AppendpipeCommand& command) {
    const Shape added = continued(*command.sub);
    shape = either(std::move(shape), added);
  }
  void operator()(const spl2::DeferredCommand& command) {
    shape = continued(*command.sample);
    if (command.needs.columns) shape.columns.reset();
  }
  Shape continued(const spl2::Pipeline& pipeline) const {
    Shape result = shape;
    for (const spl2::Command& command : pipeline.commands)
      result = shape_after(command, std::move(result), cte);
    return result;
  }
  void operator()(const spl2::CompareCommand&) {
    shape.columns.reset();
    if (shape.type == ResultType::kEvents) shape.type = ResultType::kAggregate;
  }
  void operator()(const spl2::ContextCommand&) { shape.made.insert({"context", "context_id"}); }
  void operator()(const spl2::SortCommand& command) {
    for (const spl2::SortKey& key : command.keys) add_column(shape, key.field);
  }
  void operator()(const spl2::JoinCommand& command) {
    const Shape right = shape_of(*command.sub, cte);
    shape.made.insert(right.made.begin(), right.made.end());
    if (!right.columns) shape.columns.reset();
    if (shape.columns)
      for (const std::string& name : *right.columns) add_column(shape, name);
  }
  void operator()(const spl2::InputLookupCommand&) { open(ResultType::kAggregate); }
  void operator()(const spl2::AppendCommand& command) {
    shape = either(std::move(shape), shape_of(*command.sub, cte));
  }
  void operator()(const spl2::MultisearchCommand& command) {
    shape = shape_of(*command.subs.front(), cte);
    for (std::size_t i = 1; i < command.subs.size(); ++i)
      shape = either(std::move(shape), shape_of(*command.subs[i], cte));
  }
};

}  // namespace

Shape shape_after(const spl2::Command& command, Shape before, const ShapeOfCte& cte) {
  After after{command, std::move(before), cte};
  std::visit(after, command.node);
  return std::move(after.shape);
}

Shape shape_of(const spl2::Pipeline& pipeline, const ShapeOfCte& cte) {
  Shape shape;
  bool first = true;
  for (const spl2::SourceName& source : pipeline.sources) {
    const Shape from = source.cte ? cte(source.name) : Shape{};
    shape = first ? from : either(std::move(shape), from);
    first = false;
  }
  for (const spl2::Command& command : pipeline.commands)
    shape = shape_after(command, std::move(shape), cte);
  return shape;
}

std::vector<Shape> shapes_along(const spl2::Pipeline& pipeline,
                                const std::vector<spl2::SourceName>& sources,
                                const ShapeOfCte& cte) {
  spl2::Pipeline start;
  start.sources = sources;
  std::vector<Shape> shapes{shape_of(start, cte)};
  for (const spl2::Command& command : pipeline.commands)
    shapes.push_back(shape_after(command, shapes.back(), cte));
  return shapes;
}

CteShapes::CteShapes(const spl2::Query& query) {
  // Each reads only those before it.
  for (const spl2::Cte& cte : query.ctes)
    shapes_.emplace(cte.name, shape_of(*cte.pipeline, lookup()));
}

ShapeOfCte CteShapes::lookup() const {
  return [this](const std::string& name) {
    const auto known = shapes_.find(name);
    return known == shapes_.end() ? Shape{} : known->second;
  };
}

}  // namespace lynxdb::query
