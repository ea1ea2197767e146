// Bodies that hold no lines, as lines.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "data/input/encoding.h"
#include "ingest/core/body.h"
#include "ingest/core/body_format.h"
#include "platform/base/result.h"

namespace lynxdb::ingest {

// Names the ways in which a sender can give a body's encoding.
std::string invalid_body_hint(const input::Encoding& encoding);

struct BodyLines {
  Body body;
  bool differs_from_level_10 = false;  // See Level10Reading. Only known with `has_batch_id`.
};

// Makes lines in UTF-8 of tables, JSON documents and other encodings, unless the sender says that
// these are lines. `hints` gets what people should know. More than `bytes_max` of lines are not
// made: the body then stays as it is. Errors: kInvalidArgument, for bodies without text.
Result<BodyLines> body_in_lines(Body body, const BodyHints& says, bool has_batch_id,
                                std::size_t bytes_max, std::vector<std::string>& hints);

}  // namespace lynxdb::ingest
