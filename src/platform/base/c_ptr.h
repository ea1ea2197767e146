// Owns an object of a C library, and frees it with the library's function.
#pragma once

#include <memory>

namespace lynxdb::base {

template <auto Free>
struct FreeWith {
  void operator()(auto* object) const { Free(object); }
};

template <typename T, auto Free>
using CPtr = std::unique_ptr<T, FreeWith<Free>>;

}  // namespace lynxdb::base
