#include "cli/shell/line_editor.h"

#include <histedit.h>
#include <langinfo.h>
#include <poll.h>
#include <termios.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <clocale>
#include <csignal>
#include <cstdio>
#include <utility>

#include "platform/base/check.h"
#include "platform/base/utf8.h"
#include "query/output/utf8.h"

namespace lynxdb::cli {
namespace {

constexpr int kHistoryEntries = 1000;

void on_interrupt(int /*signal*/) {}

// While one lives, a Ctrl-C that comes when no query runs does not end the program. Not ignored: a
// query that starts would ignore it, too.
class OutlivesInterrupts {
 public:
  OutlivesInterrupts() {
    struct sigaction action{};
    action.sa_handler = on_interrupt;
    sigemptyset(&action.sa_mask);
    ::sigaction(SIGINT, &action, &previous_);
  }
  ~OutlivesInterrupts() { ::sigaction(SIGINT, &previous_, nullptr); }
  OutlivesInterrupts(const OutlivesInterrupts&) = delete;
  OutlivesInterrupts& operator=(const OutlivesInterrupts&) = delete;

 private:
  struct sigaction previous_{};
};

// Until libedit gives the terminal back: a signal that comes just before the read would be lost.
void take_interrupts_as_keys() {
  termios settings{};
  if (::tcgetattr(STDIN_FILENO, &settings) != 0) return;
  settings.c_cc[VINTR] = _POSIX_VDISABLE;
  ::tcsetattr(STDIN_FILENO, TCSANOW, &settings);
}

// libedit takes typed bytes for characters of the locale.
void use_utf8() {
  std::setlocale(LC_CTYPE, "");
  if (std::string_view(::nl_langinfo(CODESET)) != "UTF-8") std::setlocale(LC_CTYPE, "C.UTF-8");
}

void print_columns(const std::vector<std::string>& words) {
  constexpr std::size_t kLineWidth = 78;
  constexpr std::size_t kWordsMax = 200;
  std::size_t width = 0;
  for (const std::string& word : words) width = std::max(width, output::display_width(word) + 2);
  const std::size_t columns = std::max<std::size_t>(1, kLineWidth / width);
  std::string text = "\n";
  const std::size_t shown = std::min(words.size(), kWordsMax);
  for (std::size_t i = 0; i < shown; ++i) {
    text += words[i];
    const bool ends_line = (i + 1) % columns == 0 || i + 1 == shown;
    text += ends_line ? "\n" : std::string(width - output::display_width(words[i]), ' ');
  }
  if (shown < words.size()) text += "... and " + std::to_string(words.size() - shown) + " more\n";
  std::fputs(text.c_str(), stdout);
  std::fflush(stdout);
}

}  // namespace

struct LineEditor::Parts {
  const OutlivesInterrupts outlives_interrupts;
  Complete complete;
  std::string prompt;
  bool line_dropped = false;
  EditLine* editor = nullptr;
  History* history = nullptr;

  static Parts& of(EditLine* editor) {
    void* parts = nullptr;
    ::el_get(editor, EL_CLIENTDATA, &parts);
    return *static_cast<Parts*>(parts);
  }

  static char* prompt_of(EditLine* editor) { return of(editor).prompt.data(); }

  static unsigned char on_drop(EditLine* editor, int /*key*/) {
    of(editor).line_dropped = true;
    return CC_EOF;
  }

  static unsigned char on_tab(EditLine* editor, int /*key*/) {
    // Of a pasted text, which completion would garble.
    if (has_more()) return ::el_insertstr(editor, " ") == 0 ? CC_REFRESH : CC_ERROR;
    const LineInfo* line = ::el_line(editor);
    const std::string_view before(line->buffer,
                                  static_cast<std::size_t>(line->cursor - line->buffer));
    const Completion completion = of(editor).complete(before);
    if (completion.words.empty()) return CC_ERROR;
    const std::string common = common_beginning(completion.words);
    const std::string_view typed = before.substr(before.size() - completion.typed);
    if (common.size() > typed.size()) {
      // In the letters of the name, whatever case was typed.
      const auto characters =
          std::ranges::count_if(typed, [](char c) { return !base::is_continuation(c); });
      if (characters > 0) ::el_deletestr(editor, static_cast<int>(characters));
      return ::el_insertstr(editor, common.c_str()) == 0 ? CC_REFRESH : CC_ERROR;
    }
    if (completion.words.size() == 1) return CC_NORM;
    print_columns(completion.words);
    return CC_REDISPLAY;
  }
};

LineEditor::LineEditor(Complete complete) : parts_(std::make_unique<Parts>()) {
  use_utf8();
  parts_->complete = std::move(complete);
  parts_->editor = ::el_init("lynxdb", stdin, stdout, stderr);
  parts_->history = ::history_init();
  LYNXDB_CHECK(parts_->editor != nullptr && parts_->history != nullptr);
  EditLine* editor = parts_->editor;
  HistEvent event;
  ::history(parts_->history, &event, H_SETSIZE, kHistoryEntries);
  ::history(parts_->history, &event, H_SETUNIQUE, 1);
  ::el_set(editor, EL_CLIENTDATA, parts_.get());
  ::el_set(editor, EL_PROMPT, &Parts::prompt_of);
  ::el_set(editor, EL_EDITOR, "emacs");
  ::el_set(editor, EL_HIST, ::history, parts_->history);
  // el_set copies these names and never frees them.
  ::el_wset(editor, EL_ADDFN, L"complete-query", L"Complete a name of the query", &Parts::on_tab);
  ::el_wset(editor, EL_ADDFN, L"drop-line", L"Drop the query", &Parts::on_drop);
  constexpr std::pair<const char*, const char*> kKeys[] = {
      {"^C", "drop-line"},          {"^I", "complete-query"},
      {"^R", "em-inc-search-prev"}, {"\\e[3~", "ed-delete-next-char"},
      {"\\e[H", "ed-move-to-beg"},  {"\\e[F", "ed-move-to-end"},
      {"\\e[1~", "ed-move-to-beg"}, {"\\e[4~", "ed-move-to-end"},
      {"\\e[1;5C", "em-next-word"}, {"\\e[1;5D", "ed-prev-word"},
  };
  for (const auto& [key, command] : kKeys) ::el_set(editor, EL_BIND, key, command, nullptr);
  ::el_source(editor, nullptr);  // The user's ~/.editrc wins.
}

LineEditor::~LineEditor() {
  ::el_end(parts_->editor);
  ::history_end(parts_->history);
}

InputLine LineEditor::read(const std::string& prompt) {
  parts_->prompt = prompt;
  ::el_resize(parts_->editor);
  parts_->line_dropped = false;
  // Before the prompt is there: libedit does so behind it, and what was typed meanwhile is lost.
  ::el_set(parts_->editor, EL_PREP_TERM, 1);
  take_interrupts_as_keys();
  int count = 0;
  errno = 0;
  const char* line = ::el_gets(parts_->editor, &count);
  if (line != nullptr && count > 0) {
    std::string text(line, static_cast<std::size_t>(count));
    while (text.ends_with('\n') || text.ends_with('\r')) text.pop_back();
    return {InputLine::Kind::kText, std::move(text)};
  }
  const bool interrupted = parts_->line_dropped || errno == EINTR;
  std::fputs("\n", stdout);
  std::fflush(stdout);
  return {interrupted ? InputLine::Kind::kInterrupted : InputLine::Kind::kEnd};
}

void LineEditor::remember(const std::string& entry) {
  HistEvent event;
  ::history(parts_->history, &event, H_ENTER, entry.c_str());
}

bool LineEditor::has_more() {
  pollfd input{STDIN_FILENO, POLLIN, 0};
  return ::poll(&input, 1, 0) > 0 && (input.revents & POLLIN) != 0;
}

}  // namespace lynxdb::cli
