#include "cli/demo/question.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "cli/demo/logs.h"
#include "data/event/value.h"
#include "platform/base/numbers.h"
#include "platform/client/server_error.h"

namespace lynxdb::cli {

Result<TablePicture> ask(client::HttpClient& client, const std::string& query) {
  const std::string body = "{\"query\":" + event::json_form(event::ValueView::string(query)) + "}";
  const client::Response response =
      TRY(client.send({.method = "POST",
                       .path = "/api/v1/query",
                       .headers = {{"Content-Type", "application/json"}},
                       .body = body,
                       .total_max = std::chrono::seconds(10)}));
  if (!response.ok())
    return Error{ErrorCode::kUnavailable, client::read_server_error(response).message};
  if (auto table = read_table_picture(response.body)) return *std::move(table);
  return Error{ErrorCode::kCorruption, "the response cannot be read"};
}

Result<std::uint64_t> count_demo_events(client::HttpClient& client) {
  const TablePicture table =
      TRY(ask(client, fmt::format("source=\"{}\" | stats count",
                                  fmt::join(kDemoSources, "\" OR source=\""))));
  std::uint64_t count = 0;
  const bool is_there = table.rows.size() == 1 && table.rows[0].size() == 1;
  const std::string text = is_there ? table.rows[0][0] : "";
  if (base::read_number(text, count)) return count;
  return Error{ErrorCode::kCorruption, "the response is not a count: '" + text + "'"};
}

}  // namespace lynxdb::cli
