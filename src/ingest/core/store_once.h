// Chooses the rules for a request so that it is stored once across feature level 8 (rules.h).
//
// For one deduplication window after the upgrade, a request is first read under the legacy rules,
// and the partitions that it would have gone to are asked about it. If any of them has its batch,
// it is completed under the legacy rules. Otherwise the current ones apply.
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include "ingest/core/ingester.h"
#include "ingest/core/observer.h"
#include "ingest/core/origin.h"

namespace lynxdb::ingest {

// `attempt(origin, done)` calls store_lines, store_documents or store_records. It may be called a
// second time, later and on a worker, so it must own its input.
// `has_other_ids`: the request may be recognised by more than Origin::batch_id.
template <typename Outcome, typename Attempt>
void store_once(Ingester& ingester, Origin origin, bool has_other_ids, Attempt attempt,
                std::function<void(const Outcome&)> done) {
  observe(origin.observer, done);
  const RulesInForce now = ingester.rules();
  const bool has_ids = has_other_ids || !origin.batch_id.empty();
  origin.rules = now.pinned();
  if (has_ids && now.is_legacy) origin.rules.kind = Rules::Kind::kLegacy;
  if (!has_ids || !now.needs_probe) return attempt(std::move(origin), std::move(done));

  origin.rules.earlier = std::make_shared<EarlierAttempt>();
  const auto kept = std::make_shared<Attempt>(std::move(attempt));
  Origin probe = origin;
  probe.rules = {.kind = Rules::Kind::kProbe, .earlier = origin.rules.earlier};
  probe.observer = nullptr;
  (*kept)(std::move(probe), [&ingester, kept, origin, done](const Outcome& probed) {
    ingester.run_soon([kept, next = origin, done, refusal = probed.refusal]() mutable {
      // What the legacy rules refuse for good was never stored under them.
      if (refusal && is_for_now(refusal->reason)) return done(Outcome{.refusal = refusal});
      if (next.rules.earlier->has_batch) next.rules = {.kind = Rules::Kind::kPinnedLegacy};
      (*kept)(std::move(next), done);
    });
  });
}

}  // namespace lynxdb::ingest
