#include "platform/config/receiver_values.h"

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <fstream>

#include "platform/base/ascii.h"
#include "platform/base/text.h"
#include "platform/base/utf8.h"

namespace lynxdb::config {
namespace {

constexpr std::size_t kSecretFileBytesMax = 16U << 10U;

bool is_visible_ascii(char c) { return c > ' ' && c <= '~'; }
bool is_control_byte(char c) { return static_cast<unsigned char>(c) < ' '; }

// Windows PowerShell writes UTF-16. Gives nothing for characters beyond ASCII.
std::optional<std::string> ascii_of_utf16(std::string_view bytes) {
  const std::size_t low = bytes.starts_with("\xff\xfe") ? 0 : 1;
  std::string text;
  for (std::size_t i = 2; i + 1 < bytes.size(); i += 2) {
    if (bytes[i + 1 - low] != 0 || static_cast<unsigned char>(bytes[i + low]) > 127) return {};
    text += bytes[i + low];
  }
  return text;
}

}  // namespace

bool is_url_of(std::string_view scheme, std::string_view text) {
  if (!text.starts_with(scheme) || !std::ranges::all_of(text, is_visible_ascii)) return false;
  text.remove_prefix(scheme.size());
  if (text.starts_with('s')) text.remove_prefix(1);
  return text.starts_with("://") && text.size() > 3 &&
         (base::is_alphanumeric(text[3]) || text[3] == '[');
}

std::optional<Mailbox> parse_mailbox(std::string_view text) {
  if (std::ranges::any_of(text, is_control_byte)) return {};
  text = base::trim(text);
  std::string_view name;
  if (const std::size_t open = text.rfind('<'); open != text.npos && text.ends_with('>')) {
    name = base::trim(text.substr(0, open));
    text = text.substr(open + 1, text.size() - open - 2);
  }
  if (name.size() >= 2 && name.starts_with('"') && name.ends_with('"'))
    name = name.substr(1, name.size() - 2);
  if (std::ranges::count(text, '@') != 1 || text.starts_with('@') || text.ends_with('@') ||
      !std::ranges::all_of(text, is_visible_ascii) || text.find_first_of("<>,;\"()\\") != text.npos)
    return {};
  return Mailbox{std::string(name), std::string(text)};
}

Result<std::string> read_secret_file(const std::string& path) {
  const auto invalid = [&](const std::string& why) {
    return Error{ErrorCode::kInvalidArgument, path + " " + why};
  };
  std::ifstream file(path, std::ios::binary);
  std::string bytes(kSecretFileBytesMax + 1, '\0');
  if (file) file.read(bytes.data(), static_cast<std::streamsize>(bytes.size()));
  if (!file.is_open() || file.bad())
    return Error{ErrorCode::kIo, "cannot read " + path + ": " + std::strerror(errno)};
  bytes.resize(static_cast<std::size_t>(file.gcount()));
  if (bytes.size() > kSecretFileBytesMax) return invalid("is larger than 16 KB");
  if (bytes.starts_with("\xff\xfe") || bytes.starts_with("\xfe\xff")) {
    const std::optional<std::string> ascii = ascii_of_utf16(bytes);
    if (!ascii) return invalid("must be saved as UTF-8");
    bytes = *ascii;
  }
  if (bytes.starts_with(base::kByteOrderMark)) bytes.erase(0, base::kByteOrderMark.size());
  const std::string_view line = base::trim(bytes);
  if (line.empty()) return invalid("is empty");
  if (std::ranges::any_of(line, is_control_byte)) return invalid("must contain a single line");
  return std::string(line);
}

}  // namespace lynxdb::config
