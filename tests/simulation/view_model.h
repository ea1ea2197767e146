// What a materialised view that is keyed by the events' markers must count. It differs from a query
// of the events in keeping those that are gone. It shares no code with the product.
#pragma once

#include <map>
#include <set>
#include <vector>

#include "tests/simulation/model.h"

namespace lynxdb::simulation {

// What the metadata shows of a view.
struct ViewStatus {
  struct Uncorrected {
    std::size_t deletion = 0;  // Its position in Model::deletions().
    std::int64_t from_ns = 0;
    std::int64_t to_ns = 0;
  };

  bool is_built = true;
  bool has_next_version = false;
  bool is_failing = false;
  Time paused_at = kNever;             // When that was requested.
  std::set<std::size_t> correcting{};  // The deletions that it has yet to apply.
  std::vector<Uncorrected> uncorrected{};

  bool is_uncorrected(std::size_t deletion, const Event& event) const;
};

struct ViewReading {
  Reading reading{};  // Has each event as often as it was counted.
  ViewStatus status{};
};

// One view, from its creation until it is dropped.
class ViewModel {
 public:
  struct Options {
    bool has_delete_keys = false;  // It groups by all that deletes select by.
    Time retention = kNever;
    const ViewModel* source = nullptr;
  };

  explicit ViewModel(const Options& options) : options_(options) {}

  void observe(const ViewStatus& status, Time now);
  // What a built view has counted must stay, even if its backfill could have missed it.
  void note_read(const ViewReading& read);
  Verdict judge(const Model& model, const ViewReading& read) const;

 private:
  // While a view is paused or failing, expiry does not wait for it.
  struct Lapse {
    Time from{};  // Events that were committed earlier are safe.
    Time until = kNever;
  };

  bool may_have_gone_uncounted(const Model& model, EventId id, const Reading& reading) const;
  bool backfill_may_miss(const Model& model, EventId id) const;
  bool counted_only_after(const Model& model, EventId id, Time moment) const;
  bool may_lack(const Model& model, EventId id, const ViewReading& read) const;

  const Options options_;
  Time built_at_ = kNever;
  std::vector<Lapse> lapses_;
  std::map<EventId, Time> first_read_at_;
  std::map<EventId, Time> lacked_at_;  // When the last read before that one began.
  Time last_read_at_{};
};

}  // namespace lynxdb::simulation
