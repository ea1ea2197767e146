// lynxdb server: opens the data directory, listens, and runs until it is told to stop.
#include <fmt/format.h>
#include <pthread.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <csignal>
#include <fstream>
#include <functional>
#include <string_view>
#include <thread>
#include <vector>

#include "cli/build_info.h"
#include "cli/command.h"
#include "cli/crash_report.h"
#include "cli/exit_code.h"
#include "cli/keys/root_key_output.h"
#include "cli/terminal/server_log.h"
#include "node/instance.h"
#include "node/repair/refusal.h"
#include "platform/base/periodic_thread.h"
#include "platform/config/server_config.h"
#include "platform/config/setting_keys.h"
#include "server/ui/page.h"
#include "services/auth/token.h"

// Null unless the program is linked with jemalloc.
extern "C" [[gnu::weak]] int mallctl(const char* name, void* value, std::size_t* value_bytes,
                                     void* new_value, std::size_t new_value_bytes);

namespace lynxdb::cli {
namespace {

using config::LogLevel;

struct ServerFlags {
  bool accept_log_damage = false;
  std::vector<std::string> dropped_segments;
  bool new_root_key = false;
  std::vector<std::pair<std::string, std::string>> overrides;  // `--section.key value`, in order.
};

void declare_server_flags(FlagSet& flags, Arguments& arguments) {
  auto& own = arguments.declare<ServerFlags>();
  flags.toggle("--accept-log-damage", own.accept_log_damage,
               "truncate the write-ahead log at the damage; later events are lost");
  flags.list("--drop-damaged-segment", "KEY", own.dropped_segments,
             "drop the damaged segment with this object key; its events are lost");
  flags.toggle("--new-root-key", own.new_root_key, "create a new root key if all others are lost");
  flags.settings(own.overrides);
}

Result<config::Settings> with_flags(config::Settings settings, const Arguments& arguments) {
  for (const auto& [flag, value] : arguments.own<ServerFlags>().overrides)
    TRY(settings.set_flag(flag, value));
  return settings;
}

// The error does not quote the value, which may be a real secret.
Result<std::string> initial_root_key(const config::Settings& settings) {
  std::string key = settings.text("auth.initial_root_key", "");
  key.erase(key.find_last_not_of(" \r\n") + 1);  // Secrets made from files end in a line break.
  if (key.empty() || auth::is_token(key)) return key;
  return Error{ErrorCode::kInvalidArgument,
               "auth.initial_root_key must be lxk_ followed by 48 lower-case hex digits",
               "generate one with: echo lxk_$(openssl rand -hex 24)"};
}

// As many connections as the system lets us have.
void raise_file_limit() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  (void)::setrlimit(RLIMIT_NOFILE, &limit);
}

// SIGTERM, SIGINT and SIGHUP, taken out one by one. Made before any other thread, so that these
// inherit the mask and only next() sees the signals.
class Signals {
 public:
  Signals() {
    ::sigemptyset(&set_);
    for (const int signal : {SIGTERM, SIGINT, SIGHUP}) ::sigaddset(&set_, signal);
    ::pthread_sigmask(SIG_BLOCK, &set_, nullptr);
  }
  int next() const {
    int signal = 0;
    while (::sigwait(&set_, &signal) != 0) {
    }
    return signal;
  }
  // Without taking it.
  static bool has_stop() {
    sigset_t pending{};
    return ::sigpending(&pending) == 0 &&
           (::sigismember(&pending, SIGTERM) == 1 || ::sigismember(&pending, SIGINT) == 1);
  }

 private:
  sigset_t set_{};
};

node::Log instance_log(const ServerLog& log) {
  return [&log](node::Severity severity, std::string_view text) {
    log.write(severity == node::Severity::kError     ? LogLevel::kError
              : severity == node::Severity::kWarning ? LogLevel::kWarn
                                                     : LogLevel::kInfo,
              text);
  };
}

void announce(const Session& session, const config::Settings& settings,
              const config::ServerConfig& config, const node::Instance& instance) {
  const Console& console = session.console;
  console.note(settings.config_path().empty() ? "config: none, defaults apply\n"
                                              : "config: " + settings.config_path() + "\n");
  for (const auto& [key, value] : settings.all())
    if (value.origin.starts_with("--") || value.origin.starts_with("LYNXDB_"))
      console.note(
          fmt::format("  {} = {} ({})\n", key, config::shown_value(key, value.text), value.origin));
  console.note("data: " + (config.data_dir.empty() ? "in memory" : config.data_dir) + "\n");
  for (const std::string& url : instance.http().urls()) console.note("listening on " + url + "\n");
  if (const std::string print = instance.http().certificate_fingerprint(); !print.empty())
    console.note("self-signed certificate, SHA-256 " + print + "\n");
  if (!config.no_ui && !server::page_files().empty())
    console.note("open in a browser: " + server::page_url(instance.http().urls().front()) + "\n");
}

class Running {
 public:
  Running(const Session& session, config::Settings settings, ServerLog& log,
          node::Instance& instance)
      : session_(session), settings_(std::move(settings)), log_(log), instance_(instance) {}

  int until_stopped(const Signals& signals) {
    while (true) {
      const int signal = signals.next();
      if (signal == SIGHUP) {
        reload();
        continue;
      }
      log_.write(LogLevel::kInfo, signal == SIGINT ? "interrupted, stopping" : "stopping");
      return stop(signals);
    }
  }

 private:
  void reload() {
    const Result<> reloaded = try_reload();
    if (reloaded) return;
    log_.write(LogLevel::kError, "nothing was reloaded: " + reloaded.error().one_line());
  }

  Result<> try_reload() {
    config::Settings fresh = TRY(config::Settings::load(session_.arguments.config, "."));
    fresh = TRY(with_flags(std::move(fresh), session_.arguments));
    const std::vector<std::string> known = settings_.warnings();
    for (const std::string& warning : fresh.warnings())
      if (std::ranges::find(known, warning) == known.end()) log_.write(LogLevel::kWarn, warning);
    config::Settings::Reload changes;
    config::Settings merged = settings_.reloaded(fresh, changes);
    const config::ServerConfig config =
        TRY(config::make_server_config(merged, config::this_machine()));
    TRY(instance_.reload(config));
    log_.set_level(config.log_level);
    // For these two, leaving a key out differs from writing its default.
    for (const char* key : {"auth.enabled", "auth.mode"}) {
      const bool is_set = merged.find(key) != nullptr;
      if (is_set == (settings_.find(key) != nullptr)) continue;
      if (std::ranges::count(changes.applied, key) == 0) changes.applied.emplace_back(key);
    }
    settings_ = std::move(merged);
    if (changes.applied.empty() && changes.waiting.empty())
      log_.write(LogLevel::kInfo, "reloaded: nothing has changed");
    for (const std::string& key : changes.applied) {
      if ((key == "auth.enabled" || key == "auth.mode") && settings_.find(key) == nullptr)
        log_.write(LogLevel::kWarn,
                   "reloaded: " + key + " is unset; only `lynxdb keys mode` turns keys off");
      else
        log_.write(LogLevel::kInfo,
                   "reloaded: " + key + " = " + config::shown_value(key, settings_.effective(key)));
    }
    for (const std::string& key : changes.waiting)
      log_.write(LogLevel::kWarn, "changed, but needs a restart: " + key);
    return {};
  }

  int stop(const Signals& signals) {
    // Whoever asks twice does not want to wait. The thread ends with the process.
    std::thread([&signals] {
      (void)signals.next();
      ::_exit(kExitFailure);
    }).detach();
    const Result<> stopped = instance_.stop();
    if (!stopped) {
      log_.write(LogLevel::kError, "not everything is flushed: " + stopped.error().message +
                                       "; nothing is lost, the next start reads it from the log");
    }
    log_.write(LogLevel::kInfo, "stopped");
    return kExitOk;
  }

  const Session& session_;
  config::Settings settings_;
  ServerLog& log_;
  node::Instance& instance_;
};

void keep_refusal(const std::string& directory, std::string_view text, const ServerLog& log) {
  if (const auto saved = node::save_refusal(io::posix(), directory, text); !saved)
    log.write(LogLevel::kWarn, "cannot leave a note for doctor: " + saved.error().message);
}

// A running node that has to exit says so only to its log.
node::Log keeping_refusals(const std::string& directory, ServerLog& log) {
  return
      [&log, directory, write = instance_log(log)](base::Severity severity, std::string_view text) {
        write(severity, text);
        if (severity == base::Severity::kError) keep_refusal(directory, text, log);
      };
}

// The allocator keeps freed pages for ten seconds, which near the limit would get the process
// killed. Returns the time until the next look.
std::chrono::milliseconds release_freed_memory(std::uint64_t limit_bytes) {
  std::uint64_t pages = 0;
  std::uint64_t resident = 0;
  std::uint64_t of_files = 0;
  std::ifstream("/proc/self/statm") >> pages >> resident >> of_files;
  const auto bytes = (resident - of_files) * static_cast<std::uint64_t>(::sysconf(_SC_PAGESIZE));
  // 4096 stands for all arenas.
  if (mallctl != nullptr && bytes > limit_bytes / 8 * 5)
    (void)mallctl("arena.4096.purge", nullptr, nullptr, nullptr, 0);
  return std::chrono::milliseconds(bytes > limit_bytes / 4 ? 50 : 500);
}

int run_server_command(const Session& session) {
  config::Settings settings =
      TRY(or_usage_error(session, with_flags(session.settings, session.arguments)));
  const auto config =
      TRY(or_usage_error(session, config::make_server_config(settings, config::this_machine())));
  const auto& own = session.arguments.own<ServerFlags>();
  const std::string initial_key = TRY(or_usage_error(session, initial_root_key(settings)));
  const Signals signals;
  save_crashes_in(config.data_dir);
  raise_file_limit();
  base::PeriodicThread releaser;
  releaser.start(std::bind_front(release_freed_memory, config.memory_bytes));
  ServerLog log(config.log_level, config.log_format);
  for (const std::string& warning : settings.warnings()) log.write(LogLevel::kWarn, warning);
  const auth::RootKeyOptions root_key{
      .wants_another = own.new_root_key,
      .initial_token = initial_key,
      .tell = [&](std::string_view token) {
        if (token != initial_key) return tell_root_key(token, config, log);
        log.write(LogLevel::kInfo, "the root key was created from auth.initial_root_key");
      }};
  auto instance = node::Instance::start(config,
                                        {.version = std::string(build_info().version),
                                         .accept_log_damage = own.accept_log_damage,
                                         .dropped_segments = own.dropped_segments,
                                         .root_key = root_key,
                                         .must_stop = Signals::has_stop},
                                        keeping_refusals(config.data_dir, log));
  if (!instance && instance.error().code == ErrorCode::kCancelled) {
    log.write(LogLevel::kInfo, instance.error().message);
    return kExitOk;
  }
  if (!instance) {
    session.console.error(instance.error());
    keep_refusal(config.data_dir, instance.error().message + "; " + instance.error().suggestion,
                 log);
    return instance.error().code == ErrorCode::kInvalidArgument ? kExitUsage : kExitFailure;
  }
  if (const auto cleared = node::clear_refusal(io::posix(), config.data_dir); !cleared)
    log.write(LogLevel::kWarn, cleared.error().message);
  announce(session, settings, config, **instance);
  const int code = Running(session, settings, log, **instance).until_stopped(signals);
  // The thread that waits for a second signal must not outlive what it uses.
  instance->reset();
  ::_exit(code);
}

}  // namespace

const Command kServerCommand = {.name = "server",
                                .summary = "start a server or a cluster node",
                                .declare_flags = declare_server_flags,
                                .run = run_server_command};

}  // namespace lynxdb::cli
