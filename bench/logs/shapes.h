// Each shape appends one line, without its end.
#pragma once

#include <cstdint>
#include <string>

#include "random.h"

namespace logs {

using Shape = void(Random& random, std::uint32_t ms_of_day, std::string& out);

Shape access;      // A web server's requests as JSON.
Shape cdn;         // Requests at a content delivery network: long, varied URLs.
Shape combined;    // The requests of `access` in combined log format.
Shape java;        // An application with 1,500 log statements, and stack traces.
Shape kubernetes;  // Container output with the metadata that Fluent Bit adds.
Shape mixed;       // All of these but `combined` and `programs`, line by line at random.
Shape otel;        // OpenTelemetry log records, nested.
Shape programs;    // 50 programs of very different volume, with 3,000 log statements in all.
Shape security;    // Syslog text of sshd, sudo, cron and a firewall.
Shape shop;        // An online shop: uuids, random ids, prices, SQL and e-mail addresses.
Shape traces;      // Spans.
Shape wide;        // Events with 300 fields.

}  // namespace logs
