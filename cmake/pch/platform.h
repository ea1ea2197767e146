// Precompiled for platform/. Each header in this folder holds what at least a quarter of its
// layer's units include; a change to any of that rebuilds the layer and those above it.
//
// The functions here are never called. They make Clang instantiate common templates once per layer
// instead of once per unit. GCC would do it in every unit all the same.
#pragma once
#include <fmt/ranges.h>

#include "cmake/pch.h"
#include "platform/base/bytes.h"
#include "platform/base/clock.h"
#include "platform/base/log.h"
#include "platform/base/mutex.h"
#include "platform/base/result.h"
#include "platform/base/text.h"
#include "platform/base/thread.h"
#include "platform/io/file.h"

#if defined(__clang__)
namespace lynxdb::pch {

template <typename T>
Result<std::vector<T>> use_containers(std::vector<T> list, std::optional<T> optional,
                                      Result<T> result) {
  optional = *result;
  list.reserve(std::span<const T>(list).size());
  list.resize(1);
  list.assign(1, *result);
  list.emplace_back();
  list.push_back(*result);
  list.push_back(std::move(*optional));
  auto copy = list;
  list = copy;
  list.insert(list.end(), copy.begin(), copy.end());
  list.erase(list.begin(), list.end());
  list = std::move(copy);
  return list;
}

template <typename... T>
void instantiate_containers() {
  (static_cast<void>(&use_containers<T>), ...);
}

inline void instantiate_platform(const std::string& text, std::vector<std::string> texts) {
  instantiate_containers<std::string, std::string_view, std::uint8_t, std::uint32_t, std::uint64_t,
                         std::int64_t, double>();
  texts.push_back(fmt::format("{} {} {} {} {} {} {} {} {} {}", text, std::string_view(text), 1, 1U,
                              1L, 1UL, 1.0, "", ' ', fmt::join(texts, "")));
  std::ranges::sort(texts);
  texts.erase(std::ranges::find(texts, text));
  std::set<std::string>().insert(text);
  std::set<std::string, std::less<>>().insert(text);
  std::map<std::string, std::string>()[text] = text;
  std::unordered_set<std::string>().insert(text);
  std::unordered_map<std::string, std::size_t>()[text] = 1;
}

}  // namespace lynxdb::pch
#endif
