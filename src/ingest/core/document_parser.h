// Documents to columns, with an outcome for each.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "data/event/parse/event_parser.h"
#include "ingest/core/placement.h"
#include "ingest/core/refusal.h"

namespace lynxdb::ingest {

// What becomes of a document whose id is known.
enum class KnownId : std::uint8_t {
  kSkip,    // It is that event again.
  kCreate,  // The same, and also if its content was stored with kIndex.
  kIndex,   // It is stored too, unless its content is the same.
};

// One event as a protocol decodes it.
struct Document {
  std::string_view json;      // An object, in one line.
  std::string_view source{};  // Its `_source`; "" = as the request, or the document, says.
  // The client's own, "" = none. Of events with the same id, index and source, the first is stored.
  std::string_view id{};
  std::string_view index{};          // Of a document with an id that names its own index.
  std::string_view fallback_host{};  // Its `host` if it names none.
  std::string_view key{};            // In place of Origin::key, where senders share a batch.
  std::string_view marks{};          // For its kAttachedNames (event/stream_marks.h).
  std::string_view overrides{};      // See Record::overrides.
  std::string_view line{};           // Its `event`, if that was sent as text, whose spaces count.
  KnownId known_id = KnownId::kSkip;
};

struct DocumentOutcome {
  enum class State : std::uint8_t {
    kStored,
    kKnown,  // An event with its id was stored before.
    kRefused,
    kFailed,  // With the request: DocumentsOutcome::refusal says why.
  };
  State state = State::kStored;
  Reason reason = Reason::kMalformed;  // Of one that is refused.
  std::string message{};
  std::string_view id{};    // The event's `_id`, of one that is stored or known.
  bool may_differ = false;  // Of one that is known, from the stored event.
  std::string index{};      // Of one that has expired.
};

struct ParsedDocuments {
  event::EventBatch batch;
  std::vector<std::size_t> rows;          // The document of each row; ascending.
  std::vector<DocumentOutcome> outcomes;  // One for each document: refused, or kStored so far.
  Level10Reading level_10;
  bool has_new_columns = false;  // See event::ExportRows.
};

// `options`: its format is not used. With its cells_max, `outcomes` may end before the documents
// do.
ParsedDocuments parse_documents(std::span<const Document> documents, event::ParserOptions options);

}  // namespace lynxdb::ingest
