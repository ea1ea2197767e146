// A pipeline as its definition describes it (docs/guide/pipelines.md).
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace lynxdb::pipelines {

inline constexpr std::size_t kPipelinesMax = 100;
inline constexpr std::size_t kStepsMax = 50;

// Set on the events for which a step has failed.
inline constexpr std::string_view kErrorField = "_pipeline_error";

struct MaskSpec {
  std::string preset{};
  std::string pattern{};
  // Alone: their values are the secrets. Otherwise: the only fields that are searched.
  std::vector<std::string> fields{};
  std::string with{};
};

struct StepSpec {
  enum class Kind : std::uint8_t { kParse, kRun, kMask, kDrop, kRoute };

  Kind kind = Kind::kRun;
  std::string text{};  // The field to parse, the commands to run, or the index to route to.
  std::string when{};  // A search; empty: all events.
  MaskSpec mask{};
};

// As written in a definition.
std::string_view to_string(StepSpec::Kind kind);

struct Spec {
  std::string name{};
  std::string match{};  // A search; empty: all events.
  std::vector<StepSpec> steps{};
  std::uint64_t revision = 0;
};

}  // namespace lynxdb::pipelines
