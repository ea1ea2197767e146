#include "data/patterns/exceptions.h"

#include "data/patterns/characters.h"
#include "platform/base/text.h"

namespace lynxdb::patterns {
namespace {

constexpr std::string_view kExceptionMark = " ← ";

bool is_class_character(char c) { return c == '$' || has_any(class_of(c), kWord); }

// `IOException` of "java.io.IOException: disk".
std::string_view leading_class(std::string_view line) {
  std::size_t begin = 0;
  std::size_t end = 0;
  for (; end < line.size(); ++end) {
    if (line[end] == '.' || line[end] == '\\')
      begin = end + 1;
    else if (!is_class_character(line[end]))
      break;
  }
  const std::string_view rest = line.substr(end);
  const bool is_whole = rest.empty() || rest[0] == ':' || rest[0] == '\r' || rest.starts_with(" (");
  const bool is_class = begin < end && line[begin] >= 'A' && line[begin] <= 'Z';
  return is_whole && is_class ? line.substr(begin, end - begin) : std::string_view();
}

bool is_exception_name(std::string_view name) {
  return name.ends_with("Exception") || name.ends_with("Error") || name.ends_with("Throwable");
}

// Java and .NET print causes after the exception; Python and PHP print the root first.
std::string_view stated_cause(std::string_view line) {
  for (const std::string_view mark : {"Caused by: ", "---> "}) {
    const std::size_t at = line.rfind(mark);
    // An indented cause belongs to a suppressed exception.
    if (at != kNowhere && !is_at(line, at - 1, '\t'))
      return leading_class(line.substr(at + mark.size()));
  }
  return {};
}

}  // namespace

std::string_view root_exception(std::string_view text) {
  if (text.find('\n') == kNowhere) return {};
  std::string_view root;
  for (bool follows_frame = false; !text.empty();) {
    const std::string_view line = base::take_until(text, '\n');
    if (line.starts_with("\tat ")) continue;
    if (const std::string_view cause = stated_cause(line); !cause.empty()) root = cause;
    // Python's exceptions can have any name, but follow the frames.
    if (const std::string_view name = root.empty() ? leading_class(line) : std::string_view();
        is_exception_name(name) || follows_frame)
      root = root.empty() ? name : root;
    follows_frame = line.starts_with("  File \"") || (follows_frame && line.starts_with(' '));
  }
  return root;
}

std::string_view hidden_root_exception(std::string_view text) {
  const std::string_view root = root_exception(text);
  return root.empty() || text.substr(0, text.find('\n')).find(root) != kNowhere ? std::string_view()
                                                                                : root;
}

std::string with_exception(std::string_view pattern, std::string_view exception) {
  std::string text(pattern);
  if (!exception.empty()) text.append(kExceptionMark).append(exception);
  return text;
}

std::pair<std::string_view, std::string_view> split_exception(std::string_view pattern) {
  const std::size_t at = pattern.rfind(kExceptionMark);
  if (at == kNowhere) return {pattern, {}};
  const std::string_view name = pattern.substr(at + kExceptionMark.size());
  if (name.empty() || leading_class(name) != name) return {pattern, {}};
  return {pattern.substr(0, at), name};
}

}  // namespace lynxdb::patterns
