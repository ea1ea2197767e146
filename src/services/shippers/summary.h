// What is known about recent shippers: as one node keeps it, sends it to another, and shows it.
#pragma once

#include <compare>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "platform/base/result.h"

namespace lynxdb::shippers {

// What tells one shipper from another. "" = none or unknown.
struct Identity {
  std::string protocol{};
  std::string client{};  // IP address.
  std::string agent{};   // User-Agent.
  std::string key_id{};
  std::string key_name{};

  friend std::strong_ordering operator<=>(const Identity&, const Identity&) = default;
};

// All refusals with one cause; the texts are those of the latest.
struct Refusals {
  std::string cause{};
  std::string message{};
  std::string remedy{};
  bool is_retryable = false;
  std::uint64_t count = 0;
  std::uint64_t events = 0;  // A request that is refused unread adds none.
  std::int64_t last_seen_ns = 0;
};

struct Summary {
  // Beyond these limits the least recent cause or name is dropped. The totals stay exact.
  static constexpr std::size_t kCausesMax = 6;
  static constexpr std::size_t kNamesMax = 8;

  Identity identity{};
  std::uint64_t events = 0;
  std::uint64_t events_last_minute = 0;
  std::uint64_t refused_events = 0;
  std::uint64_t refused_requests = 0;
  std::int64_t first_seen_ns = 0;
  std::int64_t last_seen_ns = 0;
  std::int64_t last_accepted_ns = 0;  // 0: never.
  std::vector<std::string> indexes{};
  std::vector<std::string> sources{};
  std::vector<Refusals> refusals{};  // Latest first.
  std::vector<std::string> nodes{};  // Set by merge().
  std::string warning{};             // About something that was accepted.
};

void add_name(std::vector<std::string>& names, std::string_view name);
void add_refusals(Summary& summary, Refusals more);

struct NodeReport {
  std::string node{};
  std::uint64_t evicted = 0;  // Shippers dropped because the table was full.
  std::vector<Summary> shippers{};
};

// docs/formats/live.md
std::string encode_report(const NodeReport& report);
// Any bytes. Errors: kCorruption.
Result<NodeReport> decode_report(std::string_view bytes);

// One summary per shipper: the most recently refused first, then the others by identity.
std::vector<Summary> merge(const std::vector<NodeReport>& reports);

std::string summary_json(const Summary& summary);

}  // namespace lynxdb::shippers
