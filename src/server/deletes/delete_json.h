// A delete as the API shows it: its progress, what it is waiting for, and its receipt.
#pragma once

#include <cstdint>
#include <string>

#include "consensus/metadata/deletes.h"
#include "data/event/json_writer.h"

namespace lynxdb::auth {
class Caller;
}  // namespace lynxdb::auth

namespace lynxdb::server {

enum class DeleteDetail : std::uint8_t {
  kBrief,  // For lists: without the places that may still hold the events.
  kFull,
};

std::string delete_json(const metadata::State& state, const metadata::Delete& entry,
                        DeleteDetail detail, const auth::Caller* caller);

// The members `filter`, `from` and `to`, where it has them.
void write_delete_filter(event::JsonWriter& out, const metadata::DeleteFilter& filter);

}  // namespace lynxdb::server
