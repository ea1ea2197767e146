// Finds the simulated events wherever they are stored.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "cluster/route/cluster_reader.h"
#include "tests/simulation/machine.h"

namespace lynxdb::simulation {

// Replaces the query workers that read a leader's unflushed events for other nodes.
void serve_tails(Node& node);

// On a thread of the node. Reads the whole cluster as a query does: one version of the metadata,
// the leaders' unflushed events, and segments through the node's cache, without what is deleted or
// has expired. `serves` says whether a node has called serve_tails(). Errors: kUnavailable if a
// partition cannot be read; kNotFound if a segment is gone; else kIo.
Result<std::vector<EventId>> read_events(Node& node, const Serves& serves);
// The same for a materialised view: the time, marker, index and key of the events that it asks for.
// Takes a new picture if `pinned` is null.
Result<event::EventBatch> scan_events(Node& node, const Serves& serves, const views::Layout& root,
                                      const views::EventScan& scan,
                                      const cluster::ClusterPicture* pinned);
// Holds the leaders' unflushed events while `use` runs.
Result<> with_picture(Node& node, const query::LogPosition& wanted_from,
                      const std::function<Result<>(const cluster::ClusterPicture&)>& use);

// An event whose text is damaged gets an id that the model does not know.
EventId id_at(const event::EventBatch& batch, std::size_t row);

// Without the product's caches, filters or delays.
Result<std::vector<EventId>> events_in_segment(const std::string& bytes);

// In bytes that are being appended to the write-ahead log.
std::vector<EventId> events_in_log_write(std::string_view bytes);

// What a replay of the write-ahead log would find before it meets damage. A file that was cut
// between two records shows none, so the caller names it.
std::set<EventId> events_in_log(Disk& disk, const std::string& cut_file = "");

}  // namespace lynxdb::simulation
