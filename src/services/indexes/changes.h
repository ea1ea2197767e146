// What operators do to indexes. A dry run takes the same steps on a snapshot that is not stored.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "services/catalog/kinds/index.h"
#include "services/indexes/retention_manager.h"

namespace lynxdb::indexes {

struct ChangeRequest {
  std::string pattern{};
  bool is_dry_run = false;
  bool skips_grace = false;
  Unflushed unflushed{};  // Only counted.
  catalog::FlushEvents flush{};
};

struct Outcome {
  Losses deletions{};
  Losses restored{};
  bool is_destructive = false;  // Even if no event that is stored now is affected.
  std::int64_t effective_ns = 0;
  std::vector<std::string> warnings{};
  bool is_irreversible = false;  // It makes events immutable, or keeps them so for longer.
};

// `settings` is YAML or JSON with the keys of an index definition. A missing one stays as it is,
// and null or "default" removes it.
Result<Outcome> set_limits(RetentionManager& manager, const ChangeRequest& request,
                           std::string_view settings);

// Hides what is in segments, so flush first. Errors: kNotFound.
Result<Outcome> drop(RetentionManager& manager, const ChangeRequest& request);
// Undoes the latest drop of each matching index. Errors: kNotFound.
Result<Outcome> undrop(RetentionManager& manager, const ChangeRequest& request);

// An empty pattern means everything, including storage.max_size and a clock jump.
Result<Outcome> skip_grace(RetentionManager& manager, const ChangeRequest& request);

}  // namespace lynxdb::indexes
