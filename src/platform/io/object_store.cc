#include "platform/io/object_store.h"

#include <algorithm>
#include <ranges>
#include <utility>

#include "platform/base/check.h"
#include "platform/base/utf8.h"

namespace lynxdb::io {
namespace {

// S3 allows 1,024 bytes for the bucket's prefix and the key; file systems 255 for a name, which a
// temporary name makes longer.
constexpr std::size_t kKeyBytesMax = 900;
constexpr std::size_t kPartBytesMax = 200;

bool is_control(char c) { return static_cast<unsigned char>(c) < 0x20 || c == 0x7f; }

bool is_part(std::ranges::subrange<const char*> part) {
  return !part.empty() && part.size() <= kPartBytesMax && part.front() != '.';
}

// The key as an error may show it: of unknown origin, so neither long nor with control bytes.
std::string shown(std::string_view key) {
  constexpr std::size_t kShownBytesMax = 80;
  std::string text(key.substr(0, kShownBytesMax));
  std::replace_if(text.begin(), text.end(), is_control, '?');
  return text;
}

}  // namespace

Result<> check_object_key(std::string_view key) {
  const bool good = !key.empty() && key.size() <= kKeyBytesMax &&
                    std::ranges::none_of(key, is_control) &&
                    std::ranges::all_of(std::views::split(key, '/'), is_part) && base::is_utf8(key);
  if (good) return {};
  return Error{ErrorCode::kInvalidArgument, "bad object key \"" + shown(key) + "\""};
}

Result<std::vector<ObjectInfo>> list_all(ObjectStore& store, std::string_view prefix,
                                         std::size_t objects_max) {
  std::vector<ObjectInfo> all;
  for (bool more = true; more;) {
    const std::string after = all.empty() ? std::string() : all.back().key;
    ObjectPage page = TRY(store.list(prefix, after));
    LYNXDB_CHECK(!page.more || !page.objects.empty());
    if (page.objects.size() > objects_max - all.size()) {
      return Error{ErrorCode::kOutOfBudget, "more than " + std::to_string(objects_max) +
                                                " objects below \"" + shown(prefix) + "\""};
    }
    std::move(page.objects.begin(), page.objects.end(), std::back_inserter(all));
    more = page.more;
  }
  return all;
}

Result<bool> ObjectStore::put_new(std::string_view key, std::string_view bytes) {
  const Result<ObjectInfo> existing = head(key);
  if (existing) return false;
  if (existing.error().code != ErrorCode::kNotFound) return existing.error();
  TRY(put(key, bytes));
  return true;
}

}  // namespace lynxdb::io
