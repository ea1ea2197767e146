#include "storage/segment/encoding/template_memory.h"

#include <cstdint>
#include <string_view>
#include <unordered_map>
#include <utility>

namespace lynxdb::segment {
namespace {

// A "no" has no result by which it could be checked, so it is kept for less long.
constexpr unsigned kUsesOfRules = 7;
constexpr unsigned kUsesOfRefusal = 3;

}  // namespace

bool TemplateMemory::Lesson::holds_for(std::size_t other_text_bytes,
                                       std::size_t other_encoded_bytes) const {
  constexpr double kGrowthMax = 1.1;
  // A text that only refers to other columns takes next to nothing, give or take a lot.
  constexpr double kNegligible = 0.0005;
  const double ratio = static_cast<double>(encoded_bytes) / static_cast<double>(text_bytes + 1);
  return static_cast<double>(other_encoded_bytes) <=
         (ratio * kGrowthMax + kNegligible) * static_cast<double>(other_text_bytes);
}

void TemplateMemory::set_siblings(const event::EventBatch* siblings) {
  const auto before = std::exchange(siblings_, {});
  if (siblings != nullptr) {
    for (const event::Field& field : siblings->fields())
      siblings_.emplace_back(field.name, field.column->kind());
  }
  if (!lesson_ || before == siblings_) return;
  if (before.size() != siblings_.size()) return lesson_.reset();
  std::unordered_map<std::string_view, std::uint32_t> places;
  for (std::uint32_t i = 0; i < siblings_.size(); ++i) places.emplace(siblings_[i].first, i);
  std::vector<std::uint32_t> moved;
  for (const auto& [name, kind] : before) {
    const auto place = places.find(name);
    if (place == places.end() || siblings_[place->second].second != kind) return lesson_.reset();
    moved.push_back(place->second);
  }
  if (!lesson_->rules) return;
  for (std::uint32_t& sibling : lesson_->rules->texts) sibling = moved[sibling];
  for (auto& [context, rule] : lesson_->rules->of_context)
    if (rule.sibling) rule.sibling = moved[*rule.sibling];
}

const TemplateMemory::Lesson* TemplateMemory::recall(const TextsLook& look, std::size_t values,
                                                     std::size_t text_bytes) {
  if (!lesson_ || uses_left_ == 0 || values > 2 * lesson_->values) return nullptr;
  if (!look.resembles(lesson_->look)) return nullptr;
  // Texts of another length are other texts.
  const std::size_t expected = lesson_->text_bytes * values / lesson_->values;
  if (text_bytes > expected + expected / 4 || text_bytes < expected - expected / 4) return nullptr;
  --uses_left_;
  return &*lesson_;
}

TemplateMemory& TemplateMemory::of_entries() {
  if (of_entries_ == nullptr) of_entries_ = std::make_unique<TemplateMemory>();
  return *of_entries_;
}

void TemplateMemory::keep(Lesson lesson) {
  uses_left_ = lesson.rules ? kUsesOfRules : kUsesOfRefusal;
  lesson_ = std::move(lesson);
}

}  // namespace lynxdb::segment
