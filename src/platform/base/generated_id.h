// Batch ids that a server makes up so that it can retry its own writes. Each id also says which
// earlier ids of its generator will never be retried, so that replicas can forget those.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

namespace lynxdb::base {

struct GeneratedId {
  std::uint64_t generator = 0;  // Random.
  std::uint64_t sequence = 0;
  std::uint64_t finished_below = 0;  // Sequences.
};

// Nullopt for a client's id. Ignores a suffix, such as the number of a part.
std::optional<GeneratedId> parse_generated_id(std::string_view id);

// Thread-safe.
class IdGenerator {
 public:
  // Keep it as long as the id may be retried. It may outlive the generator.
  using Lease = std::shared_ptr<const std::string>;

  IdGenerator();
  Lease next();

 private:
  struct State;
  std::shared_ptr<State> state_;
};

}  // namespace lynxdb::base
