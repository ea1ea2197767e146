// Prometheus' templates, for the labels and annotations of LogQL rules. They share Go's syntax and
// built-in functions with LogQL's own templates, but have other data and other functions.
#pragma once

#include <string_view>

#include "services/alerts/message_template.h"

namespace lynxdb::alerts {

// As in Prometheus, a template that fails while it is rendered gives the text of its error.
// Errors: kInvalidArgument, naming the function, variable or field that is not supported.
Result<Template> parse_prometheus_template(std::string_view text);

}  // namespace lynxdb::alerts
