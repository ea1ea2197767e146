#include "platform/io/range_cache_flights.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "platform/base/parallel.h"
#include "platform/base/runtime.h"
#include "platform/base/stop_scope.h"
#include "platform/io/block_files.h"
#include "platform/io/byte_ranges.h"
#include "platform/io/memory_blocks.h"

namespace lynxdb::io {
namespace {

constexpr std::size_t kExtraRequestsPerCallMax = 31;
constexpr std::size_t kExtraRequestsMax = 64;
// How often a reader that waits for another's request checks whether it must stop.
constexpr std::chrono::milliseconds kFlightLook{20};

}  // namespace

std::vector<ByteRange> RangeFlights::plan(Object object, const std::vector<ByteRange>& ranges,
                                          std::vector<FlightPtr>& others) const {
  std::vector<ByteRange> missing = memory_.missing(object, ranges);
  if (!missing.empty()) missing = files_.missing(object, missing);
  if (const auto under_way = flights_.find(object.key); under_way != flights_.end()) {
    for (const FlightPtr& flight : under_way->second) {
      const auto is_served = [&](ByteRange range) {
        return overlap(range, flight->range).size > 0;
      };
      if (flight->object_bytes != object.size_bytes || std::ranges::none_of(missing, is_served))
        continue;
      missing = without(missing, flight->range);
      others.push_back(flight);
    }
  }
  return join_into_requests(std::move(missing));
}

RangeFlights::Claim RangeFlights::claim(Object object, const std::vector<ByteRange>& ranges) {
  Claim claim;
  const base::MutexLock lock(mutex_);
  for (const ByteRange request : plan(object, ranges, claim.others)) {
    const FlightPtr& flight = claim.own.emplace_back(std::make_shared<Flight>());
    flight->object_bytes = object.size_bytes;
    flight->range = request;
    flights_[std::string(object.key)].push_back(flight);
  }
  return claim;
}

std::vector<ByteRange> RangeFlights::requests_for(Object object,
                                                  const std::vector<ByteRange>& ranges) const {
  std::vector<FlightPtr> others;
  const base::MutexLock lock(mutex_);
  return plan(object, ranges, others);
}

Result<> RangeFlights::send(Object object, std::vector<FlightPtr> flights, Observer* observer) {
  if (flights.empty()) return {};
  std::size_t extra = std::min(flights.size() - 1, kExtraRequestsPerCallMax);
  {
    const base::MutexLock lock(mutex_);
    extra = std::min(extra, kExtraRequestsMax - extra_requests_);
    extra_requests_ += extra;
  }
  Result<> sent = base::run_in_parallel(flights.size(), 1 + extra, [&](std::size_t i) {
    const FlightPtr flight = std::exchange(flights[i], nullptr);  // Frees its bytes early.
    return send_one(object, *flight, observer);
  });
  const base::MutexLock lock(mutex_);
  extra_requests_ -= extra;
  for (const FlightPtr& unsent : flights)
    if (unsent != nullptr) give_up(object, *unsent, std::nullopt);
  return sent;
}

Result<> RangeFlights::send_one(Object object, Flight& flight, Observer* observer) {
  std::optional<Error> error = refusal_();
  if (!error) {
    if (observer != nullptr) observer->requested(object.key, flight.range);
    Result<std::string> bytes = store_.get(object.key, flight.range);
    if (bytes) {
      if (observer != nullptr) observer->received(bytes->size());
      flight.bytes = *std::move(bytes);
      land(object, flight, observer != nullptr ? observer->reader() : 0);
      return {};
    }
    error = bytes.error();
  }
  // That this reader has to stop does not concern the others.
  const bool is_stopping = base::must_stop();
  const base::MutexLock lock(mutex_);
  give_up(object, flight, is_stopping ? std::nullopt : error);
  return *std::move(error);
}

// Those who wait for the bytes do not wait for the disk.
void RangeFlights::land(Object object, Flight& flight, std::uint64_t reader) {
  fetched_blocks_ += memory_.write(object, flight.range.offset, flight.bytes, reader);
  {
    const base::MutexLock lock(mutex_);
    flight.has_ended = true;
    flight.ended.notify_all();
  }
  files_.write(object, flight.range.offset, flight.bytes, reader);
  {
    const base::MutexLock lock(mutex_);
    withdraw(object, flight);
    if (!flight.is_forgotten) return;
  }
  files_.forget(object.key);
  memory_.forget(object.key);
}

void RangeFlights::give_up(Object object, Flight& flight, std::optional<Error> error) {
  withdraw(object, flight);
  flight.error = std::move(error);
  flight.has_ended = true;
  flight.ended.notify_all();
}

void RangeFlights::withdraw(Object object, const Flight& flight) {
  if (flight.is_forgotten) return;
  const auto under_way = flights_.find(object.key);
  std::erase_if(under_way->second, [&](const FlightPtr& other) { return other.get() == &flight; });
  if (under_way->second.empty()) flights_.erase(under_way);
}

Result<> RangeFlights::await(Flight& flight) {
  const base::MutexLock lock(mutex_);
  while (!flight.has_ended) {
    if (base::must_stop()) return Error{ErrorCode::kTimeout, "no answer in time"};
    flight.ended.wait_until(mutex_, base::steady_now() + kFlightLook);
  }
  if (flight.error) return *flight.error;
  return {};
}

void RangeFlights::forget(std::string_view key) {
  const base::MutexLock lock(mutex_);
  const auto under_way = flights_.find(key);
  if (under_way == flights_.end()) return;
  for (const FlightPtr& flight : under_way->second) flight->is_forgotten = true;
  flights_.erase(under_way);
}

}  // namespace lynxdb::io
