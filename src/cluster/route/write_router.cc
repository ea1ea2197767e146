#include "cluster/route/write_router.h"

#include <algorithm>
#include <atomic>
#include <limits>
#include <utility>

#include "platform/base/backoff.h"
#include "platform/base/check.h"
#include "platform/base/runtime.h"
#include "storage/store/shared_events.h"
#include "storage/store/write_scope.h"

namespace lynxdb::cluster {
namespace {

using std::chrono::milliseconds;

// Between two attempts: as long as it takes to elect somebody, at first less.
constexpr milliseconds kFirstPause{10};
constexpr milliseconds kLongestPause{200};
constexpr milliseconds kClockPause{10};
// A node that is silent must not keep a request from its next leader until the end.
constexpr milliseconds kAttemptMax{5000};
// What goes in one call: encoded, too, it stays below what a message may have
// (kRpcMessageBytesMax).
constexpr std::size_t kLegBytesMax = std::size_t{32} << 20U;

Error stopping() { return retriable("this node is stopping"); }

bool has_failed_for_now(const Result<storage::Appended>& outcome) {
  return !outcome && (outcome.error().code == ErrorCode::kUnavailable ||
                      outcome.error().code == ErrorCode::kTimeout);
}

bool is_refused_for_want_of_room(const Result<storage::Appended>& outcome) {
  return !outcome && outcome.error().code == ErrorCode::kOverloaded;
}

// A leader without room refuses a request as long as nothing of it is stored or may still be. Else
// its part has to wait: whoever sends all of it again without a batch id would have the rest twice.
bool has_to_wait_for_room(const AppendOutcomes& outcomes) {
  return std::ranges::any_of(outcomes, [](const auto& outcome) {
    return outcome.has_value() || has_failed_for_now(outcome);
  });
}

bool is_partly_stored(const AppendOutcomes& outcomes) {
  return std::ranges::any_of(outcomes, [](const auto& outcome) { return outcome.has_value(); });
}

// What to say when the wait for room was in vain.
void tell_of_the_stored_part(AppendOutcomes& outcomes) {
  if (!is_partly_stored(outcomes)) return;
  for (Result<storage::Appended>& outcome : outcomes)
    if (is_refused_for_want_of_room(outcome))
      outcome = Error{ErrorCode::kUnavailable,
                      "a part of the request is stored, and there is no room for the rest: " +
                          outcome.error().message,
                      "retry with the same batch id"};
}

}  // namespace

// What goes to one node in one call.
struct WriteRouter::Leg {
  JourneyPtr journey;  // Guarded by the router's mutex. Null: somebody has taken it.
  metadata::NodeId leader;
  std::vector<std::size_t> parts{};
  std::size_t bytes = 0;
};

// One request on its way. It belongs to one thread at a time: whoever sets it out, the last of its
// legs to land, whoever takes it from those that wait.
struct WriteRouter::Journey {
  std::vector<storage::AppendRequest> parts;
  AppendOutcomes outcomes;
  std::vector<std::size_t> open;          // Of `parts`: no final outcome yet.
  std::map<std::size_t, Error> refusals;  // Of the parts that had no room in the attempt before.
  std::vector<std::size_t> part_bytes;
  std::size_t bytes = 0;
  Deadline deadline;
  Done done;
  bool is_first_attempt = true;
  base::Backoff backoff{kFirstPause, kLongestPause};
  metadata::Version version = 0;    // Whose news it knows.
  std::uint64_t changes_known = 0;  // changes_of() that version.
  std::atomic<std::size_t> legs_left{0};

  // Guarded by the router's mutex.
  std::vector<LegPtr> legs;       // Queued in this attempt.
  std::optional<Deadline> again;  // It waits until then.
  bool has_place = false;         // Among those that wait; kept until it is done.

  // Has a partition that it waits for another leader, or other copies, than it knew of?
  bool hears_news(const metadata::State& state) {
    if (state.version <= version) return false;
    version = state.version;
    const std::uint64_t before = std::exchange(changes_known, changes_of(state));
    return changes_known > before;
  }

  // Grows with each of these changes.
  std::uint64_t changes_of(const metadata::State& state) const {
    std::uint64_t changes = 0;
    for (const std::size_t i : open) {
      const auto partition = state.partitions.find(parts[i].partition);
      if (partition != state.partitions.end()) changes += partition->second.partition_epoch;
    }
    return changes;
  }

  std::vector<storage::AppendRequest> requests_of(const Leg& leg) const {
    std::vector<storage::AppendRequest> requests;
    requests.reserve(leg.parts.size());
    for (const std::size_t i : leg.parts) requests.push_back(parts[i]);
    return requests;
  }

  void take_outcomes(const Leg& leg, AppendOutcomes of_leg) {
    for (std::size_t k = 0; k < leg.parts.size(); ++k)
      outcomes[leg.parts[k]] = std::move(of_leg[k]);
  }

  // An attempt that the deadline cuts short has learnt nothing, so the refusal before it stands.
  // Not while nothing is stored: a plain refusal would promise that this attempt stored nothing
  // either.
  void recall_refusals() {
    if (base::steady_now() >= deadline && is_partly_stored(outcomes))
      for (const auto& [i, refusal] : refusals)
        if (has_failed_for_now(outcomes[i])) outcomes[i] = refusal;
    refusals.clear();
    for (const std::size_t i : open)
      if (is_refused_for_want_of_room(outcomes[i])) refusals.emplace(i, outcomes[i].error());
  }

  Deadline end_of_attempt() const { return std::min(deadline, base::steady_now() + kAttemptMax); }

  // Where the open parts go. Those that would not be committed go once: the leader may know them
  // from an earlier request.
  std::map<metadata::NodeId, std::vector<std::size_t>> by_leader(
      const metadata::State& state) const {
    std::map<metadata::NodeId, std::vector<std::size_t>> led;
    for (const std::size_t i : open) {
      const auto partition = state.partitions.find(parts[i].partition);
      if (partition == state.partitions.end()) continue;
      const metadata::Replication& copies = partition->second.copies;
      if (copies.leader && (is_first_attempt || copies.isr.size() >= state.min_isr))
        led[*copies.leader].push_back(i);
    }
    return led;
  }
  std::uint64_t sequence = 0;  // From 1 on, once it is admitted.
};

WriteRouter::WriteRouter(ClusterMetadata& metadata, DataCalls& calls, AppendHere here,
                         WriteRouterOptions options)
    : metadata_(metadata),
      calls_(calls),
      options_(std::move(options)),
      forwarder_(calls, options_.own_name),
      here_(std::move(here), {.begun_max = options_.calls_max,
                              .waiting_max = options_.waiting_max,
                              .waiting_bytes_max = options_.waiting_bytes_max}),
      clock_([this] { run_clock(); }) {}

WriteRouter::~WriteRouter() {
  stop();
  clock_.join();
  forwarder_.fail_all();
  std::map<metadata::NodeId, Lane> lanes;
  {
    const base::MutexLock lock(mutex_);
    lanes.swap(lanes_);
  }
}

void WriteRouter::append(std::vector<storage::AppendRequest> parts, Done done) {
  const std::size_t count = parts.size();
  auto journey = std::make_shared<Journey>();
  for (const storage::AppendRequest& part : parts) {
    const storage::EventSlice& slice = part.encoded;
    journey->part_bytes.push_back(slice.events != nullptr ? slice.events->plain_bytes(slice.rows)
                                                          : part.batch.memory_bytes());
    journey->bytes += journey->part_bytes.back();
  }
  journey->parts = std::move(parts);
  journey->outcomes.assign(count, retriable("no node leads the events' partition"));
  for (std::size_t i = 0; i < count; ++i) journey->open.push_back(i);
  journey->deadline = base::steady_now() + options_.timeout;
  journey->done = std::move(done);
  if (const auto refusal = admit(journey)) return journey->done(AppendOutcomes(count, *refusal));
  const storage::WriteScope scope;
  set_out(journey);
}

std::optional<Error> WriteRouter::admit(const JourneyPtr& journey) {
  const base::MutexLock lock(mutex_);
  if (stopping_) return stopping();
  if (journeys_.size() >= options_.requests_max)
    return Error{ErrorCode::kOverloaded,
                 "too many requests are waiting for their partitions' leaders", "retry later"};
  journey->sequence = ++admitted_;
  journeys_.emplace(journey->sequence, journey);
  if (journeys_.size() == 1) changed_.notify_all();
  return std::nullopt;
}

// --- One attempt ---------------------------------------------------------------------------------

// All open parts, to all their leaders at the same time.
void WriteRouter::set_out(const JourneyPtr& journey) {
  const metadata::StatePtr state = metadata_.state();
  (void)journey->hears_news(*state);
  std::vector<LegPtr> legs;
  for (const auto& [leader, parts] : journey->by_leader(*state)) {
    LegPtr leg;
    for (const std::size_t i : parts) {
      const std::size_t bytes = journey->part_bytes[i];
      if (leg == nullptr || leg->bytes + bytes > kLegBytesMax)
        legs.push_back(leg = std::make_shared<Leg>(Leg{.journey = journey, .leader = leader}));
      leg->parts.push_back(i);
      leg->bytes += bytes;
    }
  }
  const bool is_first_attempt = std::exchange(journey->is_first_attempt, false);
  // One more than there are: they may land before the last has set out.
  journey->legs_left = legs.size() + 1;
  for (const LegPtr& leg : legs) {
    const auto node = state->nodes.find(leg->leader);
    const bool is_own = node != state->nodes.end() && node->second.name == options_.own_name;
    const auto done = [this, journey, leg](AppendOutcomes outcomes) {
      journey->take_outcomes(*leg, std::move(outcomes));
      land(journey);
    };
    if (is_own) {
      here_.append(journey->requests_of(*leg), leg->bytes, journey->end_of_attempt(), done);
      continue;
    }
    if (is_first_attempt &&
        forwarder_.forward(*state, {leg->leader, journey->requests_of(*leg), leg->bytes,
                                    journey->end_of_attempt(), done}))
      continue;
    const auto refusal = queue(leg);
    if (!refusal) continue;
    for (const std::size_t i : leg->parts) journey->outcomes[i] = *refusal;
    land(journey);
  }
  land(journey);
}

std::optional<Error> WriteRouter::queue(const LegPtr& leg) {
  base::ThreadPool* threads = nullptr;
  {
    const base::MutexLock lock(mutex_);
    if (stopping_) return stopping();
    Lane& lane = lanes_[leg->leader];
    Journey& journey = *leg->journey;
    if (!lane.queued.has_room(leg->bytes, options_.waiting_max, options_.waiting_bytes_max))
      return retriable("too much data is waiting for the leader of the events' partition");
    lane.queued.add(leg->bytes);
    journey.legs.push_back(leg);
    // Its queue is bounded by what is counted here.
    constexpr auto kAny = std::numeric_limits<std::size_t>::max();
    if (lane.threads == nullptr)
      lane.threads = std::make_unique<base::ThreadPool>(options_.calls_max, kAny);
    threads = lane.threads.get();
  }
  threads->submit([this, leg] {
    const JourneyPtr journey = begin(*leg);
    if (journey == nullptr) return;
    journey->take_outcomes(
        *leg, calls_.append(leg->leader, journey->requests_of(*leg), journey->end_of_attempt()));
    land(journey);
  });
  return std::nullopt;
}

WriteRouter::JourneyPtr WriteRouter::begin(Leg& leg) {
  const base::MutexLock lock(mutex_);
  return take(leg);
}

// Whoever gets the journey lets it land.
WriteRouter::JourneyPtr WriteRouter::take(Leg& leg) {
  JourneyPtr journey = std::exchange(leg.journey, nullptr);
  if (journey == nullptr) return nullptr;
  lanes_[leg.leader].queued.remove(leg.bytes);
  return journey;
}

void WriteRouter::land(const JourneyPtr& journey) {
  const std::size_t legs = journey->legs_left--;
  LYNXDB_CHECK(legs > 0);
  if (legs == 1) come_back(journey);
}

void WriteRouter::come_back(const JourneyPtr& journey) {
  journey->recall_refusals();
  const bool waits_for_room = has_to_wait_for_room(journey->outcomes);
  std::erase_if(journey->open, [&](std::size_t i) {
    const auto& outcome = journey->outcomes[i];
    return !has_failed_for_now(outcome) &&
           !(waits_for_room && is_refused_for_want_of_room(outcome));
  });
  if (journey->open.empty()) return finish(journey);
  if (const auto why = options_.hopeless()) {
    for (const std::size_t i : journey->open) journey->outcomes[i] = *why;
    return finish(journey);
  }
  if (!wait(*journey)) finish(journey);
}

void WriteRouter::finish(const JourneyPtr& journey) {
  {
    const base::MutexLock lock(mutex_);
    LYNXDB_CHECK(journeys_.erase(journey->sequence) == 1);  // It is answered once.
    if (journey->has_place) waiting_.remove(journey->bytes);
  }
  tell_of_the_stored_part(journey->outcomes);
  journey->done(std::move(journey->outcomes));
}

// --- Waiting -------------------------------------------------------------------------------------

// False: it is to be answered now.
bool WriteRouter::wait(Journey& journey) {
  const base::MutexLock lock(mutex_);
  LYNXDB_CHECK(!journey.again && journey.legs_left == 0);
  journey.legs.clear();
  const Deadline again = base::steady_now() + journey.backoff.next();
  if (stopping_ || again >= journey.deadline) return false;
  if (!journey.has_place) {
    if (!waiting_.has_room(journey.bytes, options_.waiting_max, options_.waiting_bytes_max))
      return false;
    journey.has_place = true;
    waiting_.add(journey.bytes);
  }
  journey.again = again;
  return true;
}

void WriteRouter::run_clock() {
  metadata::Version version = 0;
  while (has_company()) {
    const metadata::StatePtr state = metadata_.wait_beyond(version, kClockPause);
    version = state->version;
    for (const JourneyPtr& journey : take_due(*state)) set_out(journey);
    here_.end_late();
    forwarder_.fail_lost(*metadata_.state());
    call_off_late();
  }
}

// Sleeps while nothing is under way. False: there is nothing left to do.
bool WriteRouter::has_company() {
  const base::MutexLock lock(mutex_);
  while (journeys_.empty() && !stopping_) changed_.wait(mutex_);
  return !stopping_;
}

// Another leader is news, and worth trying at once.
std::vector<WriteRouter::JourneyPtr> WriteRouter::take_due(const metadata::State& state) {
  std::vector<JourneyPtr> due;
  const auto now = base::steady_now();
  const base::MutexLock lock(mutex_);
  for (const auto& [sequence, journey] : journeys_) {
    if (!journey->again) continue;
    const bool is_news = journey->hears_news(state);
    if (is_news) journey->backoff.reset();
    if (!is_news && now < *journey->again) continue;
    journey->again.reset();
    due.push_back(journey);
  }
  return due;
}

// A leg that waits for its node must not make its request wait beyond the deadline.
void WriteRouter::call_off_late() {
  std::vector<JourneyPtr> called_off;
  const auto now = base::steady_now();
  {
    const base::MutexLock lock(mutex_);
    for (const auto& [sequence, journey] : journeys_) {
      if (!stopping_ && now < journey->deadline) continue;
      for (const LegPtr& leg : journey->legs)
        if (JourneyPtr taken = take(*leg)) called_off.push_back(std::move(taken));
    }
  }
  for (const JourneyPtr& journey : called_off) land(journey);
}

void WriteRouter::stop() {
  std::vector<JourneyPtr> waiting;
  {
    const base::MutexLock lock(mutex_);
    stopping_ = true;
    changed_.notify_all();
    for (const auto& [sequence, journey] : journeys_)
      if (std::exchange(journey->again, std::nullopt)) waiting.push_back(journey);
  }
  for (const JourneyPtr& journey : waiting) finish(journey);
  here_.stop();
  call_off_late();
}

}  // namespace lynxdb::cluster
