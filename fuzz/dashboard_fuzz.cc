// Any bytes as a dashboard, which must survive being written again, and as the body of a batch.
#include <cstdint>
#include <string>

#include "platform/base/check.h"
#include "query/engine/parse_query.h"
#include "query/spl2/printer.h"
#include "server/query/batch_request.h"
#include "services/catalog/kinds/dashboard.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace lynxdb;
  const std::string text(reinterpret_cast<const char*>(data), size);
  if (const auto dashboard = catalog::read_dashboard(text)) {
    const std::string yaml = to_yaml(*dashboard);
    if (yaml.size() <= catalog::kDocumentBytesMax) {
      const dashboards::Dashboard again = catalog::read_dashboard(yaml).value();
      LYNXDB_CHECK(again.name == dashboard->name && again.filters == dashboard->filters);
      LYNXDB_CHECK(again.variables == dashboard->variables);
      LYNXDB_CHECK(again.panels.size() == dashboard->panels.size());
      for (std::size_t i = 0; i < again.panels.size(); ++i)
        LYNXDB_CHECK(again.panels[i].query == dashboard->panels[i].query &&
                     again.panels[i].text == dashboard->panels[i].text);
    }
  }
  if (const auto batch = server::read_batch_request(text)) {
    for (const server::BatchRequest::Query& each : batch->queries) {
      const auto parsed = query::parse_query(each.request.text, with_request({}, batch->shared));
      if (const auto* query = std::get_if<spl2::Query>(&parsed))
        spl2::to_text(dashboards::with_filters(*query, batch->filters));
    }
  }
  return 0;
}
