// materialize, views and dropview. The engine only parses them: a server's query route carries one
// out, and runs the query with the answer in its place. Anywhere else they are an error.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "data/event/event_batch.h"
#include "platform/base/error.h"
#include "query/spl2/ast.h"

namespace lynxdb::query {

struct ViewCommand {
  enum class Verb : std::uint8_t { kMaterialize, kViews, kDrop };

  Verb verb = Verb::kViews;
  std::string name{};  // Empty: all views.
  std::optional<std::string> retention{};

  bool writes() const { return verb != Verb::kViews || retention.has_value(); }
  // Of its answer.
  std::vector<std::string> columns() const;
  // Of one that writes, for messages: "dropview deletes the view 'x' and its history".
  std::string effect() const;
};

// Null for other commands.
const ViewCommand* as_view_command(const spl2::Command& command);
// The first one of the main pipeline, or null.
const spl2::Command* find_view_command(const spl2::Query& query);

// Both require find_view_command(query).
// What comes before the command, with macros and variables written out.
std::string text_before_view_command(const spl2::Query& query);
// The query with `rows` in place of the command and of all that comes before it.
spl2::Query with_view_answer(spl2::Query query, event::EventBatch rows);

Error misplaced_view_command(const ViewCommand& command);

}  // namespace lynxdb::query
