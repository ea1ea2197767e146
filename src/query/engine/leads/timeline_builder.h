// Collects batches, in any order, into a Timeline. It copies what it keeps, cuts long texts and
// skips events without a time, and a few that are far older than the rest. Belongs to one thread;
// the caller limits memory_bytes().
#pragma once

#include <map>
#include <string>
#include <tuple>
#include <unordered_map>
#include <utility>
#include <vector>

#include "data/event/event_batch.h"
#include "query/engine/leads/timeline.h"
#include "query/execution/execution.h"

namespace lynxdb::query::leads {

// An integer: how many events a sampled one stands for.
inline constexpr std::string_view kWeightField = "_spotlight_weight";

class TimelineBuilder {
 public:
  // An event's message is in the one field given. With several, it is `_message`, and they are the
  // fields that this is made from. `skips_ids` leaves out the ids of requests.
  explicit TimelineBuilder(const std::vector<std::string>& message_fields, bool skips_ids = false);

  void add(const event::EventBatch& batch);
  // An estimate that includes what finish() and the search for leads will take.
  std::size_t memory_bytes() const;
  // Errors: those of the cancellation.
  Result<Timeline> finish(const Cancellation& cancellation) &&;

 private:
  struct Input;
  struct Bucket {
    Id hash = 0;
    Id term = kNoId;
  };
  using StreamKey = std::tuple<Id, Severity, std::string_view, std::string_view>;
  struct StreamHash {
    std::size_t operator()(const StreamKey& key) const;
  };

  std::vector<Input> inputs_of(const event::EventBatch& batch) const;
  // Returns what its status codes tell.
  Severity add_cells(std::vector<Input>& inputs, std::size_t row, Id source);
  void add_cell(Id field, event::ValueView value);
  static void grow(std::vector<Bucket>& table);
  Id term_id(Id field, event::ValueView value);
  Id source_id(std::string_view name);
  Id field_id(Id source, std::string_view name);
  Id stream_id(StreamKey key);
  Result<> merge_streams(const Cancellation& cancellation);

  Timeline timeline_;
  std::vector<std::string_view> message_fields_;
  bool skips_ids_;
  std::unordered_map<std::string_view, Id> sources_;
  std::map<std::pair<Id, std::string_view>, Id> fields_;
  // By source, severity, template and message field.
  std::unordered_map<StreamKey, Id, StreamHash> streams_;
  // Open addressing, with a table for each field so that most stay in the CPU cache.
  std::vector<std::vector<Bucket>> term_tables_;
  std::size_t template_bytes_ = 0;
  Id fingerprint_ = 0;  // Of the event that is being added.
};

}  // namespace lynxdb::query::leads
