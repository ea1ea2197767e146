#include "ingest/follow/state.h"

#include "progress.pb.h"

namespace lynxdb::follow {

void to_message(const Batch& batch, progress::Batch& out) {
  out.set_id(batch.id);
  out.set_source(batch.source);
  out.set_begin(batch.begin);
  out.set_end(batch.end);
  out.set_modified_ns(batch.modified_ns);
  out.set_created_ns(batch.created_ns);
  out.set_text(batch.text);
  for (const auto& [name, value] : batch.labels) {
    progress::Batch::Label& label = *out.add_labels();
    label.set_name(name);
    label.set_value(value);
  }
}

Batch from_message(const progress::Batch& batch) {
  Labels labels;
  for (const auto& label : batch.labels()) labels.emplace_back(label.name(), label.value());
  return {batch.id(),          batch.source(),     batch.begin(),     batch.end(),
          batch.modified_ns(), batch.created_ns(), std::move(labels), batch.text()};
}

void to_message(const Position& position, progress::Position& out) {
  out.set_source(position.source);
  out.set_family(position.family);
  out.set_device(position.id.device);
  out.set_inode(position.id.inode);
  out.set_offset(position.offset);
  out.set_head(position.head);
  out.set_tail_crc(position.tail_crc);
  out.set_packed_bytes(position.packed_bytes);
  out.set_modified_ns(position.modified_ns);
  out.set_gone_ns(position.gone_ns);
  out.set_in_long_line(position.in_long_line);
  out.set_rotated_path(position.rotated_path);
}

Position from_message(const progress::Position& in) {
  return {in.source(),       in.family(),      FileId{in.device(), in.inode()},
          in.offset(),       in.head(),        in.tail_crc(),
          in.packed_bytes(), in.modified_ns(), in.gone_ns(),
          in.in_long_line(), in.rotated_path()};
}

}  // namespace lynxdb::follow
