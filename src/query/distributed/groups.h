// Groups that other nodes make of their shares of a scan.
#pragma once

#include <memory>
#include <vector>

#include "query/distributed/share.h"
#include "query/groups/remote_groups.h"

namespace lynxdb::distributed {

// Work on all of them begins at once. A share counts once it is complete; one whose node is lost is
// done again by others, from its beginning.
// The source gives the rows of `own`, and the others' groups as its remote_groups().
query::SourcePtr with_share_groups(std::unique_ptr<ScanTask> task, query::SourcePtr own,
                                   std::vector<Share> shares);

}  // namespace lynxdb::distributed
