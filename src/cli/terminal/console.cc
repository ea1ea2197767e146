#include "cli/terminal/console.h"

#include <unistd.h>

#include <iostream>

#include <cerrno>
#include <string>

#include "query/output/byte_sink.h"
#include "query/output/terminal_sink.h"
#include "query/output/terminal_text.h"
#include "services/auth/token.h"

namespace lynxdb::cli {
namespace {

void write_message(std::string message) {
  write_standard_error(auth::redacted(std::move(message)));
}

void write_line(std::string_view text) {
  write_message(for_standard_error(text) + (text.ends_with('\n') ? "" : "\n"));
}

bool write_data(const Console& console, std::string_view text, output::OwnColors colors) {
  std::unique_ptr<output::ByteSink> out = output::descriptor_sink(STDOUT_FILENO, "standard output");
  if (::isatty(STDOUT_FILENO) == 1) out = output::terminal_sink(std::move(out), colors);
  Result<> written = out->write(text);
  if (written.has_value()) written = out->commit();
  if (written.has_value() || out->reader_gone()) return true;
  console.error(written.error());
  return false;
}

std::string labelled(bool color, std::string_view code, std::string_view label,
                     std::string_view text) {
  std::string line;
  if (color) line += code;
  line += label;
  if (color) line += "\x1b[0m";
  line += ' ';
  line += for_standard_error(text);
  line += '\n';
  return line;
}

constexpr std::string_view kRed = "\x1b[31m";
constexpr std::string_view kYellow = "\x1b[33m";

}  // namespace

void Console::error(const base::Error& error) const {
  this->error(error.message, error.suggestion);
}

void Console::error(std::string_view message, std::string_view suggestion) const {
  std::string text = labelled(options_.color, kRed, "error:", message);
  if (!suggestion.empty()) text += labelled(options_.color, kYellow, "hint:", suggestion);
  write_message(std::move(text));
}

void Console::hint(std::string_view text) const {
  if (options_.take_hint)
    options_.take_hint(auth::redacted(std::string(text)));
  else if (!options_.quiet)
    write_message(labelled(options_.color, kYellow, "hint:", text));
}

void Console::note(std::string_view text) const {
  if (!options_.quiet) write_line(text);
}

void Console::detail(std::string_view text) const {
  if (options_.verbose || options_.debug) write_line(text);
}

void Console::debug(std::string_view text) const {
  if (options_.debug) write_line("debug: " + std::string(text));
}

void Console::print(std::string_view text) const { write_line(text); }

bool Console::ask(std::string_view question) const {
  if (::isatty(STDIN_FILENO) != 1) return false;
  prompt(std::string(question) + " [y/N] ");
  std::string answer;
  std::getline(std::cin, answer);
  return answer == "y" || answer == "yes";
}

bool Console::confirm(std::string_view question) const {
  if (::isatty(STDIN_FILENO) != 1)
    error("nothing was changed, because this needs confirmation", "pass --yes to confirm");
  return ask(question);
}

void Console::prompt(std::string_view text) const { write_message(for_standard_error(text)); }

bool print_data(const Console& console, std::string_view text) {
  return write_data(console, text, output::OwnColors::kEscaped);
}

bool print_colored_data(const Console& console, std::string_view text) {
  return write_data(console, text, output::OwnColors::kKept);
}

std::string visible_text(std::string_view text, std::string_view kept) {
  std::string visible;
  output::append_visible_text(text, kept, visible);
  return visible;
}

void write_standard_error(std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t written = ::write(STDERR_FILENO, bytes.data(), bytes.size());
    if (written < 0 && errno == EINTR) continue;
    if (written <= 0) return;  // Nobody left to tell.
    bytes.remove_prefix(static_cast<std::size_t>(written));
  }
}

std::string for_standard_error(std::string_view text) {
  return ::isatty(STDERR_FILENO) == 1 ? visible_text(text, "\n\t") : std::string(text);
}

}  // namespace lynxdb::cli
