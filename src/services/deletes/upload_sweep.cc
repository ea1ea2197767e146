#include "services/deletes/upload_sweep.h"

#include <utility>

namespace lynxdb::deletes {

Result<bool> UploadSweep::step(io::ObjectStore& objects, const base::Clock& clock) {
  const base::Clock::Monotonic now = clock.monotonic();
  std::map<std::string, Progress> left;
  for (const io::ObjectInfo& upload : TRY(objects.unfinished_uploads())) {
    if (watched_ && !watched_->contains(upload.key)) continue;
    Progress progress{upload.size_bytes, now};
    if (watched_ && watched_->at(upload.key).size_bytes == upload.size_bytes)
      progress = watched_->at(upload.key);
    if (now - progress.since < kAbandonedAfter)
      left.emplace(upload.key, progress);
    else
      TRY(objects.abort_upload(upload.key));
  }
  watched_.reset();
  if (!left.empty()) watched_ = std::move(left);
  return !watched_;
}

}  // namespace lynxdb::deletes
