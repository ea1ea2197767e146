// Generic replicated records with compare-and-set updates, from feature level 8 on. They hold the
// catalog's definitions and the server's own small state. Bodies are opaque here, so a new kind
// needs no new command or format.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "platform/base/bytes.h"
#include "platform/base/field_codec.h"
#include "platform/base/result.h"

namespace lynxdb::metadata {

// Each kind has its own quota, so none can crowd out another. One restricted audience may use a
// tenth of it, and all of them together half.
inline constexpr std::size_t kRecordsPerKindMax = 5000;
inline constexpr std::size_t kRecordBytesPerKindMax = std::size_t{4} << 20U;
inline constexpr std::size_t kRecordBodyBytesMax = std::size_t{512} << 10U;

// Earlier texts of definitions (services/catalog/versions.h). An erasure removes them all.
inline constexpr std::string_view kDefinitionVersionKind = "_version";

// Identified by kind, name and audience.
struct Record {
  // Internal kinds begin with '_'. The catalog never shows or changes them.
  std::string kind{};
  std::string name{};
  std::string audience{};  // As in SavedSearch; "" for unrestricted keys.
  std::string body{};
  bool from_apply = false;
  // Belongs to this cluster only: a rebuild or restore drops it.
  bool is_transient = false;
  std::uint64_t revision = 0;  // Assigned when stored. Never reused, even after a delete.
  std::string ownership{};     // See services/auth/ownership.h. Empty below feature level 9.
  // What a kind keeps beside the text, such as a saved search's id. Empty below feature level 11.
  std::string attributes{};

  friend bool operator==(const Record&, const Record&) = default;
};

using RecordPtr = std::shared_ptr<const Record>;

struct RecordChange {
  enum class Action : std::uint8_t { kPut, kDelete, kCheck };

  Action action = Action::kPut;
  Record record{};  // kDelete and kCheck use only its identity.
  // The revision it must have now. 0: it must not exist. Empty: any.
  std::optional<std::uint64_t> expected{};
};

inline RecordChange record_removal(std::string_view kind, std::string_view name) {
  return {RecordChange::Action::kDelete, {.kind = std::string(kind), .name = std::string(name)}};
}

// An immutable value; copies share their contents.
class Records {
 public:
  Records() = default;

  // Null if there is none.
  RecordPtr find(std::string_view kind, std::string_view name,
                 std::string_view audience = {}) const;
  // Sorted by name, then audience. Valid as long as this value.
  std::span<const RecordPtr> list(std::string_view kind) const;

  // The revision of the last put or delete, or 0: overall, of one kind (for caches), and of the
  // records that survive a rebuild (for the manifest mirror).
  std::uint64_t revision() const;
  std::uint64_t revision(std::string_view kind) const;
  std::uint64_t durable_revision() const;

  // Applies all changes under one new revision. Errors: kConflict, for a stale revision or a quota.
  Result<Records> with(std::span<const RecordChange> changes) const;
  // For migrations, which must not fail: replaces all records of a kind under one new revision,
  // whatever the quota. The records keep their own revisions, which must not exceed the new one.
  Records with_kind(std::string_view kind, std::vector<RecordPtr> records) const;
  // What a rebuilt or restored cluster starts with.
  Records without_transient() const;

  // See docs/formats/metadata-log.md. Malformed bytes make `in` fail.
  void encode(std::string& out) const;
  static Records decode(base::ByteReader& in);

 private:
  struct Tables;
  explicit Records(std::shared_ptr<const Tables> shared) : tables_(std::move(shared)) {}
  const Tables& tables() const;

  std::shared_ptr<const Tables> tables_;
};

// Without its kind and revision.
void layout(auto& io, base::MaybeConst<Record> auto& record) {
  io(record.name, record.audience, record.body);
  bool is_owned = !record.ownership.empty();
  bool has_attributes = !record.attributes.empty();
  io.flags(record.from_apply, record.is_transient, is_owned, has_attributes);
  if (is_owned) io(record.ownership);
  if (has_attributes) io(record.attributes);
  io.require(is_owned != record.ownership.empty() && has_attributes != record.attributes.empty());
}

void layout(auto& io, base::MaybeConst<RecordChange> auto& change) {
  io(change.action, change.record.kind, change.record, change.expected);
  io.require(change.action <= RecordChange::Action::kCheck);
}

void put_record_changes(std::span<const RecordChange> changes, std::string& out);

}  // namespace lynxdb::metadata
