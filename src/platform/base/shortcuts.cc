#include "platform/base/shortcuts.h"

#include <array>
#include <atomic>

namespace lynxdb::base {
namespace {

struct ShortcutState {
  std::atomic<ShortcutMode> mode{ShortcutMode::kAuto};
  std::atomic<std::uint64_t> taken{0};
};

ShortcutState& shortcut_state(Shortcut shortcut) {
  static std::array<ShortcutState, kShortcutCount> states;
  return states[static_cast<std::size_t>(shortcut)];
}

}  // namespace

std::span<const Shortcut> all_shortcuts() {
  static constexpr auto kAll = [] {
    std::array<Shortcut, kShortcutCount> all{};
    for (std::size_t i = 0; i < all.size(); ++i) all[i] = static_cast<Shortcut>(i);
    return all;
  }();
  return kAll;
}

std::string_view name_of(Shortcut shortcut) {
  std::string_view rest = kShortcutChoices;
  for (std::size_t i = 0; i < static_cast<std::size_t>(shortcut); ++i)
    rest.remove_prefix(rest.find('|') + 1);
  return rest.substr(0, rest.find('|'));
}

void set_mode(Shortcut shortcut, ShortcutMode mode) {
  shortcut_state(shortcut).mode.store(mode, std::memory_order_relaxed);
}

void disable_shortcuts(std::span<const std::string> names) {
  for (const Shortcut shortcut : all_shortcuts()) {
    const bool is_listed = std::ranges::any_of(
        names, [&](const std::string& name) { return name == "all" || name == name_of(shortcut); });
    set_mode(shortcut, is_listed ? ShortcutMode::kOff : ShortcutMode::kAuto);
  }
}

bool is_enabled(Shortcut shortcut) {
  return shortcut_state(shortcut).mode.load(std::memory_order_relaxed) != ShortcutMode::kOff;
}

bool is_forced(Shortcut shortcut) {
  return shortcut_state(shortcut).mode.load(std::memory_order_relaxed) == ShortcutMode::kForced;
}

std::size_t threshold_of(Shortcut shortcut, std::size_t usual) {
  return is_forced(shortcut) ? 1 : usual;
}

void note_taken(Shortcut shortcut) {
  shortcut_state(shortcut).taken.fetch_add(1, std::memory_order_relaxed);
}

std::uint64_t times_taken(Shortcut shortcut) {
  return shortcut_state(shortcut).taken.load(std::memory_order_relaxed);
}

}  // namespace lynxdb::base
