#include "node/repair/refusal.h"

#include "platform/io/whole_file.h"

namespace lynxdb::node {
namespace {

constexpr const char* kRefusalFile = "/last-refusal";
constexpr std::size_t kRefusalBytesMax = 8192;

Refusal refusal_in(std::string_view text) {
  return {.is_log_damage = text.find("--accept-log-damage") != std::string_view::npos,
          .is_rollback = text.find("metadata was rolled back") != std::string_view::npos};
}

}  // namespace

Result<> save_refusal(io::FileSystem& files, const std::string& directory, std::string_view text) {
  const Refusal refusal = refusal_in(text);
  if (directory.empty() || !(refusal.is_log_damage || refusal.is_rollback)) return {};
  return io::replace_file(files, directory + kRefusalFile, text.substr(0, kRefusalBytesMax));
}

Result<> clear_refusal(io::FileSystem& files, const std::string& directory) {
  if (directory.empty() || !files.status(directory + kRefusalFile)) return {};
  return files.remove(directory + kRefusalFile);
}

Result<Refusal> read_refusal(io::FileSystem& files, const std::string& directory) {
  const auto text = io::read_file(files, directory + kRefusalFile, kRefusalBytesMax);
  if (!text && text.error().code == ErrorCode::kNotFound) return Refusal();
  return refusal_in(TRY(text));
}

}  // namespace lynxdb::node
