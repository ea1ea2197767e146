// Rules to start from.
import { ANY } from "./condition";
import type { RuleForm } from "./rule_text";

export const BLANK_RULE: RuleForm = {
  ...ANY,
  name: "",
  interval: "",
  window: "5m",
  for: "",
  repeat: "",
  severity: "",
  summary: "",
  notify: [],
};

export interface Template {
  /** The `view` of the address. */
  view: string;
  title: string;
  about: string;
  rule: Partial<RuleForm>;
}

export const TEMPLATES: Template[] = [
  {
    view: "new-error-spike",
    title: "Error spike",
    about:
      "Errors have tripled since an hour ago, with 20 more in five minutes to rule out chance.",
    rule: {
      name: "ErrorSpike",
      query:
        "FROM * | search _error=true | stats count | compare 1h | where count >= 3 * previous_count + 20",
      for: "2m",
      summary: "{{ $value }} errors, up from {{ $row.previous_count }} an hour ago",
    },
  },
  {
    view: "new-silent-host",
    title: "Silent host",
    about: "A host that logged in the last 24 hours has sent nothing for 10 minutes.",
    rule: {
      name: "SilentHost",
      query:
        'FROM * | search host=* | stats max(_time) AS seen by host | where seen < relative_time(now(), "-10m")',
      window: "24h",
      interval: "5m",
      summary: "{{ $labels.host }} has sent nothing since {{ $row.seen }}",
    },
  },
  {
    view: "new-error-pattern",
    title: "New error pattern",
    about: "An error message appears that did not occur the day before.",
    rule: {
      name: "NewErrorPattern",
      query: 'FROM * | search _error=true | patterns previous=1d | where state="new"',
      window: "1d",
      interval: "15m",
      summary: "New error: {{ $labels.pattern }}",
    },
  },
];
