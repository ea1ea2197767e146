#include "node/node_context.h"

#include <unistd.h>

#include <array>

#include "platform/base/thread.h"

namespace lynxdb::node {

std::string host_name() {
  std::array<char, 256> name{};
  return ::gethostname(name.data(), name.size() - 1) == 0 ? name.data() : "localhost";
}

Result<> drop_segments(metadata::MetadataStore& metadata,
                       const std::vector<std::string>& object_keys, const Log& log) {
  for (const std::string& key : object_keys) {
    metadata::DropSegments command;
    std::uint64_t events = 0;
    for (const auto& [id, segment] : metadata.state()->segments) {
      if (segment->object_key != key) continue;
      command.removed.push_back(id);
      events += segment->rows;
    }
    if (command.removed.empty())
      return Error{ErrorCode::kNotFound, "there is no segment " + key,
                   "leave --drop-damaged-segment out: it may have been dropped already"};
    TRY(metadata.propose(command));
    log(Severity::kWarning,
        "dropped the segment " + key + ", and its " + std::to_string(events) + " events");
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
