// A GELF message as a record (docs/guide/protocols/gelf.md).
#pragma once

#include <string_view>

#include "ingest/core/records.h"

namespace lynxdb::protocols::gelf {

// By its first bytes: "gzip", "deflate" (zlib), or "" for none.
std::string_view compression_of(std::string_view message);

// Adds `json`, or refuses it if it is no object. `peer`: the address of its sender.
void add_message(std::string_view json, std::string_view peer, ingest::Records& records);

}  // namespace lynxdb::protocols::gelf
