#include "query/scan/fetch_account.h"

#include <atomic>
#include <utility>

#include "query/execution/cpu_turns.h"
#include "query/execution/query_scopes.h"

namespace lynxdb::scan {
namespace {

// A query that fills the result cache scans each segment separately, but is one long scan.
std::uint64_t reader_id_of(event::ScanCounters& counters) {
  static std::atomic<std::uint64_t> last{0};
  std::uint64_t unset = 0;
  counters.fetch_reader.compare_exchange_strong(unset, ++last);
  return counters.fetch_reader;
}

}  // namespace

FetchAccount::FetchAccount(event::ScanCounters& counters)
    : counters_(counters), id_(reader_id_of(counters)) {}

bool FetchAccount::is_new(std::string_view key, std::uint64_t offset) {
  const auto block = static_cast<std::size_t>(offset / io::RangeCache::kBlockBytes);
  const base::MutexLock lock(mutex_);
  auto known = met_.find(key);
  if (known == met_.end()) known = met_.try_emplace(std::string(key)).first;
  std::vector<bool>& blocks = known->second;
  if (block >= blocks.size()) blocks.resize(block + 1);
  if (blocks[block]) return false;
  blocks[block] = true;
  return true;
}

void FetchAccount::set_waiting(bool is_waiting) {
  const base::MutexLock lock(mutex_);
  const auto now = std::chrono::steady_clock::now();
  const auto waited = std::chrono::duration_cast<std::chrono::microseconds>(
      now - std::exchange(waiting_since_, now));
  if (waiting_ > 0) counters_.fetch_wait_us += static_cast<std::uint64_t>(waited.count());
  waiting_ = is_waiting ? waiting_ + 1 : waiting_ - 1;
}

FetchScope::FetchScope(FetchAccount& account, Reader reader)
    : account_(account),
      // A thread that reads ahead is no worker, whatever it calls.
      reader_(current() != nullptr && current()->reader_ == Reader::kAhead ? Reader::kAhead
                                                                           : reader),
      outer_(std::exchange(query::query_scopes.fetch, this)) {}

FetchScope::~FetchScope() { query::query_scopes.fetch = outer_; }

FetchScope* FetchScope::current() { return query::query_scopes.fetch; }

void FetchScope::found(std::string_view key, std::uint64_t offset) {
  if (account_.is_new(key, offset)) ++account_.counters_.fetch_cache_hits;
}

void FetchScope::requested(std::string_view key, io::ByteRange range) {
  ++account_.counters_.fetch_requests;
  for (std::uint64_t at = 0; at < range.size; at += io::RangeCache::kBlockBytes)
    account_.is_new(key, range.offset + at);
  account_.is_new(key, range.offset + range.size - 1);
}

void FetchScope::received(std::uint64_t bytes) { account_.counters_.fetch_bytes += bytes; }

void FetchScope::set_waiting(bool is_waiting) {
  for (const FetchScope* scope = this; is_waiting && scope != nullptr; scope = scope->outer_)
    if (scope->before_waiting_) scope->before_waiting_();
  query::TurnScope::leave();
  if (reader_ == Reader::kWorker) account_.set_waiting(is_waiting);
}

}  // namespace lynxdb::scan
