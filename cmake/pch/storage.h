// Precompiled for consensus/, storage/ and cluster/; see platform.h.
#pragma once
#include "cmake/pch/data.h"
#include "consensus/metadata/metadata_store.h"
#include "platform/io/object_store.h"
#include "storage/segment/segment_writer.h"
#include "storage/store/options.h"
#include "storage/store/read_view.h"

#if defined(__clang__)
namespace lynxdb::pch {

inline void instantiate_storage() { instantiate_containers<metadata::Command, metadata::State>(); }

}  // namespace lynxdb::pch
#endif
