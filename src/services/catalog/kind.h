// How a kind of definition is declared. A kind is one file in kinds/ and one line in kinds.cc; the
// catalog supplies its storage, routes, commands, permissions and audit records.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "consensus/metadata/state.h"
#include "platform/base/result.h"
#include "services/auth/permission.h"
#include "services/catalog/document.h"

namespace lynxdb::auth {
class Access;
class Rights;
}  // namespace lynxdb::auth

namespace lynxdb::config {
struct ServerConfig;
}  // namespace lynxdb::config

namespace lynxdb::catalog {

// The next offset of each partition: what is acknowledged later lies beyond it.
using ReadLogEnd = std::function<Result<std::vector<std::uint64_t>>()>;

// A proposed change, with all definitions of the request applied together.
struct Proposal {
  const metadata::State& state;  // Before the change.
  const metadata::Records& after;
  const config::ServerConfig& config;  // As last reloaded.
  std::int64_t now_ns = 0;
  ReadLogEnd log_end{};         // Empty in a dry run.
  std::string_view audience{};  // Of every definition that changes, unless its kind is global.
  const auth::Access* editor = nullptr;  // Null: unrestricted.
  std::string_view undropped{};          // The name of the definition that Edit::undrops is about.
};

struct Effects {
  std::vector<std::string> notes{};  // Sentences for the user, such as what would be lost.
  bool is_destructive = false;       // `lynxdb apply` asks first.
  // Changes of internal records, committed atomically with the definitions.
  std::vector<metadata::RecordChange> records{};
  std::vector<std::string> warnings{};  // Shown even if the dry run did not have them.
};

// A definition whose secrets have been taken out of its text.
struct Sealed {
  std::string text{};           // Stored as the body, so it is all that any reader sees.
  std::string secrets{};        // Stored as the record's attributes.
  bool writes_secrets = false;  // The text had a secret, and not only placeholders.
};

struct Kind {
  // Also the top-level key that names a definition, as in `index: web-*`.
  std::string_view name;
  // If `write` is open to restricted keys, each audience has its own definitions.
  auth::Permission read = auth::Permission::kMonitor;
  auth::Permission write = auth::Permission::kCluster;
  // Validates a document, including its name, without a server. Appends any warnings.
  Result<> (*check)(const Node& document, Warnings& warnings) = nullptr;
  // Optional. Runs on the server whenever definitions of this kind would change, dry runs included,
  // and must have no side effects. An error refuses the whole request.
  Result<Effects> (*preview)(const Proposal& proposal) = nullptr;
  // Optional: a top-level key that lists definitions, each with a `name`, as Prometheus' `groups`
  // does. Each item is checked and stored as a document whose list has only that item.
  std::string_view list_key{};
  // Top-level keys that may stand beside that list, and then apply to each of its items.
  std::span<const std::string_view> file_keys{};
  // Optional: the name of a definition, from its document and the name that is written there.
  std::string (*qualified_name)(const Node& document, const std::string& written) = nullptr;
  bool is_shareable = false;    // Its owners can let everyone read a definition.
  bool allows_slashes = false;  // In names, which URLs must then escape.
  // Optional: whether a caller with the permissions above may see and change this one definition,
  // and the rule in words, for a refusal.
  bool (*is_within)(const auth::Rights& rights, std::string_view text) = nullptr;
  std::string_view limits{};
  // Optional: takes the secrets out of a checked text. `stored` are those that the definition has
  // now, if any, which the text may keep.
  Result<Sealed> (*seal)(std::string_view text, std::string_view stored) = nullptr;

  // All callers share one set of definitions, whatever their audience.
  bool is_global() const { return write >= auth::Permission::kMonitor; }
  std::string_view audience_for(std::string_view of_caller) const {
    return is_global() ? std::string_view() : of_caller;
  }
  // Null `rights`: keys are off.
  bool is_open_to(const auth::Rights* rights, std::string_view text) const {
    return rights == nullptr || is_within == nullptr || is_within(*rights, text);
  }
};

using Kinds = std::span<const Kind>;

Kinds builtin_kinds();

}  // namespace lynxdb::catalog
