// What a body of events is: JSON or lines, by what its sender says or by its first bytes.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "data/event/parse/event_parser.h"
#include "platform/base/result.h"

namespace lynxdb::ingest {

enum class BodyType : std::uint8_t {
  kUnknown,
  kJson,       // One document, an array of them, or one a line.
  kJsonLines,  // One document a line.
  kText,
};

struct BodyHints {
  BodyType type = BodyType::kUnknown;  // As its sender declares it.
  std::string_view format{};           // The name of a format, or empty.
  std::string_view sourcetype{};       // The label of all its events, or empty.
  bool lines_only = false;             // Lines, whatever the type.
  bool is_part = false;                // Of a larger input: its first line begins nothing.
  std::string_view charset{};          // Of its Content-Type, or empty.
};

struct BodyPlan {
  event::Format format = event::Format::kAuto;
  bool declared_json = false;  // The client says that this is JSON.
  // The body is one JSON document over several lines: it becomes one line.
  bool is_one_document = false;
};

// Errors: kInvalidArgument for an unknown format; kParse when the body is declared to be JSON and
// is none (INVALID_JSON). `body` is read only as far as the answer needs.
Result<BodyPlan> plan_body(const BodyHints& hints, std::string_view body);

// A JSON document without the spaces between its tokens. `document` must be one (is_one_document).
std::string compact_document(std::string_view document);

}  // namespace lynxdb::ingest
