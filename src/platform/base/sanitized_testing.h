// For tests with a choice of how much they try.
#pragma once

namespace lynxdb::base::testing {

// Sanitizers make a test ten times as long as it is.
#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer)
inline constexpr bool kIsSanitized = true;
#else
inline constexpr bool kIsSanitized = false;
#endif

}  // namespace lynxdb::base::testing
