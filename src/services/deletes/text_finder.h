// Searches stored files for a text, decoding the formats in which grep would miss it.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>

#include "platform/base/result.h"
#include "platform/io/file.h"
#include "platform/io/object_store.h"

namespace lynxdb::deletes {

struct FileFinding {
  std::string name;
  std::string_view format;  // "segment", "log", "parked", "lookup", "cache" or "bytes".
  bool has_text = false;
  std::string undecoded{};   // Why only its raw bytes could be searched; usually empty.
  std::string cached_key{};  // Of a cache block: the object that it is a part of.
};
using OnFile = std::function<void(const FileFinding&)>;

// Case-sensitive, in raw bytes, field names and values. Files that vanish meanwhile are skipped.
// Memory: one row group, log record, parked file or lookup table. Errors: those of reading.
Result<> find_text_in_path(io::FileSystem& files, const std::string& path, std::string_view text,
                           const OnFile& report);
Result<> find_text_in_objects(io::ObjectStore& objects, std::string_view text,
                              const OnFile& report);

// Reports the files that may hold the text unseen: the undecoded ones, except for cache blocks
// whose object is decoded whole, later or among the first 100,000 files. It keeps only those ids
// and the blocks, whose number the cache's size bounds.
class DoubtfulFiles {
 public:
  explicit DoubtfulFiles(OnFile report) : report_(std::move(report)) {}

  void add(const FileFinding& file);
  void finish();  // Reports the blocks that are left.

 private:
  OnFile report_;
  std::set<std::string> decoded_;
  std::multimap<std::string, FileFinding> blocks_;  // By their object's id.
};

}  // namespace lynxdb::deletes
