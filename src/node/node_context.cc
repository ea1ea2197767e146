#include "node/node_context.h"

#include <unistd.h>

#include <algorithm>
#include <array>

#include "consensus/metadata/immutable.h"
#include "consensus/metadata/live_objects.h"
#include "platform/base/thread.h"
#include "storage/backup/transfer.h"

namespace lynxdb::node {

std::string host_name() {
  std::array<char, 256> name{};
  return ::gethostname(name.data(), name.size() - 1) == 0 ? name.data() : "localhost";
}

Result<> drop_segments(metadata::MetadataStore& metadata, io::ObjectStore& objects,
                       const std::vector<std::string>& object_keys, const Log& log) {
  for (const std::string& key : object_keys) {
    const metadata::StatePtr state = metadata.state();
    const auto found = std::ranges::find_if(
        state->segments, [&](const auto& entry) { return entry.second->object_key == key; });
    if (found == state->segments.end())
      return Error{ErrorCode::kNotFound, "there is no segment " + key,
                   "leave --drop-damaged-segment out: it may have been dropped already"};
    const metadata::SegmentPtr& segment = found->second;
    backup::Progress unused;
    if (is_immutable(state->records, segment->index) &&
        TRY(check_object(backup::object_of(*segment), objects, key, unused)) ==
            backup::Fault::kNone)
      return Error{
          ErrorCode::kConflict,
          "the segment " + key + " is intact, and the index '" + segment->index + "' is immutable",
          "leave --drop-damaged-segment out; `lynxdb verify` lists what is damaged"};
    for (const metadata::Command& command : plan_loss(*state, {&segment, 1}))
      TRY(metadata.propose(command));
    log(Severity::kWarning,
        "dropped the segment " + key + ", and its " + std::to_string(segment->rows) + " events");
  }
  return {};
}

Result<> flush_in_time(storage::Store& store, io::ObjectStore& objects, config::Duration limit) {
  const base::Future<bool> flushed;
  const base::Thread watch([&] {
    if (!flushed.wait_until(base::steady_now() + limit)) objects.cancel();
  });
  Result<> result = store.flush_now();
  if (result) result = store.mirror_now();
  flushed.set_value(true);
  return result;
}

void release_lease(storage::Store& store, io::ObjectStore& objects, const Log& log) {
  const base::Future<Result<>> released;
  const base::Thread releasing([&] { released.set_value(store.release_lease()); });
  if (!released.wait_until(base::steady_now() + std::chrono::seconds(3))) objects.cancel();
  if (!released.get())
    log(Severity::kWarning,
        "could not release the lease in the object store; it expires within a minute");
}

}  // namespace lynxdb::node
