// How chart and top mark the groups beyond their limit: `eval kGroupState = if(true, STATE, KEY)`.
// compare finds the KEYs that either of its periods keeps, and replaces STATE so that both do.
#pragma once

#include <cstdint>

#include "query/spl2/expansion/rewriter.h"

namespace lynxdb::spl2 {

inline constexpr const char* kGroupState = "_state_of_group";
// Any state but the first says that the name OTHER is taken, if only in the other period.
inline constexpr std::int64_t kGroupKept = 0, kGroupKeptInBoth = 1, kGroupCut = 2;
inline constexpr std::uint64_t kTopAll = 1'000'000'000'000;  // For limit=0.

// Returns the condition that a row is cut.
inline ExprPtr add_cut(Rewriter& out, const ExprPtr& is_beyond, const Names& keys) {
  std::vector<ExprPtr> texts;
  for (const std::string& name : keys)  // No time is in both periods.
    if (name != "_time") texts.push_back(out.call("tostring", {out.field(name)}));
  const ExprPtr state = out.call("if", {is_beyond, out.value(kGroupCut), out.value(kGroupKept)});
  out.eval(kGroupState, out.call("if", {out.value(true), state, out.call("json_array", texts)}));
  return out.binary(out.field(kGroupState), Op::kEq, out.value(kGroupCut));
}

// Behind add_cut(): the condition that the name OTHER is taken.
inline ExprPtr add_any_cut(Rewriter& out) {
  out.add("eventstats",
          EventstatsCommand{{out.aggregate("max", out.field(kGroupState), "_any_cut")}, {}});
  return out.binary(out.field("_any_cut"), Op::kNe, out.value(kGroupKept));
}

}  // namespace lynxdb::spl2
