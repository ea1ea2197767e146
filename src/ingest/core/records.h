// Events as shippers send them, a message with labels and fields beside it, to stored events. All
// doors (src/ingest/protocols) end here, so they share fields, limits, retries and keys.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "ingest/core/document_parser.h"
#include "ingest/core/ingester.h"
#include "ingest/core/limits.h"
#include "ingest/core/origin.h"
#include "ingest/core/refusal.h"

namespace lynxdb::ingest {

// Any bytes may be in its texts, but for `fields`. "" = the protocol does not say.
struct Record {
  // None: the time in the message, or else the time of receipt.
  std::optional<std::int64_t> time_ns{};
  // Becomes `_raw`, and is parsed as a line of a file is: a JSON object, syslog, key=value pairs.
  std::string_view message{};
  // Members of a JSON object, without its braces: `"job":"web","port":80`. They win over fields of
  // the same name in the message.
  std::string_view fields{};
  std::string_view host{};
  std::string_view source{};
  std::string_view sourcetype{};
  std::string_view index{};  // "" = main.
  // Of records with the same id, index and source, the first is stored.
  std::string_view id{};
  // The host if neither `host` nor the message names one. It decides the partition, so each try of
  // a batch must have the same.
  std::string_view fallback_host{};
  // Of event/stream_marks.h. They are no part of
  // Records::text(), where a client could forge them.
  std::string_view marks{};
  std::string_view line_marks{};
  // A JSON object of strings that win over all fields of those names. They are no part of
  // Records::text() either.
  std::string_view overrides{};
  // More members like `fields`, which copy values that those would lose. Release 0.11 lacked them,
  // so they are no part of Records::text() either.
  std::string_view copied_fields{};
  // The sender gave the message as a JSON object, not as text, so `_raw` is its compact form.
  bool is_object = false;
};

// The records of one request, copied.
class Records {
 public:
  // Takes `bytes` more from a memory budget, or returns false. Called while records are added.
  using Reserve = std::function<bool(std::size_t bytes)>;

  explicit Records(const IngestLimits& limits, Reserve reserve = {});
  Records(const IngestLimits& limits, SourceNames names, Reserve reserve = {})
      : Records(limits, std::move(reserve)) {
    source_names_ = names;
  }

  // For the protocol that adds the records.
  bool has_container_sources() const { return source_names_ == SourceNames::kContainer; }

  // A record whose message or fields are longer than ingest.max_line_bytes is refused; the others
  // are stored. False, and nothing is added, once the records take several times
  // ingest.max_body_size, which fields that many records share can do: stop then. store_records
  // refuses them as too large. Likewise once `reserve` fails, but that refusal is temporary.
  bool add(const Record& record);
  // Counts one that the protocol cannot make sense of. The others are stored.
  void refuse(std::string why);
  // The same for one that is longer than line_bytes_max(), and was not read to its end.
  void refuse_long();
  // The records that were added since the last call came from this API key ("": none).
  void credit_to(std::string_view key);

  std::size_t size() const { return entries_.size(); }  // With those that were refused.
  std::size_t bytes() const { return text_.size() + others_.size(); }
  std::size_t line_bytes_max() const { return line_bytes_max_; }
  bool is_too_large() const { return is_too_large_; }
  Refusal size_refusal() const;                    // If is_too_large().
  std::string_view text() const { return text_; }  // The same for the same records.

  // One for each record, borrowed from this. The `json` of one that was refused is the reason.
  std::vector<Document> documents() const;
  bool is_refused(std::size_t record) const { return entries_[record].is_refused; }
  bool is_too_long(std::size_t record) const { return entries_[record].is_too_long; }

 private:
  struct Entry {
    std::size_t begin = 0;  // In text_: the JSON, the source, the index, the id, the host.
    std::size_t json_bytes = 0;
    std::size_t source_bytes = 0;
    std::size_t index_bytes = 0;
    std::size_t id_bytes = 0;
    std::size_t host_bytes = 0;
    std::size_t marks_begin = 0;  // In marks_.
    std::size_t marks_bytes = 0;
    std::size_t overrides_begin = 0;  // In overrides_.
    std::size_t overrides_bytes = 0;
    std::size_t other_begin = 0;  // In others_, if the JSON in text_ is not the one to use.
    std::size_t other_bytes = 0;
    std::size_t line_bytes = 0;  // Of Document::line.
    bool is_refused = false;
    bool is_too_long = false;
  };
  // About what storing a record takes beside its text.
  static constexpr std::size_t kBytesPerRecord = 200;

  bool has_room();
  bool append_to_text(Record record);
  void mark_too_long();
  void add_marks(std::string_view marks, std::string_view line_marks);

  SourceNames source_names_ = SourceNames::kLegacy;
  std::size_t line_bytes_max_;
  std::size_t bytes_max_;
  bool keeps_copies_;
  std::string text_;
  std::string others_;  // Records that text_ has only in part: whole, or why they are refused.
  std::string marks_;
  std::string overrides_;
  std::vector<Entry> entries_;
  std::vector<std::pair<std::string, std::size_t>> keys_;  // Each with the end of its records.
  std::size_t cut_bytes_ = 0;  // Of fields. They count, or reading shared ones would have no end.
  bool is_too_large_ = false;
  Reserve reserve_;
  std::size_t reserved_bytes_ = 0;
  bool is_out_of_budget_ = false;
};

struct RefusedRecord {
  std::size_t number = 0;  // From 0.
  Reason reason = Reason::kMalformed;
  std::string message{};
  std::string index{};  // "" = not known.
};

struct RecordsOutcome {
  // Why the request failed as a whole. With a reason for now, the sender should repeat it.
  std::optional<Refusal> refusal{};
  std::size_t stored = 0;   // With those that were stored before.
  std::size_t refused = 0;  // For ever: too old, unreadable, or of an index too many.
  std::optional<RefusedRecord> first_refused{};
  std::vector<RefusedRecord> all_refused{};  // In no particular order.
};

// Called once, within store_records or later, on any thread.
using RecordsDone = std::function<void(const RecordsOutcome&)>;

// Parses on the caller's thread, which should be one of the ingester's (Ingester::submit). The
// labels of `origin` win over those of the records. A batch with Origin::batch_id is stored once.
// Very many different fields make several batches (parts.h), and a refusal may come after the
// first. `ingester` must outlive the call of `done`.
void store_records(Ingester& ingester, const Records& records, Origin origin, RecordsDone done);

// A batch id for protocols in which the same bytes from the same `sender` are the same batch.
std::string batch_id_of(std::string_view sender, std::string_view content);

}  // namespace lynxdb::ingest
