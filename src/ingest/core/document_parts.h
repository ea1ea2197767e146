// Stores documents in as many batches as their fields need (parts.h), with one outcome for all.
#pragma once

#include "ingest/core/documents.h"

namespace lynxdb::ingest {

// What store_documents does for callers that don't handle an early end themselves. If a later part
// fails, the earlier ones stay stored, and a retry with the same batch id adds only the rest.
void store_document_parts(Ingester& ingester, const Documents& request, DocumentsDone done);

}  // namespace lynxdb::ingest
