// Plans changes to stored definitions, and commits them in one metadata command.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/metadata_store.h"
#include "services/catalog/definition.h"
#include "services/catalog/kinds/index.h"

namespace lynxdb::spl2 {
struct Command;
}  // namespace lynxdb::spl2

namespace lynxdb::catalog {

struct Change {
  enum class Action : std::uint8_t { kCreate, kUpdate, kDelete, kUnchanged };

  Action action = Action::kUnchanged;
  const Kind* kind = nullptr;
  std::string name{};
  metadata::RecordPtr before{};  // Null if it did not exist.
  std::string text{};
  std::uint64_t revision = 0;  // As stored when edit() returns; 0 if it does not exist.
  std::string ownership{};
  std::string attributes{};
  std::string_view reason{};  // Of an update that keeps the text, unless `apply` takes it over.
};

std::string_view to_string(Change::Action action);

struct Plan {
  std::vector<Change> changes;
  std::vector<std::string> warnings;
  std::vector<std::string> notes;
  bool is_destructive = false;
  bool is_stale = false;  // The precondition failed, and nothing was changed.

  // The same for a dry run and a later edit only if they change the same revisions.
  std::string fingerprint() const;
};

// The events that are in no segment yet, as one entry for each index.
using ReadUnflushed = std::function<std::vector<metadata::SegmentEntry>()>;

// The caller has checked the permissions.
struct Edit {
  // A change to who owns or reads the definitions in `puts`. Their stored texts stay.
  enum class Handover : std::uint8_t { kNone, kAdopt, kShare, kUnshare };

  std::string audience{};
  std::vector<Definition> puts{};
  std::vector<Definition> deletes{};  // Without text.
  // Also deletes definitions of these kinds that came from apply and are not in `puts`.
  std::vector<const Kind*> pruned{};
  bool from_apply = false;
  bool dry_run = false;
  // The command commits only if the revisions that this saw are still current.
  std::function<bool(const Plan&)> precondition{};
  ReadLogEnd log_end{};  // For Proposal.
  ReadUnflushed unflushed{};
  FlushEvents flush{};
  // For Kind::is_open_to(), which must hold before and after each change.
  const auth::Rights* rights = nullptr;
  // Asked while the change is checked. Once its commit has begun, it runs to its end.
  std::function<bool()> is_abandoned{};
  const auth::Access* editor = nullptr;  // Becomes the author. Null: keys are off.
  Handover handover = Handover::kNone;
  // Of an undo: the ownership of the restored version. Its rules get their roles back, unless the
  // editor is a member and so gives them its own.
  std::string restored_ownership{};
  // The only put brings back a deleted definition, with any data that its kind has kept.
  bool undrops = false;
  // The only put is the only delete under a new name, and keeps its ownership and attributes.
  bool renames = false;
  // Whether the editor may save a search that has this writing command. Empty: it may.
  std::function<Result<>(const spl2::Command&)> check_write{};
  // Whether the editor may schedule a search that writes. Empty: it may.
  std::function<Result<>()> check_scheduled_write{};
};

// Blocks, and plans again after a concurrent change. `catch_up` brings the store's state up to
// date. Errors: kNotFound (of a delete or handover), kConflict (quota), kForbidden, kUnavailable,
// kCancelled, and those of Kind::preview and check_search_queries().
Result<Plan> edit(metadata::MetadataStore& store, const std::function<Result<>()>& catch_up,
                  const Edit& request, const config::ServerConfig& config, std::int64_t now_ns);

Error missing_definition(const Kind& kind, std::string_view name);

}  // namespace lynxdb::catalog
