// libcurl's functions, each of which passes on to the real one. The library brings 30 others along,
// and they take longer to load than most queries to run: so it is loaded by the first call, and
// only by those who talk HTTP. Callers include <curl/curl.h> as ever; a function that they need and
// that is not here does not link.
//
// Without the library the first call says what to install and ends the process, as the dynamic
// linker would have at its start. Any thread may be the first.
#include <curl/curl.h>
#include <dlfcn.h>

#include <cstdarg>
#include <cstdio>
#include <cstdlib>

namespace {

void* find(const char* name) {
  static void* const library = ::dlopen("libcurl.so.4", RTLD_LAZY | RTLD_LOCAL);
  void* const found = library == nullptr ? nullptr : ::dlsym(library, name);
  if (found != nullptr) return found;
  std::fprintf(stderr,
               "error: cannot load libcurl: %s\n"
               "hint: install libcurl, on Debian the package libcurl4\n",
               ::dlerror());
  std::_Exit(EXIT_FAILURE);  // Other threads may run: nothing is destroyed under them.
}

}  // namespace

#define LYNXDB_LIBCURL(name)                                                        \
  ([] {                                                                             \
    static auto* const function = reinterpret_cast<decltype(&(name))>(find(#name)); \
    return function;                                                                \
  }())

CURLcode curl_global_init(long flags) { return LYNXDB_LIBCURL(curl_global_init)(flags); }
time_t curl_getdate(const char* text, const time_t* unused) {
  return LYNXDB_LIBCURL(curl_getdate)(text, unused);
}

void curl_free(void* memory) { LYNXDB_LIBCURL(curl_free)(memory); }
CURLU* curl_url() { return LYNXDB_LIBCURL(curl_url)(); }
void curl_url_cleanup(CURLU* url) { LYNXDB_LIBCURL(curl_url_cleanup)(url); }
CURLUcode curl_url_set(CURLU* url, CURLUPart part, const char* text, unsigned flags) {
  return LYNXDB_LIBCURL(curl_url_set)(url, part, text, flags);
}
// The handle is const from libcurl 8 on.
#if LIBCURL_VERSION_MAJOR >= 8
CURLUcode curl_url_get(const CURLU* url, CURLUPart part, char** text, unsigned flags) {
#else
CURLUcode curl_url_get(CURLU* url, CURLUPart part, char** text, unsigned flags) {
#endif
  return LYNXDB_LIBCURL(curl_url_get)(url, part, text, flags);
}

curl_slist* curl_slist_append(curl_slist* list, const char* text) {
  return LYNXDB_LIBCURL(curl_slist_append)(list, text);
}
void curl_slist_free_all(curl_slist* list) { LYNXDB_LIBCURL(curl_slist_free_all)(list); }

CURL* curl_easy_init() { return LYNXDB_LIBCURL(curl_easy_init)(); }
void curl_easy_cleanup(CURL* easy) { LYNXDB_LIBCURL(curl_easy_cleanup)(easy); }
void curl_easy_reset(CURL* easy) { LYNXDB_LIBCURL(curl_easy_reset)(easy); }
CURLcode curl_easy_perform(CURL* easy) { return LYNXDB_LIBCURL(curl_easy_perform)(easy); }
const char* curl_easy_strerror(CURLcode code) { return LYNXDB_LIBCURL(curl_easy_strerror)(code); }

// The two that take anything: a long, a curl_off_t or a pointer, all of which are one word.
static_assert(sizeof(long) == sizeof(void*) && sizeof(curl_off_t) == sizeof(void*));
// The enums before it are promoted to a type of their own size.
#pragma GCC diagnostic ignored "-Wvarargs"

CURLcode curl_easy_setopt(CURL* easy, CURLoption option, ...) {
  std::va_list rest;
  va_start(rest, option);
  void* const value = va_arg(rest, void*);
  va_end(rest);
  return LYNXDB_LIBCURL(curl_easy_setopt)(easy, option, value);
}
CURLcode curl_easy_getinfo(CURL* easy, CURLINFO info, ...) {
  std::va_list rest;
  va_start(rest, info);
  void* const value = va_arg(rest, void*);
  va_end(rest);
  return LYNXDB_LIBCURL(curl_easy_getinfo)(easy, info, value);
}

CURLM* curl_multi_init() { return LYNXDB_LIBCURL(curl_multi_init)(); }
CURLMcode curl_multi_cleanup(CURLM* multi) { return LYNXDB_LIBCURL(curl_multi_cleanup)(multi); }
CURLMcode curl_multi_add_handle(CURLM* multi, CURL* easy) {
  return LYNXDB_LIBCURL(curl_multi_add_handle)(multi, easy);
}
CURLMcode curl_multi_remove_handle(CURLM* multi, CURL* easy) {
  return LYNXDB_LIBCURL(curl_multi_remove_handle)(multi, easy);
}
CURLMcode curl_multi_perform(CURLM* multi, int* running) {
  return LYNXDB_LIBCURL(curl_multi_perform)(multi, running);
}
CURLMcode curl_multi_poll(CURLM* multi, curl_waitfd* more, unsigned count, int timeout_ms,
                          int* ready) {
  return LYNXDB_LIBCURL(curl_multi_poll)(multi, more, count, timeout_ms, ready);
}
CURLMcode curl_multi_wakeup(CURLM* multi) { return LYNXDB_LIBCURL(curl_multi_wakeup)(multi); }
CURLMsg* curl_multi_info_read(CURLM* multi, int* left) {
  return LYNXDB_LIBCURL(curl_multi_info_read)(multi, left);
}
