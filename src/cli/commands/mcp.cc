// lynxdb mcp --stdio: the Model Context Protocol on standard input and output. Tool calls go to the
// server's /mcp. Everything else is answered here, so an assistant starts even if the server is
// down.
#include <cstdio>
#include <future>
#include <list>
#include <optional>
#include <string>

#include "cli/build_info.h"
#include "cli/command.h"
#include "cli/exit_code.h"
#include "cli/remote/server_call.h"
#include "cli/remote/server_target.h"
#include "platform/base/mutex.h"
#include "platform/client/server_error.h"
#include "services/mcp/protocol.h"

namespace lynxdb::cli {
namespace {

struct McpFlags {
  bool stdio = false;
};

// Of an oversized line, just enough is kept for it to be refused.
std::optional<std::string> read_mcp_line() {
  std::string line;
  for (int c = std::getchar(); c != '\n'; c = std::getchar()) {
    if (c == EOF) return line.empty() ? std::nullopt : std::optional(line);
    if (line.size() <= mcp::kMessageBytesMax) line += static_cast<char>(c);
  }
  return line;
}

// The reply, or nullopt if the call was cancelled.
std::optional<std::string> forward_mcp_call(client::HttpClient& client, const mcp::ToolCall& call,
                                            std::string_view line) {
  client::Request request{.method = "POST",
                          .path = "/mcp",
                          .headers = {{"Content-Type", "application/json"},
                                      {"Mcp-Method", "tools/call"},
                                      {"Mcp-Name", call.name}},
                          .body = line,
                          .total_max = std::chrono::minutes(10)};
  if (call.is_stateless)
    request.headers.emplace_back("MCP-Protocol-Version", mcp::kStatelessVersion);
  const Result<client::Response> response = client.send(request);
  if (!response && response.error().code == ErrorCode::kCancelled) return std::nullopt;
  if (!response) return call.failure(response.error().message, response.error().suggestion);
  if (json_member(response->body, "jsonrpc")) return response->body;
  if (response->ok() || response->status == 404)
    return call.failure(client.server() + " does not serve MCP", "check --server");
  const client::ServerError error = client::read_server_error(*response);
  return call.failure(error.message, response->status == 401
                                         ? "set LYNXDB_TOKEN or run lynxdb login, then restart"
                                         : error.suggestion);
}

// Each call has a thread, so a slow query delays neither other calls nor its own cancellation.
// Destruction waits for the calls in flight.
class McpBridge {
 public:
  McpBridge(const Console& console, client::HttpClient::Options options)
      : console_(console), options_(std::move(options)) {}

  void receive(const std::string& line) {
    const mcp::Message message = mcp::read_message(line, build_info().version);
    if (const auto* reply = std::get_if<mcp::Reply>(&message)) return send(reply->json);
    if (const auto* call = std::get_if<mcp::ToolCall>(&message)) return start(*call, line);
    if (const auto* batch = std::get_if<mcp::Batch>(&message)) return start(*batch);
    cancel(std::get<mcp::Notification>(message));
  }

 private:
  static constexpr std::size_t kRunningMax = 16;

  struct Running {
    explicit Running(const client::HttpClient::Options& options) : client(options) {}
    client::HttpClient client;
    std::string id;          // Empty for a batch.
    std::future<void> done;  // Last: its thread uses the client.
  };

  // Null if too many are running.
  Running* add_running() {
    running_.remove_if([](const Running& running) {
      return running.done.wait_for(std::chrono::seconds(0)) == std::future_status::ready;
    });
    return running_.size() == kRunningMax ? nullptr : &running_.emplace_back(options_);
  }

  static std::string too_many(const mcp::ToolCall& call) {
    return call.failure("too many calls are running", "retry when one has finished");
  }

  void start(const mcp::ToolCall& call, const std::string& line) {
    Running* const running = add_running();
    if (running == nullptr) return send(too_many(call));
    running->id = call.id;
    running->done = std::async(std::launch::async, [this, &client = running->client, call, line] {
      if (const auto reply = forward_mcp_call(client, call, line)) send(*reply);
    });
  }

  // Its calls are forwarded one by one. They share one reply, so they cannot be cancelled.
  void start(const mcp::Batch& batch) {
    for (const mcp::Notification& notification : batch.notifications) cancel(notification);
    Running* const running = batch.calls.empty() ? nullptr : add_running();
    if (running == nullptr) {
      const std::string json =
          batch.answer([](const mcp::Batch::Call& one) { return too_many(one.call); });
      if (!json.empty()) send(json);
      return;
    }
    running->done = std::async(std::launch::async, [this, &client = running->client, batch] {
      send(batch.answer([&client](const mcp::Batch::Call& one) {
        return forward_mcp_call(client, one.call, one.text)
            .value_or(one.call.failure("the call was cancelled", ""));
      }));
    });
  }

  void cancel(const mcp::Notification& notification) {
    for (Running& running : running_)
      if (!running.id.empty() && running.id == notification.cancelled_id) running.client.cancel();
  }

  void send(const std::string& json) EXCLUDES(output_mutex_) {
    const base::MutexLock lock(output_mutex_);
    print_data(console_, json + "\n");
  }

  const Console& console_;
  const client::HttpClient::Options options_;
  base::Mutex output_mutex_;
  std::list<Running> running_;  // Last: their threads use the above.
};

int run_mcp(const Session& session) {
  if (!session.arguments.own<McpFlags>().stdio)
    return usage_error(session, "mcp needs --stdio",
                       "for HTTP, connect the assistant to SERVER/mcp");
  client::HttpClient::Options options = TRY(or_usage_error(session, client_options(session)));
  McpBridge bridge(session.console, std::move(options));
  while (const std::optional<std::string> line = read_mcp_line())
    if (line->find_first_not_of(" \t\r") != std::string::npos) bridge.receive(*line);
  return kExitOk;
}

void declare_mcp_flags(FlagSet& flags, Arguments& arguments) {
  flags.toggle("--stdio", arguments.declare<McpFlags>().stdio,
               "serve on standard input and output (required)");
}

}  // namespace

const Command kMcpCommand = {
    .name = "mcp",
    .summary = "give AI assistants read-only tools (Model Context Protocol)",
    .declare_flags = declare_mcp_flags,
    .run = run_mcp};

}  // namespace lynxdb::cli
