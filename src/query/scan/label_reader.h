// The pseudo-fields of event/label_fields.h in a scan.
#pragma once

#include <memory>

#include "query/scan/unit_reader.h"

namespace lynxdb::scan {

// A reader that answers them with the stored fields that they ask for.
std::unique_ptr<UnitReader> with_label_fields(std::unique_ptr<UnitReader> reader);

}  // namespace lynxdb::scan
