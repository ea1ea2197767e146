#include "cli/doctor/bundle.h"

#include <fmt/format.h>
#include <sys/utsname.h>

#include <ctime>
#include <map>
#include <sstream>

#include "cli/crash_report.h"
#include "cli/doctor/local_node.h"
#include "cli/remote/server_call.h"
#include "cli/remote/server_target.h"
#include "platform/client/gzip.h"
#include "platform/config/setting_keys.h"
#include "platform/io/whole_file.h"
#include "services/auth/token.h"

namespace lynxdb::cli::doctor {
namespace {

using BundleFiles = std::map<std::string, std::string>;

constexpr const char* kWithheld = "********";
constexpr std::size_t kTarBlockBytes = 512;

bool is_among_words(std::string_view word, std::string_view words) {
  return fmt::format(" {} ", words).find(fmt::format(" {} ", word)) != std::string::npos;
}

bool has_only_fixed_labels(std::string_view sample) {
  for (auto end = sample.find("=\""); end != std::string_view::npos;
       end = sample.find("=\"", end + 1)) {
    const std::size_t begin = sample.find_last_of("{,", end) + 1;
    if (!is_among_words(sample.substr(begin, end - begin),
                        "cause class le level node reason shortcut state tier version"))
      return false;
  }
  return true;
}

std::string without_url_credentials(std::string text) {
  for (auto at = text.find("://"); at != std::string::npos; at = text.find("://", at)) {
    at += 3;
    const auto rest = std::string_view(text).substr(at, text.find_first_of(" \n\"", at) - at);
    if (const auto last = rest.rfind('@'); last != std::string_view::npos) text.erase(at, last + 1);
  }
  return text;
}

// The others can quote field names, sources or a line of the configuration. "server" repeats the
// message of every problem.
std::string shareable_checks(const Report& report) {
  constexpr std::string_view kShareable =
      "binary data_dir disk disk_limits s3 s3_costs s3_expiry certificates retention listen "
      "clock cluster cluster_tls node_certificates failures links segments crash peers node "
      "broken_link withdrawn cut_off slow_disk";
  std::string rows;
  for (Check check : report.checks) {
    if (!is_among_words(check.name, kShareable)) check.detail = kWithheld;
    rows += row_of(check) + "\n";
  }
  if (report.repair) rows += row_of({"repair", Verdict::kWarning, report.repair->command}) + "\n";
  return rows;
}

void add_server_files(const Session& session, BundleFiles& files) {
  auto options = client_options(session);
  if (!options) return;  // The check "server" says why.
  client::HttpClient client(*std::move(options));
  const auto get = [&](const std::string& path) {
    const auto answer = client.send({.path = path, .total_max = std::chrono::seconds(10)});
    if (answer && answer->ok()) return answer->body;
    const std::string why = answer ? std::to_string(answer->status) : answer.error().message;
    session.console.print("warning: the bundle lacks " + path + ": " + why);
    return std::string();
  };
  files["partitions.json"] = shareable_status(get("/api/v1/cluster/partitions"));
  files["metrics.txt"] = shareable_metrics(get("/metrics"));
}

void add_disk_files(const std::string& directory, BundleFiles& files) {
  constexpr std::uint64_t kCrashBytesMax = 1U << 20U;
  for (const char* name : {"/meta", "/raft", "/raft.old", "/salvage", "/staging", "/wal"})
    for (const DataFile& file : files_below(directory + name))
      files["files.txt"] += fmt::format("{} {}\n", file.size_bytes, file.path);
  const auto crash = io::read_file(io::posix(), directory + "/" + kCrashFile, kCrashBytesMax);
  if (crash || crash.error().code != ErrorCode::kNotFound)
    files[kCrashFile] = crash ? *crash : crash.error().message;
}

std::string system_text() {
  utsname system{};
  ::uname(&system);
  const config::Machine machine = config::this_machine();
  return fmt::format("{} {} {}\n{} cores\n{} bytes of memory\n", system.sysname, system.release,
                     system.machine, machine.cores, machine.memory_bytes);
}

// In the POSIX ustar format.
void append_tar_entry(const std::string& name, const std::string& content, std::string& archive) {
  std::string header(kTarBlockBytes, '\0');
  const auto put = [&](std::size_t at, const std::string& field) {
    header.replace(at, field.size(), field);
  };
  put(0, "lynxdb-support/" + name);
  put(100, "0000644");
  put(108, "0000000");
  put(116, "0000000");
  put(124, fmt::format("{:011o}", content.size()));
  put(136, fmt::format("{:011o}", std::time(nullptr)));
  put(148, "        0");  // A blank checksum, and the type of a plain file.
  put(257, "ustar");
  put(263, "00");
  unsigned checksum = 0;
  for (const char c : header) checksum += static_cast<unsigned char>(c);
  put(148, fmt::format("{:06o}", checksum) + '\0');
  archive += header + content;
  archive.resize((archive.size() + kTarBlockBytes - 1) / kTarBlockBytes * kTarBlockBytes);
}

}  // namespace

std::string shareable_setting(std::string_view key, const std::string& value) {
  constexpr std::string_view kShareable =
      "data_dir storage.s3_bucket storage.s3_region storage.s3_prefix storage.s3_endpoint "
      "storage.object_store cluster.node_id cluster.zone cluster.roles cluster.seeds";
  const config::SettingKey* const known = config::find_setting_key(key);
  if (known == nullptr) return kWithheld;
  const bool is_text =
      known->type == config::KeyType::kString || known->type == config::KeyType::kList;
  return !is_text || is_among_words(key, kShareable) ? value : kWithheld;
}

std::string shareable_metrics(const std::string& metrics) {
  std::string kept;
  std::istringstream lines(metrics);
  for (std::string line; std::getline(lines, line);)
    if (!line.starts_with('#') && has_only_fixed_labels(line)) kept += line + "\n";
  return kept;
}

std::string shareable_status(std::string_view json) {
  constexpr std::string_view kShareable =
      "cluster_id status cause remedy node_id since effect meta_leader metadata_hash "
      "feature_level_held_by tls address http_address roles zone state last_heard version leader "
      "isr elr replicas";
  std::string kept;
  std::string_view member;
  for (auto begin = json.find('"'); begin != std::string_view::npos; begin = json.find('"')) {
    std::size_t end = begin + 1;
    while (end < json.size() && json[end] != '"') end += json[end] == '\\' ? 2 : 1;
    if (end >= json.size()) return kept;
    const std::string_view text = json.substr(begin + 1, end - begin - 1);
    const bool is_name = json.substr(end + 1).starts_with(':');
    if (is_name) member = text;
    kept += fmt::format("{}\"{}\"", json.substr(0, begin),
                        is_name || is_among_words(member, kShareable) ? text : kWithheld);
    json.remove_prefix(end + 1);
  }
  return kept.append(json);
}

Result<> write_bundle(const Session& session, const Report& report, const std::string& path) {
  BundleFiles files = {{"doctor.ndjson", shareable_checks(report)},
                       {"cluster.json", shareable_status(report.server.cluster)},
                       {"system.txt", system_text()}};
  for (const auto& [key, value] : session.settings.all())
    files["settings.txt"] += key + ": " + shareable_setting(key, value.text) + "\n";
  if (!report.server.health.empty()) add_server_files(session, files);
  if (report.config && !report.config->data_dir.empty())
    add_disk_files(report.config->data_dir, files);
  std::string archive;
  for (const auto& [name, content] : files)
    if (!content.empty())
      append_tar_entry(name, auth::redacted(without_url_credentials(content)), archive);
  archive.append(2 * kTarBlockBytes, '\0');
  const auto file = TRY(io::posix().open(path, io::OpenMode::kCreate));
  TRY(file->append(client::gzip(archive)));
  return file->sync();
}

}  // namespace lynxdb::cli::doctor
