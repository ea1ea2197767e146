// Remembers, while a file is being sent, the name of the run that sends it. Batch ids are made of
// it, so a run that was cut short, even by kill -9, goes on under the ids it had: what was
// committed is recognised by the server and not stored twice. A run that came to its end is
// forgotten: sending the file again stores it again.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace lynxdb::cli {

// Belongs to one thread. Where nothing can be remembered (standard input, no home, another process
// sends the same file), the run has a name that nobody else has, and nothing more.
class IngestJournal {
 public:
  // Where journals are kept; "" when there is no home. The first call removes the expired ones.
  static const std::string& directory();
  // `identity`: of query::Member. `how`: what else makes up the requests (server, labels, batch
  // size); a run that differs in it is another one. 0 for a pipe.
  static std::uint64_t key_of(std::string_view identity, std::string_view how);
  // Of the journals that exist now.
  static std::set<std::uint64_t> existing_keys();
  // `begun_ns` counts unless it resumes.
  static IngestJournal open(std::uint64_t key, std::int64_t begun_ns);
  IngestJournal(IngestJournal&& other) noexcept;
  IngestJournal& operator=(IngestJournal&&) = delete;
  ~IngestJournal();

  // Of the lines that begin with number `line` of the file.
  std::string batch_id(std::uint64_t line, std::string_view body) const;
  // When the run began, ns since 1970: whoever goes on with it takes the same time for now.
  std::int64_t begun_ns() const;
  // The run goes on where an earlier process was cut short.
  bool resumes() const { return resumes_; }
  // Behind which lines its batches ended for want of more, ascending: the file may have grown.
  const std::vector<std::uint64_t>& ends() const { return ends_; }
  // To be said before such a batch is sent.
  void add_end(std::uint64_t line);
  // False if nothing is remembered.
  bool is_kept() const { return !path_.empty(); }
  // Of a kept journal, once all that the process was to send is answered.
  static void complete(std::uint64_t key);

 private:
  explicit IngestJournal(std::int64_t begun_ns);
  // False: it cannot be written.
  bool read_or_write();
  void read_ends();

  std::string run_;      // 16 hex digits of when it began, 16 that nobody else has.
  std::string path_;     // "" when nothing is remembered.
  int descriptor_ = -1;  // Locked while the run lasts.
  bool resumes_ = false;
  std::vector<std::uint64_t> ends_;
};

}  // namespace lynxdb::cli
