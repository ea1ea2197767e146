#include "cluster/rpc/convert_data.h"

#include <algorithm>

#include "cluster/rpc/convert.h"
#include "data/event/batch_codec.h"

namespace lynxdb::cluster {
namespace {

void put_epoch(const replication::EpochStart& from, v1::EpochStart& to) {
  to.set_epoch(from.epoch);
  to.set_start(from.start);
}

void put_at_rest(const NodeReport::LogAtRest& from, v1::LogAtRest& to) {
  to.set_leader_epoch(from.leader_epoch);
  to.set_known_committed(from.known_committed);
  for (const replication::EpochStart& epoch : from.epochs) put_epoch(epoch, *to.add_epochs());
  put_epoch(from.lost_epoch, *to.mutable_lost_epoch());
}

// Nothing if the epochs do not ascend.
std::optional<NodeReport::LogAtRest> read_at_rest(const v1::LogAtRest& from) {
  NodeReport::LogAtRest to{from.leader_epoch(), from.known_committed()};
  to.lost_epoch = {from.lost_epoch().epoch(), from.lost_epoch().start()};
  for (const v1::EpochStart& epoch : from.epochs()) {
    if (!to.epochs.empty() && epoch.epoch() <= to.epochs.back().epoch) return std::nullopt;
    to.epochs.push_back({epoch.epoch(), epoch.start()});
  }
  return to;
}

}  // namespace
namespace {

Result<event::EventBatch> decode_events(const std::string& bytes) {
  const auto owned = std::make_shared<const std::string>(bytes);
  return event::decode(*owned, owned);
}

void put_part(const storage::AppendRequest& from, EventsTable& events, v1::AppendPart& to) {
  to.set_partition(from.partition.value());
  to.set_events(events.number_of(from.encoded.events.get()));
  to.set_first_row(from.encoded.first_row);
  to.set_rows(from.encoded.rows);
  if (from.encoded.events == nullptr) event::encode(from.batch, *to.mutable_batch());
  to.set_batch_id(from.batch_id);
  to.set_part(from.part);
  to.set_content_crc(from.content_crc);
  for (const std::string& id : from.event_ids) to.add_event_ids(id);
  for (const std::string& id : from.event_aliases) to.add_event_aliases(id);
  to.set_is_probe(from.is_probe);
  to.set_continues(from.room && from.room->has_value());
}

Result<storage::AppendRequest> read_part(const v1::AppendPart& from,
                                         const std::vector<storage::SharedEventsPtr>& events) {
  storage::AppendRequest to;
  to.partition = metadata::PartitionId(from.partition());
  if (from.events() >= events.size()) return Error{ErrorCode::kCorruption, "a part without events"};
  if (from.events() == 0)
    to.batch = TRY(decode_events(from.batch()));
  else
    to.encoded = {events[from.events()], from.first_row(), from.rows()};
  to.batch_id = from.batch_id();
  to.part = from.part();
  to.content_crc = from.content_crc();
  to.event_ids.assign(from.event_ids().begin(), from.event_ids().end());
  to.event_aliases.assign(from.event_aliases().begin(), from.event_aliases().end());
  to.is_probe = from.is_probe();
  if (from.continues()) to.room = Result<>();
  return to;
}

}  // namespace

std::uint32_t EventsTable::number_of(const storage::SharedEvents* events) {
  if (events == nullptr) return 0;
  const auto index = std::ranges::find(added_, events) - added_.begin();
  if (index == std::ssize(added_)) {
    added_.push_back(events);
    *field_.Add() = events->bytes();
  }
  return static_cast<std::uint32_t>(index + 1);
}

Result<std::vector<storage::SharedEventsPtr>> read_events_table(const EventsField& field) {
  std::vector<storage::SharedEventsPtr> events(1);
  for (const std::string& bytes : field) events.push_back(TRY(storage::SharedEvents::of(bytes)));
  return events;
}

void put_parts(const std::vector<storage::AppendRequest>& from, PartsField& parts,
               EventsField& events) {
  EventsTable table(events);
  for (const storage::AppendRequest& part : from) put_part(part, table, *parts.Add());
}

Result<std::vector<storage::AppendRequest>> read_parts(const PartsField& parts,
                                                       const EventsField& events) {
  const std::vector<storage::SharedEventsPtr> table = TRY(read_events_table(events));
  std::vector<storage::AppendRequest> requests;
  requests.reserve(static_cast<std::size_t>(parts.size()));
  for (const v1::AppendPart& part : parts) requests.push_back(TRY(read_part(part, table)));
  return requests;
}

void put(const Result<storage::Appended>& from, v1::AppendOutcome& to) {
  if (!from) return put(from.error(), *to.mutable_failure());
  to.set_begin(from->offsets.begin);
  to.set_end(from->offsets.end);
  to.set_duplicate(from->duplicate);
  for (const std::uint32_t row : from->duplicate_rows) to.add_duplicate_rows(row);
  for (const std::uint32_t row : from->aliased_rows) to.add_aliased_rows(row);
}

Result<storage::Appended> read(const v1::AppendOutcome& from, metadata::PartitionId partition) {
  if (from.has_failure()) return read(from.failure());
  storage::Appended to;
  to.partition = partition;
  to.offsets = {from.begin(), from.end()};
  to.duplicate = from.duplicate();
  to.duplicate_rows.assign(from.duplicate_rows().begin(), from.duplicate_rows().end());
  to.aliased_rows.assign(from.aliased_rows().begin(), from.aliased_rows().end());
  return to;
}

void put(const TailQuestion& from, v1::TailPart& to) {
  to.set_partition(from.partition.value());
  to.set_flushed(from.flushed);
  to.set_wanted_from(from.wanted_from);
  if (from.end) to.set_end(*from.end);
}

TailQuestion read(const v1::TailPart& from) {
  TailQuestion to{metadata::PartitionId(from.partition()), from.flushed(), {}, from.wanted_from()};
  if (from.has_end()) to.end = from.end();
  return to;
}

void put(const Result<TailHold>& from, v1::HoldTailReply& to) {
  if (!from) return put(from.error(), *to.mutable_failure());
  to.set_newer_version(from->newer_version);
  to.set_hold(from->id);
  for (const HeldPart& part : from->parts)
    put(TailQuestion{part.partition, part.offsets.begin, part.offsets.end}, *to.add_parts());
  to.set_rows(from->rows);
  for (const std::string& index : from->indexes) to.add_indexes(index);
}

Result<TailHold> read(const v1::HoldTailReply& from) {
  if (from.has_failure()) return read(from.failure());
  TailHold to{.newer_version = from.newer_version(),
              .id = from.hold(),
              .rows = from.rows(),
              .indexes = {from.indexes().begin(), from.indexes().end()}};
  for (const v1::TailPart& part : from.parts())
    to.parts.push_back({metadata::PartitionId(part.partition()), {part.flushed(), part.end()}});
  return to;
}

void put(const NodeReport& from, v1::ReportReply& to) {
  to.set_pending_segments(from.pending_segments);
  to.set_pending_bytes(from.pending_bytes);
  to.set_pending_seconds(from.pending_seconds);
  to.set_unflushed_events(from.unflushed_events);
  to.set_wal_bytes(from.wal_bytes);
  to.set_disk_used_bytes(from.disk_used_bytes);
  to.set_disk_total_bytes(from.disk_total_bytes);
  to.set_disk_is_stalling(from.disk.is_stalling);
  to.set_disk_is_slow(from.disk.is_slow);
  to.set_disk_is_avoided(from.disk.is_avoided);
  to.set_wall_ns(from.wall_ns);
  to.set_retention(from.retention);
  to.set_store_mark(from.store_mark);
  to.set_version(from.version);
  to.set_knows_feature_level(number_of(from.knows_level));
  to.set_wants_feature_level(number_of(from.wants_level));
  if (from.trouble) {
    to.mutable_trouble()->set_cause(from.trouble->cause);
    to.mutable_trouble()->set_message(from.trouble->error.message);
    to.mutable_trouble()->set_suggestion(from.trouble->error.suggestion);
  }
  for (const metadata::NodeId node : from.unreached_nodes) to.add_unreached_nodes(node.value());
  for (const base::Problem& problem : from.problems) {
    v1::ProblemReport& report = *to.add_problems();
    report.set_cause(problem.cause);
    report.set_message(problem.message);
    report.set_advice(problem.advice);
    report.set_since_ns(problem.since_ns.value_or(0));
    report.set_is_cluster_wide(problem.is_cluster_wide);
    report.set_blocks_restart(problem.blocks_restart);
    report.set_remedy(problem.remedy.action);
    report.set_remedy_id(problem.remedy.id);
  }
  to.set_end_in_doubt(from.end_in_doubt);
  for (const NodeReport::Copy& copy : from.copies) {
    v1::CopyReport& report = *to.add_copies();
    report.set_partition(copy.partition.value());
    report.set_high_watermark(copy.high_watermark);
    report.set_log_end(copy.log_end);
    for (const NodeReport::Follower& follower : copy.followers) {
      v1::FollowerReport& entry = *report.add_followers();
      entry.set_node_id(follower.node.value());
      entry.set_log_end(follower.log_end);
    }
    report.set_flushed_offset(copy.flushed_offset);
    if (copy.at_rest) put_at_rest(*copy.at_rest, *report.mutable_at_rest());
    for (const NodeReport::Unflushed& unflushed : copy.unflushed) {
      v1::UnflushedReport& entry = *report.add_unflushed();
      entry.set_index(unflushed.index);
      entry.set_events(unflushed.events);
      entry.set_first_ns(unflushed.first_ns);
      entry.set_last_ns(unflushed.last_ns);
    }
  }
}

NodeReport read(const v1::ReportReply& from) {
  NodeReport to{.pending_segments = from.pending_segments(),
                .pending_bytes = from.pending_bytes(),
                .pending_seconds = from.pending_seconds(),
                .unflushed_events = from.unflushed_events(),
                .wal_bytes = from.wal_bytes(),
                .disk_used_bytes = from.disk_used_bytes(),
                .disk_total_bytes = from.disk_total_bytes(),
                .copies = {},
                .wall_ns = from.wall_ns(),
                .retention = from.retention(),
                .disk = {from.disk_is_stalling(), from.disk_is_slow(), from.disk_is_avoided()},
                .store_mark = from.store_mark(),
                .version = from.version(),
                .knows_level = read_level(from.knows_feature_level()),
                .wants_level = read_level(from.wants_feature_level())};
  if (from.has_trouble())
    to.trouble = storage::Trouble{
        from.trouble().cause(),
        {ErrorCode::kUnavailable, from.trouble().message(), from.trouble().suggestion()}};
  for (const v1::ProblemReport& report : from.problems()) {
    if (to.problems.size() == base::Problems::kProblemsMax) break;
    to.problems.push_back(
        {.cause = report.cause(),
         .message = report.message(),
         .advice = report.advice(),
         .since_ns = report.since_ns() == 0 ? std::nullopt : std::optional(report.since_ns()),
         .is_cluster_wide = report.is_cluster_wide(),
         .blocks_restart = report.blocks_restart(),
         .remedy = {report.remedy(), report.remedy_id()}});
  }
  for (const std::uint32_t node : from.unreached_nodes()) to.unreached_nodes.emplace(node);
  to.end_in_doubt = from.end_in_doubt();
  for (const v1::CopyReport& report : from.copies()) {
    NodeReport::Copy& copy = to.copies.emplace_back();
    copy.partition = metadata::PartitionId(report.partition());
    copy.high_watermark = report.high_watermark();
    copy.log_end = report.log_end();
    for (const v1::FollowerReport& follower : report.followers())
      copy.followers.push_back({metadata::NodeId(follower.node_id()), follower.log_end()});
    copy.flushed_offset = report.flushed_offset();
    if (report.has_at_rest()) copy.at_rest = read_at_rest(report.at_rest());
    for (const v1::UnflushedReport& unflushed : report.unflushed())
      copy.unflushed.push_back(
          {unflushed.index(), unflushed.events(), unflushed.first_ns(), unflushed.last_ns()});
  }
  return to;
}

}  // namespace lynxdb::cluster
