// Who sent which records of a batch, for ports whose senders share batches.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/api_key.h"
#include "ingest/core/records.h"
#include "services/shippers/registry.h"

namespace lynxdb::shippers {

struct Sender {
  std::string address{};
  metadata::ApiKeyPtr key{};

  friend bool operator==(const Sender&, const Sender&) = default;
};

class BatchSenders {
 public:
  // The batch now has `records`; those added since the last call came from `sender`.
  void extend(const Sender& sender, std::size_t records);

  // Records each sender's share of `outcome`.
  void report(Registry& registry, std::string_view protocol, std::string_view index,
              const ingest::RecordsOutcome& outcome) const;

 private:
  struct Run {
    Sender sender;
    std::size_t end = 0;
  };
  std::vector<Run> runs_;
};

}  // namespace lynxdb::shippers
