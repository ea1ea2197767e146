// lynxdb doctor: what could be wrong, checked one by one.
#include <curl/curl.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cmath>
#include <cstdlib>
#include <ctime>
#include <filesystem>
#include <future>
#include <limits>
#include <memory>
#include <optional>
#include <random>
#include <span>
#include <string>
#include <system_error>
#include <thread>
#include <utility>
#include <vector>

#include "cli/build_info.h"
#include "cli/command.h"
#include "cli/doctor/bundle.h"
#include "cli/doctor/local_node.h"
#include "cli/doctor/report.h"
#include "cli/doctor/server_repair.h"
#include "cli/exit_code.h"
#include "cli/remote/server_call.h"
#include "cli/remote/server_target.h"
#include "cli/status/readable.h"
#include "node/lifecycle_watch.h"
#include "node/setup_checks.h"
#include "node/storage_options.h"
#include "platform/base/json.h"
#include "platform/base/units.h"
#include "platform/client/server_error.h"
#include "platform/config/server_config.h"
#include "platform/io/object_store.h"
#include "server/auth/exposure.h"

namespace lynxdb::cli {
namespace {

namespace fs = std::filesystem;

using doctor::Check;
using doctor::Verdict;
using doctor::with_hint;

void declare_doctor_flags(FlagSet& flags, Arguments& arguments) {
  auto& own = arguments.declare<doctor::DoctorFlags>();
  flags.value("--backup", "LOCATION", own.repair, "propose repairs from these backups");
  flags.toggle(
      "--bundle", own.bundle,
      "also write a support archive, without secrets or events, to FILE or this directory");
}

Check check_binary() {
  const BuildInfo info = build_info();
  return {"binary", Verdict::kOk,
          "v" + std::string(info.version) + " (" + std::string(info.commit) + ")"};
}

// The directory itself, or the nearest one above it that exists: there it would be made.
fs::path existing_part(fs::path path) {
  std::error_code ignored;
  while (!path.empty() && !fs::exists(path, ignored) && path != path.parent_path())
    path = path.parent_path();
  return path;
}

Check check_data_dir(const std::string& directory) {
  if (directory.empty()) return {"data_dir", Verdict::kWarning, "none: everything is in memory"};
  const fs::path there = existing_part(directory);
  std::error_code ignored;
  if (!fs::is_directory(there, ignored))
    return {"data_dir", Verdict::kFailed, there.string() + " is not a directory"};
  if (::access(there.c_str(), W_OK | X_OK) != 0)
    return {"data_dir", Verdict::kFailed, there.string() + " is not writable for this user"};
  const bool exists = there == fs::path(directory);
  return {"data_dir", Verdict::kOk,
          directory + (exists ? "" : " (does not exist yet, can be created)")};
}

Check check_disk(const config::ServerConfig& config) {
  if (config.data_dir.empty()) return {"disk", Verdict::kSkipped, "no data directory"};
  const fs::path there = existing_part(config.data_dir);
  const auto space = io::disk_space(there.string());
  if (!space || space->total_bytes == 0)
    return {"disk", Verdict::kWarning, "cannot see how full " + there.string() + " is"};
  const std::uint64_t used = 100 - 100 * space->free_bytes / space->total_bytes;
  const std::string detail = std::to_string(used) + "% used";
  if (used >= config.storage.disk_full_percent)
    return {"disk", Verdict::kFailed, detail + ": writes are refused"};
  if (used >= config.storage.disk_high_percent)
    return {"disk", Verdict::kWarning, detail + ": writes are throttled"};
  return {"disk", Verdict::kOk, detail};
}

// Dates of HTTP count seconds.
Check check_clock(std::string_view date) {
  constexpr double kSkewMaxS = 2;
  const std::time_t theirs = curl_getdate(std::string(date).c_str(), nullptr);
  if (date.empty() || theirs < 0)
    return {"clock", Verdict::kSkipped, "the server does not report its time"};
  const double skew = std::difftime(std::time(nullptr), theirs);
  if (std::abs(skew) > kSkewMaxS)
    return {"clock", Verdict::kWarning,
            "this machine and the server differ by " +
                std::to_string(static_cast<long>(std::abs(skew))) + " s"};
  return {"clock", Verdict::kOk, "agrees with the server's"};
}

// `whose`: that runs out first.
Check certificate_check(std::string name, const std::string& whose, double days_left) {
  constexpr double kSoonDays = 14;
  const std::string days = std::to_string(static_cast<long>(std::abs(days_left))) + " days";
  if (days_left < 0)
    return {std::move(name), Verdict::kFailed, whose + " expired " + days + " ago"};
  return {std::move(name), days_left < kSoonDays ? Verdict::kWarning : Verdict::kOk,
          whose + " expires in " + days};
}

// What the nodes of an encrypted cluster show each other.
void check_node_certificates(const base::Json& nodes, std::vector<Check>& checks) {
  std::optional<Check> check;
  double first = std::numeric_limits<double>::max();
  for (const base::Json& node : nodes.items()) {
    const double left = node["certificate_days_left"].number(first);
    if (left >= first) continue;
    first = left;
    check = certificate_check("node_certificates", "the certificate of " + node["node_id"].text(),
                              left);
  }
  if (check) checks.push_back(*std::move(check));
}

Check check_cluster_tls(const std::string& tls) {
  if (tls == "off")
    return {"cluster_tls", Verdict::kWarning,
            "the cluster port is open to anyone, because cluster.tls.auto is false"};
  return {"cluster_tls", Verdict::kOk, "the cluster port requires mutual TLS"};
}

void check_redundancy(const std::string& cluster, std::vector<Check>& checks) {
  const auto survived = json_member(cluster, "failures_survived");
  if (!survived || json_items(cluster, "nodes").size() < 2) return;
  if (doctor::has_stopped_partitions(cluster))
    checks.push_back(
        {"failures", Verdict::kFailed, "writes have already stopped, in some or all partitions"});
  else if (*survived == "0")
    checks.push_back({"failures", Verdict::kWarning,
                      "there is no spare vote or replica, so one more failure stops writes; start "
                      "or add a node"});
  else
    checks.push_back({"failures", Verdict::kOk, "the cluster survives " + *survived + " more"});
  if (std::ranges::count(checks, std::string("broken_link"), &Check::name) == 0)
    checks.push_back({"links", Verdict::kOk, "no node reports a cut link or lost large messages"});
}

// Missing if the server does not give it to this key.
base::Json doctor_data(client::HttpClient& client, const std::string& path) {
  const auto answer = client.send({.path = path, .total_max = std::chrono::seconds(5)});
  return answer && answer->ok() ? base::Json(answer->body)["data"] : base::Json();
}

void check_cluster(client::HttpClient& client, std::vector<Check>& checks,
                   doctor::ServerAnswers& answers) {
  const base::Json data = doctor_data(client, "/api/v1/cluster/status");
  const std::string status = data["status"].text();
  if (status.empty()) {
    checks.push_back({"cluster", Verdict::kSkipped, "the server does not report one"});
    return;
  }
  const Verdict verdict = status == "healthy"    ? Verdict::kOk
                          : status == "degraded" ? Verdict::kWarning
                                                 : Verdict::kFailed;
  checks.push_back({"cluster", verdict, status});
  answers.salvage = doctor_data(client, "/api/v1/cluster/salvage").compact();
  for (const base::Json& problem : data["problems"].items()) {
    const std::string advice = problem["advice"].text();
    const std::string cause = problem["cause"].text();
    checks.push_back(
        {cause,
         cause == "slow_disk" || cause == "broken_link" ? Verdict::kFailed : Verdict::kWarning,
         problem["message"].text() + (advice.empty() ? "" : "; ") + advice});
  }
  answers.cluster = data.compact();
  check_redundancy(answers.cluster, checks);
  if (!data["tls"].text().empty()) checks.push_back(check_cluster_tls(data["tls"].text()));
  check_node_certificates(data["nodes"], checks);
}

Check check_keys(client::HttpClient& client, doctor::ServerAnswers& answers) {
  const auto answer = client.send({.path = "/api/v1/status", .total_max = std::chrono::seconds(5)});
  if (answer && answer->status == 401) answers.enforces_keys = true;
  if (answer && (answer->status == 401 || answer->status == 403))
    return {"keys", Verdict::kWarning,
            "the server needs a key for further checks: " +
                client::read_server_error(*answer).message + "; run lynxdb login"};
  const base::Json auth = base::Json(answer ? answer->body : "")["data"]["auth"];
  if (auth.is_missing()) return {"keys", Verdict::kSkipped, "the server does not report them"};
  answers.enforces_keys = auth["mode"].text() == "enforce";
  const std::string warnings = status::joined(auth["warnings"].texts(), "; ");
  if (!warnings.empty()) return {"keys", Verdict::kWarning, warnings};
  return {"keys", Verdict::kOk,
          *answers.enforces_keys ? "requests need a key"
                                 : "none is needed, and the server listens on loopback only"};
}

void check_server_warnings(client::HttpClient& client, std::vector<Check>& checks) {
  const base::Json data = doctor_data(client, "/api/v1/status");
  for (const char* section : {"retention", "limits"})
    for (const std::string& warning : data[section]["warnings"].texts())
      checks.push_back({section, Verdict::kWarning, warning});
  const std::string lowered = data["memory"]["warning"].text();
  if (!lowered.empty() && std::ranges::count(checks, lowered, &Check::detail) == 0)
    checks.push_back({"memory", Verdict::kWarning, lowered});
}

void check_ingest_warnings(client::HttpClient& client, std::vector<Check>& checks) {
  for (const base::Json& shipper : doctor_data(client, "/api/v1/shippers")["shippers"].items()) {
    const std::string warning = shipper["warning"].text();
    if (warning.empty()) continue;
    checks.push_back({"shippers", Verdict::kWarning, warning + "; see lynxdb shippers"});
    break;
  }
  for (const base::Json& step : doctor_data(client, "/api/v1/pipelines")["steps"].items())
    if (const std::string errors = step["errors"].compact("0"); errors != "0")
      checks.push_back({"pipelines", Verdict::kWarning,
                        "step " + step["step"].compact() + " of '" + step["pipeline"].text() +
                            "' has failed on " + errors +
                            " of its events; search for _pipeline_error=*"});
  for (const base::Json& quota : doctor_data(client, "/api/v1/usage?from=now")["quotas"].items())
    if (quota["state"].text() != "ok")
      checks.push_back({"quotas", Verdict::kWarning, status::quota_warning(quota)});
}

Check check_segments(client::HttpClient& client, doctor::ServerAnswers& answers) {
  const auto answer = client.send({.method = "POST",
                                   .path = "/api/v1/segments/verify?quick=true",
                                   .total_max = std::chrono::seconds(20)});
  if (!answer)
    return {"segments", Verdict::kWarning,
            "not checked: " + answer.error().message + "; run lynxdb verify --quick"};
  const auto data = answer->ok() ? json_member(answer->body, "data") : std::nullopt;
  if (!data)
    return {"segments", answer->status >= 500 ? Verdict::kWarning : Verdict::kSkipped,
            "not checked: " + client::read_server_error(*answer).message};
  answers.segments = *data;
  const std::size_t problems = json_items(*data, "problems").size();
  if (problems == 0) return {"segments", Verdict::kOk, "none are missing"};
  return {"segments", Verdict::kFailed,
          (json_member(*data, "remaining_segments") == "0" ? "" : "at least ") +
              std::to_string(problems) + " missing or damaged; run lynxdb verify"};
}

void check_server(const Session& session, std::vector<Check>& checks,
                  doctor::ServerAnswers& answers) {
  Result<client::HttpClient::Options> options = client_options(session);
  if (!options.has_value()) {
    checks.push_back({"server", Verdict::kFailed, with_hint(options.error())});
    return;
  }
  client::HttpClient client(*std::move(options));
  const client::Request probe{.path = "/health", .total_max = std::chrono::seconds(5)};
  auto health = client.send(probe);
  const Check segments = health ? check_segments(client, answers) : Check();
  if (health) health = client.send(probe);  // That check may have changed it.
  if (!health.has_value()) {
    checks.push_back({"server", Verdict::kFailed, with_hint(health.error())});
    return;
  }
  answers.health = health->body;
  const std::string status = json_string_member(health->body, "status");
  const std::string reason = json_string_member(health->body, "reason");
  const std::string why = reason.empty() ? "" : ": " + reason;
  if (!health->ok()) {
    checks.push_back({"server", Verdict::kFailed, client.server() + " is unhealthy" + why});
  } else if (status == "degraded") {
    checks.push_back({"server", Verdict::kWarning, client.server() + " is degraded" + why});
  } else {
    checks.push_back({"server", Verdict::kOk, client.server() + " takes requests"});
  }
  checks.push_back(check_clock(health->header("date")));
  check_server_warnings(client, checks);
  check_ingest_warnings(client, checks);
  check_cluster(client, checks, answers);
  checks.push_back(segments);
  checks.push_back(check_keys(client, answers));
}

// Put, get and delete, as the server will.
Result<> try_objects(io::ObjectStore& objects) {
  const std::string content = "written by lynxdb doctor";
  std::random_device random;
  const std::string key = "doctor/" + std::to_string(::getpid()) + "-" + std::to_string(random());
  if (auto put = objects.put(key, content); !put) return std::move(put).error().in("put");
  const auto got = objects.get(key, {.offset = 0, .size = content.size()});
  // Also when it cannot be read: what was put must not stay.
  auto removed = objects.remove(std::span(&key, 1));
  if (!got) return Error(got.error()).in("get");
  if (*got != content)
    return Error{ErrorCode::kCorruption, "get: the object differs from what was written"};
  if (!removed) return std::move(removed).error().in("delete");
  return {};
}

Result<> try_object_store(const config::ServerConfig& config) {
  constexpr std::chrono::seconds kPatience{20};  // Repeated requests included.
  const std::unique_ptr<io::ObjectStore> objects = TRY(node::open_objects(config));
  std::promise<void> tried;
  std::thread limit([&, is_tried = tried.get_future()] {
    if (is_tried.wait_for(kPatience) == std::future_status::timeout) objects->cancel();
  });
  Result<> result = try_objects(*objects);
  tried.set_value();
  limit.join();
  if (!result && result.error().code == ErrorCode::kCancelled)
    return Error{ErrorCode::kTimeout,
                 "no answer within " + std::to_string(kPatience.count()) + " s",
                 "check storage.s3_endpoint, and the network"};
  return result;
}

Check check_object_store(const config::ServerConfig& config) {
  const config::StorageConfig& storage = config.storage;
  if (storage.s3_bucket.empty() && storage.object_store.empty())
    return {"s3", Verdict::kSkipped, "no bucket is configured"};
  const std::string where =
      storage.s3_bucket.empty() ? storage.object_store : "bucket " + storage.s3_bucket;
  if (const auto tried = try_object_store(config); !tried)
    return {"s3", Verdict::kFailed, where + ": " + with_hint(tried.error())};
  return {"s3", Verdict::kOk, where + ": an object was put, read and deleted"};
}

Check check_bucket_costs(const Result<node::RetainedData>& kept) {
  if (!kept)
    return {"s3_costs", Verdict::kSkipped,
            "cannot read the bucket's versioning and lifecycle rules (s3:GetBucketVersioning, "
            "s3:GetLifecycleConfiguration): " +
                kept.error().message};
  const bool is_fine = kept->indefinitely.empty();
  std::string detail = is_fine ? "found no need for another lifecycle rule"
                               : "the bucket retains hidden data that is still billed";
  for (const std::string& what : kept->indefinitely) detail += "; " + what;
  for (const std::string& what : kept->temporarily) detail += "; " + what;
  return {"s3_costs", is_fine ? Verdict::kOk : Verdict::kWarning, detail};
}

Check check_bucket_expiry(const std::vector<std::string>& harmful_rules) {
  const auto problem = node::lifecycle_problem(harmful_rules);
  if (problem) return {"s3_expiry", Verdict::kFailed, problem->message + "; " + problem->advice};
  return {"s3_expiry", Verdict::kOk, "no lifecycle rule deletes or archives live objects"};
}

void check_bucket_rules(const config::StorageConfig& storage, std::vector<Check>& checks) {
  if (storage.s3_bucket.empty())
    return checks.push_back({"s3_costs", Verdict::kSkipped, "no bucket is configured"});
  const auto kept = node::bucket_costs(storage);
  checks.push_back(check_bucket_costs(kept));
  if (kept) checks.push_back(check_bucket_expiry(kept->harmful_rules));
}

Check check_certificates(const config::ServerConfig& config) {
  Check check{"certificates", Verdict::kSkipped, "none are configured"};
  double first = std::numeric_limits<double>::max();
  for (const node::CertificateFile& file : node::certificate_files(config)) {
    if (!file.days_left)
      return {"certificates", Verdict::kFailed, with_hint(file.days_left.error())};
    if (*file.days_left >= first) continue;
    first = *file.days_left;
    check = certificate_check("certificates", file.setting + ": " + file.path, first);
  }
  return check;
}

Check check_retention(const config::ServerConfig& config) {
  if (config.retention.all.count() == 0 && config.retention.total_bytes == 0)
    return {"retention", Verdict::kWarning, "events are kept forever: the disk will fill up"};
  const config::Duration period = config.retention.all;
  std::string detail = "events are kept";
  if (period.count() > 0) detail += " for " + base::duration_text(period.count());
  if (config.retention.total_bytes > 0)
    detail += " within " + base::size_text(config.retention.total_bytes);
  if (!config.retention_is_set) detail += ", unless another retention was set earlier";
  return {"retention", Verdict::kOk, detail};
}

Check check_completion() {
  const char* home = std::getenv("HOME");
  const std::string user = home == nullptr ? "" : home;
  for (const std::string& path : {std::string("/usr/share/bash-completion/completions/lynxdb"),
                                  std::string("/etc/bash_completion.d/lynxdb"),
                                  std::string("/usr/share/zsh/site-functions/_lynxdb"),
                                  user + "/.local/share/bash-completion/completions/lynxdb",
                                  user + "/.config/fish/completions/lynxdb.fish"}) {
    std::error_code ignored;
    if (fs::exists(path, ignored)) return {"completion", Verdict::kOk, path};
  }
  return {"completion", Verdict::kSkipped, "not installed: see lynxdb completion --help"};
}

void check_configuration(Session& session, doctor::Report& report) {
  std::vector<Check>& checks = report.checks;
  std::error_code ignored;
  const auto failed = [&](const Error& error) {
    checks.push_back({"config", Verdict::kFailed, with_hint(error)});
  };
  auto settings = config::Settings::load(session.arguments.config, fs::current_path(ignored));
  if (!settings.has_value()) return failed(settings.error());
  session.settings = *std::move(settings);
  const auto config = config::make_server_config(session.settings, config::this_machine());
  if (!config.has_value()) return failed(config.error());
  report.config = *config;
  const std::string& path = session.settings.config_path();
  checks.push_back({"config", Verdict::kOk, path.empty() ? "no file: defaults" : path});
  if (!config->memory_warning.empty())
    checks.push_back({"memory", Verdict::kWarning, config->memory_warning});
  checks.push_back(check_data_dir(config->data_dir));
  checks.push_back(check_disk(*config));
  checks.push_back(check_object_store(*config));
  if (checks.back().verdict == Verdict::kOk) check_bucket_rules(config->storage, checks);
  checks.push_back(check_certificates(*config));
  const std::vector<std::string> periods = session.settings.retention_warnings();
  for (const std::string& warning : periods)
    checks.push_back({"retention", Verdict::kWarning, warning});
  if (periods.empty()) checks.push_back(check_retention(*config));
}

// The mode of keys belongs to the store, so the settings need not name it. Without an answer from
// the server, a store that begins with keys is taken to have them.
void check_listen(config::ServerConfig config, doctor::Report& report) {
  if (report.server.enforces_keys.value_or(config.auth.enabled_for_new_store)) {
    config.auth.enabled = true;
    config.auth.mode = config::AuthMode::kEnforce;
  }
  const std::string listen = config::address_text(config.listen);
  for (std::string& warning : server::exposure_warnings(config, {&listen, 1}))
    report.checks.push_back({"listen", Verdict::kWarning, std::move(warning)});
}

// Without a named server, the one to ask is the one that the configuration describes.
void aim_at_configured_server(Session& session, const config::ServerConfig& config) {
  config::Address address = config.listen;
  for (const char* local : {"", "0.0.0.0", "::", "127.0.0.1"})
    if (address.host == local) address.host = "localhost";
  // The user's key would go to that address.
  if (const auto* listen = session.settings.find("listen");
      listen != nullptr && listen->is_untrusted && address.host != "localhost")
    return;
  const std::string url =
      (config.tls.enabled ? "https://" : "http://") + config::address_text(address);
  if (url != kDefaultServer && address.port != 0) session.arguments.server = url;
}

int save_bundle(const Session& session, const doctor::Report& report) {
  const std::vector<std::string>& words = session.arguments.positionals;
  const std::string path = words.empty()
                               ? "lynxdb-support-" + std::to_string(std::time(nullptr)) + ".tar.gz"
                               : words.front();
  if (const auto written = doctor::write_bundle(session, report, path); !written)
    return command_error(session, written.error().message,
                         "name a new file in a writable directory");
  session.console.note("wrote " + path);
  return kExitOk;
}

int run_doctor_command(const Session& given) {
  const auto& own = given.arguments.own<doctor::DoctorFlags>();
  if (given.arguments.positionals.size() > (own.bundle ? 1U : 0U))
    return wrong_arguments(given, kDoctorCommand,
                           "doctor takes no arguments, except a file with --bundle");
  Session session = given;
  doctor::Report report;
  report.checks.push_back(check_binary());
  check_configuration(session, report);
  const auto target = server_target(session);
  const bool is_local = target && target->is_default();
  if (report.config && is_local) aim_at_configured_server(session, *report.config);
  check_server(session, report.checks, report.server);
  if (report.config) check_listen(*report.config, report);
  report.repair = doctor::repair_running_server(report.server, own.repair.has_value());
  if (report.config && (is_local || session.settings.find("data_dir") != nullptr))
    doctor::check_local_node(report);
  report.checks.push_back(check_completion());
  const int code = doctor::print_report(session, report);
  return own.bundle ? save_bundle(session, report) : code;
}

}  // namespace

const Command kDoctorCommand = {
    .name = "doctor",
    .arguments = "[--bundle [FILE]]",
    .summary = "find what is wrong, and print the command that repairs it",
    .declare_flags = declare_doctor_flags,
    .run = run_doctor_command,
    .reads_settings = false};

}  // namespace lynxdb::cli
