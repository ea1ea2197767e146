// Nodes and copies as bytes (docs/formats/metadata-log.md).
#pragma once

#include <string>
#include <vector>

#include "consensus/metadata/state.h"
#include "platform/base/bytes.h"

namespace lynxdb::metadata {

// Replication factor, min_isr, the next node's id, and the nodes.
void put_nodes(const State& state, std::string& out);
void read_nodes(base::ByteReader& in, State& state);

// `last_complete` is in states that have one.
void put_copies(const Replication& copies, bool with_last_complete, std::string& out);
Replication read_copies(base::ByteReader& in, bool with_last_complete);
// A flag, in one byte with a mark that epochs follow.
void put_flag_and_epochs(bool flag, const EpochStarts& epochs, std::string& out);
bool read_flag_and_epochs(base::ByteReader& in, EpochStarts& epochs);

// From feature level 9 on, `restarted` and `forks` follow.
void put_unverified(const Replication& copies, std::string& out);
void read_unverified(base::ByteReader& in, Replication& copies);

void put_node_ids(const std::vector<NodeId>& nodes, std::string& out);
std::vector<NodeId> read_node_ids(base::ByteReader& in);

}  // namespace lynxdb::metadata
