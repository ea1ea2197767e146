#include "services/notify/remote_write.h"

#include <snappy.h>

#include <algorithm>
#include <bit>
#include <cmath>
#include <protozero/pbf_writer.hpp>

namespace lynxdb::notify {
namespace {

constexpr std::uint64_t kStaleMarkerBits = 0x7ff0000000000002;
constexpr std::uint64_t kOrdinaryNanBits = 0x7ff8000000000001;

// TimeSeries.labels = 1, of Label {name = 1, value = 2}. The map has the required order.
std::string encode_series_labels(const Labels& labels) {
  std::string bytes;
  protozero::pbf_writer series(bytes);
  for (const auto& [name, value] : labels) {
    protozero::pbf_writer label(series, 1);
    label.add_string(1, name);
    label.add_string(2, value);
  }
  return bytes;
}

// WriteRequest.timeseries = 1, and TimeSeries.samples = 2, of Sample {value = 1, timestamp = 2}.
void append_time_series(std::string series, std::uint64_t value_bits, std::int64_t time_ns,
                        std::string& request) {
  std::string sample;
  protozero::pbf_writer(sample).add_fixed64(1, value_bits);
  protozero::pbf_writer(sample).add_int64(2, time_ns / 1'000'000);
  protozero::pbf_writer(series).add_message(2, sample);
  protozero::pbf_writer(request).add_message(1, series);
}

}  // namespace

RemoteWrite encode_remote_write(const std::map<Labels, double>& values,
                                const std::vector<std::string>& previous, std::int64_t time_ns) {
  RemoteWrite write;
  std::string request;
  for (const auto& [labels, value] : values)
    append_time_series(write.series.emplace_back(encode_series_labels(labels)),
                       std::isnan(value) ? kOrdinaryNanBits : std::bit_cast<std::uint64_t>(value),
                       time_ns, request);
  std::ranges::sort(write.series);
  for (const std::string& series : previous)
    if (!std::ranges::binary_search(write.series, series))
      append_time_series(series, kStaleMarkerBits, time_ns, request);
  snappy::Compress(request.data(), request.size(), &write.body);
  return write;
}

}  // namespace lynxdb::notify
