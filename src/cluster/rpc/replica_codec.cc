#include "cluster/rpc/replica_codec.h"

#include <google/protobuf/arena.h>

#include <cstddef>
#include <utility>

#include "cluster.pb.h"
#include "cluster/rpc/convert_data.h"

namespace lynxdb::cluster {
namespace {

// A collector's request causes several messages per partition. Most fit on the stack.
class ScratchMessage {
 public:
  v1::ReplicaMessage& create() {
    return *google::protobuf::Arena::CreateMessage<v1::ReplicaMessage>(&arena_);
  }

 private:
  alignas(std::max_align_t) char block_[1024];
  google::protobuf::Arena arena_{block_, sizeof(block_)};
};

void put(const replication::Fetch& from, v1::Fetch& to) {
  to.set_partition(from.partition.value());
  to.set_id(from.id);
  to.set_node_epoch(from.node_epoch);
  to.set_leader_epoch(from.leader_epoch);
  to.set_partition_epoch(from.partition_epoch);
  to.set_log_end(from.log_end);
  to.set_durable(from.durable);
  to.set_last_epoch(from.last_epoch);
  to.set_wants_reset(from.wants_reset);
  to.set_takes_pushes(from.takes_pushes);
  to.set_overdue(from.overdue);
}

replication::Fetch read(const v1::Fetch& from) {
  return {.partition = metadata::PartitionId(from.partition()),
          .id = from.id(),
          .node_epoch = from.node_epoch(),
          .leader_epoch = from.leader_epoch(),
          .partition_epoch = from.partition_epoch(),
          .log_end = from.log_end(),
          .durable = from.durable(),
          .last_epoch = from.last_epoch(),
          .wants_reset = from.wants_reset(),
          .takes_pushes = from.takes_pushes(),
          .overdue = from.overdue()};
}

void put(const replication::FetchAnswer& from, EventsTable& events, v1::FetchAnswer& to) {
  to.set_partition(from.partition.value());
  to.set_id(from.id);
  to.set_leader_epoch(from.leader_epoch);
  to.set_outcome(static_cast<std::uint32_t>(from.outcome));
  to.set_high_watermark(from.high_watermark);
  for (const replication::Batch& batch : from.batches) {
    v1::LogBatch& put = *to.add_batches();
    put.set_base(batch.base);
    put.set_count(batch.count);
    put.set_epoch(batch.epoch);
    if (batch.payload != nullptr) put.set_record(*batch.payload);
    put.set_events(events.number_of(storage::shared_events_of(batch).get()));
  }
  to.set_diverging_epoch(from.diverging.epoch);
  to.set_diverging_end(from.diverging.end);
  to.set_start(from.start);
  for (const replication::EpochStart& epoch : from.epochs) {
    v1::EpochStart& put = *to.add_epochs();
    put.set_epoch(epoch.epoch);
    put.set_start(epoch.start);
  }
  if (from.dedup != nullptr) to.set_dedup(*from.dedup);
}

Result<replication::FetchAnswer> read(v1::FetchAnswer& from,
                                      const std::vector<storage::SharedEventsPtr>& events) {
  replication::FetchAnswer to;
  to.partition = metadata::PartitionId(from.partition());
  to.id = from.id();
  to.leader_epoch = from.leader_epoch();
  constexpr auto kFirst = static_cast<std::uint32_t>(replication::FetchOutcome::kRecords);
  constexpr auto kLast = static_cast<std::uint32_t>(replication::FetchOutcome::kNotLeader);
  if (from.outcome() < kFirst || from.outcome() > kLast)
    return Error{ErrorCode::kCorruption, "an unknown outcome of a fetch"};
  to.outcome = static_cast<replication::FetchOutcome>(from.outcome());
  to.high_watermark = from.high_watermark();
  for (v1::LogBatch& batch : *from.mutable_batches()) {
    const bool fits = batch.count() > 0 && batch.base() + batch.count() > batch.base() &&
                      batch.events() < events.size();
    if (!fits) return Error{ErrorCode::kCorruption, "a batch without events"};
    to.batches.push_back(
        {.base = batch.base(),
         .count = batch.count(),
         .epoch = batch.epoch(),
         .payload = std::make_shared<const std::string>(std::move(*batch.mutable_record())),
         .shared = events[batch.events()]});
  }
  to.diverging = {.epoch = from.diverging_epoch(), .end = from.diverging_end()};
  to.start = from.start();
  for (const v1::EpochStart& epoch : from.epochs()) {
    const bool ascends = to.epochs.empty() || (to.epochs.back().epoch < epoch.epoch() &&
                                               to.epochs.back().start <= epoch.start());
    if (!ascends) return Error{ErrorCode::kCorruption, "epochs out of order"};
    to.epochs.push_back({.epoch = epoch.epoch(), .start = epoch.start()});
  }
  if (!from.dedup().empty())
    to.dedup = std::make_shared<const std::string>(std::move(*from.mutable_dedup()));
  return to;
}

void put(const Exchange& from, v1::Exchange& to) {
  for (const replication::Fetch& fetch : from.fetches) put(fetch, *to.add_fetches());
  EventsTable events(*to.mutable_events());
  for (const replication::FetchAnswer& answer : from.answers)
    put(answer, events, *to.add_answers());
}

Result<Exchange> read_exchange(v1::Exchange& from) {
  const std::vector<storage::SharedEventsPtr> events = TRY(read_events_table(from.events()));
  Exchange to;
  to.fetches.reserve(static_cast<std::size_t>(from.fetches_size()));
  for (const v1::Fetch& fetch : from.fetches()) to.fetches.push_back(read(fetch));
  to.answers.reserve(static_cast<std::size_t>(from.answers_size()));
  for (v1::FetchAnswer& answer : *from.mutable_answers())
    to.answers.push_back(TRY(read(answer, events)));
  return to;
}

ForwardReply read_forward_reply(const v1::ForwardReply& from) {
  ForwardReply to{.id = from.id(), .outcomes = {}};
  to.outcomes.reserve(static_cast<std::size_t>(from.outcomes_size()));
  for (const v1::AppendOutcome& outcome : from.outcomes())
    to.outcomes.push_back(cluster::read(outcome, metadata::PartitionId()));
  return to;
}

}  // namespace

std::string encode(const ReplicaMessage& message) {
  ScratchMessage scratch;
  v1::ReplicaMessage& bytes = scratch.create();
  bytes.set_from(message.from.value());
  bytes.set_to(message.to.value());
  if (const auto* forward = std::get_if<Forward>(&message.what)) {
    v1::Forward& to = *bytes.mutable_forward();
    to.set_id(forward->id);
    put_parts(forward->parts, *to.mutable_parts(), *to.mutable_events());
  } else if (const auto* reply = std::get_if<ForwardReply>(&message.what)) {
    bytes.mutable_forward_reply()->set_id(reply->id);
    for (const auto& outcome : reply->outcomes)
      put(outcome, *bytes.mutable_forward_reply()->add_outcomes());
  } else {
    put(std::get<Exchange>(message.what), *bytes.mutable_exchange());
  }
  return bytes.SerializeAsString();
}

Result<ReplicaMessage> decode_replica_message(std::string_view bytes) {
  ScratchMessage scratch;
  v1::ReplicaMessage& message = scratch.create();
  if (!message.ParseFromArray(bytes.data(), static_cast<int>(bytes.size())))
    return Error{ErrorCode::kCorruption, "a message between replicas cannot be read"};
  ReplicaMessage read_back{
      .from = metadata::NodeId(message.from()), .to = metadata::NodeId(message.to()), .what = {}};
  if (message.has_fetch()) {
    read_back.what = Exchange{.fetches = {read(message.fetch())}, .answers = {}};
  } else if (message.has_answer()) {
    replication::FetchAnswer answer = TRY(read(*message.mutable_answer(), {nullptr}));
    std::get<Exchange>(read_back.what).answers.push_back(std::move(answer));
  } else if (message.has_exchange()) {
    read_back.what = TRY(read_exchange(*message.mutable_exchange()));
  } else if (message.has_forward()) {
    const v1::Forward& forward = message.forward();
    read_back.what = Forward{forward.id(), TRY(read_parts(forward.parts(), forward.events()))};
  } else if (message.has_forward_reply()) {
    read_back.what = read_forward_reply(message.forward_reply());
  } else {
    return Error{ErrorCode::kCorruption, "a message between copies that says nothing"};
  }
  return read_back;
}

}  // namespace lynxdb::cluster
