#include "node/damage_watch.h"

#include <chrono>

#include "consensus/metadata/live_objects.h"
#include "platform/base/stop_scope.h"
#include "storage/backup/transfer.h"

namespace lynxdb::node {

void DamageWatch::start() {
  thread_.start([this] {
    const auto must_stop = [this] { return is_stopping_.load(); };
    const base::StopScope scope(must_stop);
    check();
    return std::chrono::seconds(5);
  });
}

void DamageWatch::check() {
  constexpr int kObjectsPerCheck = 16;
  // A copy can keep the modification time, so unchanged objects are also read now and then.
  constexpr std::chrono::hours kRereadInterval{1};
  const auto oldest = clock_.monotonic() - kRereadInterval;
  std::erase_if(readings_, [&](const auto& entry) { return entry.second.time <= oldest; });
  const auto damaged = segments_.suspects();
  if (damaged.empty()) return;
  int checked = 0;
  for (const metadata::SegmentPtr& object : metadata::live_objects(*metadata_.state()).objects) {
    if (object->id < next_ || !damaged.contains(object->object_key)) continue;
    next_ = object->id;
    if (is_stopping_ || ++checked > kObjectsPerCheck) return;
    (void)recheck(*object);  // On an error, the problem stays reported.
  }
  next_ = metadata::SegmentId(0);
}

Result<> DamageWatch::recheck(const metadata::SegmentEntry& object) {
  const std::string& key = object.object_key;
  const io::ObjectInfo info = TRY(objects_.head(key));
  const auto last = readings_.find(key);
  if (last != readings_.end() && last->second.modified_ns == info.modified_ns) return {};
  backup::Progress unused;
  const auto fault = TRY(backup::check_object(backup::object_of(object), objects_, key, unused));
  readings_[key] = {info.modified_ns, clock_.monotonic()};
  if (fault == backup::Fault::kNone)
    segments_.forget_damage(key);
  else
    segments_.note_damage(key);
  return {};
}

}  // namespace lynxdb::node
