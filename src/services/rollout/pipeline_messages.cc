#include "services/rollout/pipeline_messages.h"

#include "platform/base/bytes.h"
#include "services/messages/fixed_frame.h"

namespace lynxdb::rollout {

void StepReport::add_to(const pipelines::Program& program, pipelines::Counts& totals) const {
  std::size_t first = 0;
  for (const pipelines::Spec& spec : program.specs()) {
    for (const Step& reported : steps)
      if (spec.name == reported.pipeline && spec.revision == reported.revision &&
          reported.step < spec.steps.size())
        totals[first + reported.step] += reported.counts;
    first += spec.steps.size();
  }
}

std::string StepReport::encode() const {
  std::string out;
  for (const auto& [pipeline, revision, step, counts] : steps) {
    base::put_string(pipeline, out);
    for (const std::uint64_t number :
         {revision, step, counts.events, counts.matched, counts.errors})
      base::put_varint(number, out);
  }
  return out;
}

Result<StepReport> StepReport::decode(std::string_view bytes) {
  StepReport report;
  base::ByteReader in(bytes);
  while (in.remaining() > 0 && !in.failed())
    report.steps.push_back({std::string(in.string()),
                            in.varint(),
                            in.varint(),
                            {in.varint(), in.varint(), in.varint()}});
  if (in.failed()) return Error{ErrorCode::kCorruption, "malformed report of pipeline steps"};
  return report;
}

std::string LoadPipelines::encode() const {
  return messages::FixedFrame{.first = revision}.encode();
}

Result<LoadPipelines> LoadPipelines::decode(std::string_view bytes) {
  return LoadPipelines{TRY(messages::FixedFrame::decode(bytes)).first};
}

}  // namespace lynxdb::rollout
