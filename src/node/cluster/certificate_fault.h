// What certificates of the cluster port do to its nodes.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace lynxdb::node {

struct CertificateFault {
  std::string message{};  // For people; "": that of the node that was asked explains it.
  std::string advice{};
  std::optional<std::int64_t> since_ns{};  // When it ran out, if it did.
  bool keeps_apart = false;  // The node answers, and makes no connections with this one.
};
using CertificateFaults = std::map<std::string, CertificateFault>;  // By the node's name.

}  // namespace lynxdb::node
