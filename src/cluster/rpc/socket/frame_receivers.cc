#include "cluster/rpc/socket/frame_receivers.h"

#include <unistd.h>

#include <string>
#include <string_view>
#include <vector>

#include "cluster.pb.h"

namespace lynxdb::cluster {

FrameReceivers::~FrameReceivers() {
  for (const Receiver& receiver : receivers_) receiver.socket.shut_down();
}

void FrameReceivers::serve(int descriptor) {
  constexpr std::size_t kReceiversMax = 256;
  receivers_.remove_if([](const Receiver& receiver) { return receiver.has_ended.load(); });
  if (receivers_.size() >= kReceiversMax) return (void)::close(descriptor);
  Receiver& receiver = receivers_.emplace_back(descriptor);
  receiver.thread = base::Thread([this, &receiver] {
    receive(receiver.socket);
    receiver.socket.shut_down();
    receiver.has_ended = true;
  });
}

void FrameReceivers::receive(FrameSocket& socket) {
  constexpr std::size_t kFirstFrameBytesMax = 4096;
  if (tls_ != nullptr) tls_->count_handshake();
  v1::Frame frame;
  if (!socket.accept(material_of(tls_).get()) || !socket.read(frame, kFirstFrameBytesMax)) return;
  const std::string certificate = socket.certificate_id();
  const auto is_trusted = [&] { return tls_ == nullptr || tls_->still_trusts(certificate); };
  if (!is_trusted() || !handler_.admit(frame.cluster_id()) || !socket.confirm()) return;
  std::vector<std::string_view> messages;
  while (socket.read(frame, kRpcMessageBytesMax) && is_trusted()) {
    messages.assign(frame.messages().begin(), frame.messages().end());
    if (!handler_.receive(Traffic::kReplicas, messages)) return;
  }
}

}  // namespace lynxdb::cluster
