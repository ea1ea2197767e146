// Mutual TLS on the cluster port: what a node shows, and whom it believes.
#pragma once

#include <algorithm>
#include <atomic>
#include <chrono>
#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "platform/base/mutex.h"
#include "platform/base/result.h"

using X509 = struct x509_st;  // NOLINT(readability-identifier-naming): OpenSSL's.

namespace lynxdb::cluster {

// Paths of PEM files.
struct ClusterTlsFiles {
  std::string cert_file;  // Of this node, and what is between it and the authority.
  std::string key_file;
  std::string ca_file;  // Who signs the certificates of all nodes.
};

// Their contents, which belong together.
struct TlsMaterial {
  std::string cert_chain;
  std::string key;
  std::string authorities;
  // Unix time when the node's certificate, or one that it hangs on, runs out; and which file that
  // is in, with its setting.
  std::int64_t valid_until_s = 0;
  std::string first_to_end{};
  std::int64_t lifetime_s = 0;  // Of the node's own certificate.

  // The rest is for automatic TLS, where `authorities` holds the nodes' own certificates.
  bool is_automatic = false;
  std::set<std::string> trusted_ids{};                  // Of `authorities`; see node_certificate.h.
  std::chrono::steady_clock::time_point dials_since{};  // When outdates() was last true.

  // Whether a connection that was opened with `earlier` must be opened again: the other node will
  // soon refuse its key, or may have shown a certificate that is now revoked.
  bool outdates(const TlsMaterial& earlier) const {
    return is_automatic &&
           (key != earlier.key || !std::ranges::includes(trusted_ids, earlier.trusted_ids));
  }
};
using TlsMaterialPtr = std::shared_ptr<const TlsMaterial>;

// Thread-safe. Whoever opens or takes a connection asks for what counts now; connections that are
// open go on with what they began with, unless TlsMaterial::outdates() that.
class ClusterTls {
 public:
  ClusterTls(ClusterTlsFiles files, TlsMaterialPtr material)
      : files_(std::move(files)), material_(std::move(material)) {}
  // Automatic TLS: there are no files, and the owner calls set() before any connection is made.
  ClusterTls() = default;

  bool is_automatic() const { return files_.cert_file.empty(); }
  void set(TlsMaterialPtr material) EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    material_ = std::move(material);
  }
  // Incoming ones. Any of them may be from a node that is not known here yet.
  std::uint64_t handshakes() const { return handshakes_; }
  void count_handshake() { ++handshakes_; }

  TlsMaterialPtr now() const EXCLUDES(mutex_) {
    const base::MutexLock lock(mutex_);
    return material_;
  }
  // Looks at the files. True: they have changed, and count from now on. Errors: as
  // read_cluster_tls; what counted before does so until they are mended.
  Result<bool> read_again() EXCLUDES(mutex_);
  const ClusterTlsFiles& files() const { return files_; }

 private:
  const ClusterTlsFiles files_{};
  std::atomic<std::uint64_t> handshakes_{0};
  mutable base::Mutex mutex_;
  TlsMaterialPtr material_ GUARDED_BY(mutex_);
};
using ClusterTlsPtr = std::shared_ptr<ClusterTls>;  // Null: connections are not encrypted.

// Reads them, and looks whether other nodes would believe this one now. Errors (kInvalidArgument,
// with the setting and the file): unreadable, not PEM, over or not yet valid, a key of another
// certificate, not signed by the authority.
Result<ClusterTlsPtr> read_cluster_tls(const ClusterTlsFiles& files);

// "2026-12-31 23:59 UTC"
std::string utc_text(std::int64_t unix_s);
// Unix time; 0: it cannot be read.
std::int64_t end_of_certificate(const X509* certificate);
// Unix time when the first certificate in a PEM file runs out. Errors as above; `setting` names it.
Result<std::int64_t> valid_until_s(std::string_view setting, const std::string& path);

}  // namespace lynxdb::cluster
