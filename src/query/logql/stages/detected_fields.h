// The fields that a sample of log lines has, for Loki's detected_fields and their values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include <utility>
#include "query/logql/labels/labels.h"

namespace lynxdb::logql {

struct DetectedField {
  std::string label;
  // Of the last value added: string, int, float, boolean, duration or bytes.
  std::string_view type{};
  std::size_t cardinality = 0;
  std::vector<std::string> parsers{};    // json, logfmt. Empty for structured metadata.
  std::vector<std::string> json_path{};  // The original keys, if `json` found it.
  std::vector<std::string> values{};     // Sorted.
};

// Belongs to one thread. Fields and values beyond the limits are left out.
class DetectedFields {
 public:
  static constexpr std::size_t kCardinalityMax = 10'000;

  struct Options {
    std::size_t fields_max = 1000;
    std::size_t values_max = 0;               // For each field.
    std::optional<std::string> only_label{};  // Other fields are ignored.
  };
  explicit DetectedFields(Options options) : options_(std::move(options)) {}

  // Counts the entry's metadata and parsed labels, and the fields of its line: as JSON, or failing
  // that as logfmt. Stream labels only decide which names get `_extracted`.
  void add(std::string_view line, const Labels& labels);

  // Sorted by label.
  std::vector<DetectedField> fields() const;

 private:
  struct Seen {
    DetectedField field;
    std::unordered_set<std::uint64_t> hashes{};
    std::set<std::string, std::less<>> values{};
  };
  // Null if the field is left out.
  DetectedField* note(const Label& label, std::string_view parser);

  Options options_;
  std::map<std::string, Seen, std::less<>> seen_;
};

}  // namespace lynxdb::logql
