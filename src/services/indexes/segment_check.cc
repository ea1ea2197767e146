#include "services/indexes/segment_check.h"

#include <chrono>

#include "platform/base/stop_scope.h"
#include "storage/backup/integrity.h"

namespace lynxdb::indexes {

void SegmentCheck::start() {
  thread_.start([this, is_first = true]() mutable {
    if (!std::exchange(is_first, false)) check();
    return std::chrono::minutes(10);
  });
}

void SegmentCheck::stop() {
  is_stopping_ = true;
  thread_.stop();
}

void SegmentCheck::check() {
  if (parts_.objects == nullptr || (parts_.is_in_charge && !parts_.is_in_charge())) return;
  const auto catch_up = [this]() -> Result<> {
    if (!parts_.catch_up || parts_.catch_up()) return {};
    return Error{ErrorCode::kUnavailable, "this node cannot reach the metadata leader"};
  };
  const backup::LiveStore store{*parts_.objects, parts_.metadata, catch_up,
                                [this] { return is_stopping_.load(); }};
  const base::StopScope scope(store.is_cancelled);
  if (!backup::verify_segments(store, {.quick = true})) return;
  if (const auto found = backup::damage_report(*parts_.metadata.state()))
    parts_.log(base::Severity::kError, found->message + "; " + found->suggestion);
}

}  // namespace lynxdb::indexes
