#include "node/view_visibility.h"

namespace lynxdb::node {

storage::ReadView with_visibility(storage::ReadView view, const queries::ViewOptions& options) {
  if (options.hidden != nullptr) view.hide(*options.hidden);
  if (options.border != nullptr) view.expire_at(*options.border);
  if (options.includes_expired) {
    view.show_dropped();
    view.expire_at({INT64_MIN, {}});
  }
  return view;
}

}  // namespace lynxdb::node
