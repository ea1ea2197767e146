// What a delete means for materialised views. Each function writes a list of the views that the
// caller may read, and the number of the others. The list is null if a view's record is unreadable.
#pragma once

#include "consensus/metadata/deletes.h"
#include "data/event/json_writer.h"

namespace lynxdb::auth {
class Caller;
}  // namespace lynxdb::auth

namespace lynxdb::server {

// `views` and `other_views`: those that read the filter's index.
void write_affected_views(event::JsonWriter& out, const metadata::Records& records,
                          const auth::Caller* caller, const metadata::DeleteFilter& filter);
// `uncorrected_views` and `other_uncorrected_views`: those that may still count its events.
void write_uncorrected_views(event::JsonWriter& out, const metadata::Records& records,
                             const auth::Caller* caller, const std::string& delete_id);

}  // namespace lynxdb::server
