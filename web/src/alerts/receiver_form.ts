// A receiver's definition as the texts of a form. Settings that the form lacks are kept.
import { parse, stringify } from "yaml";

export type ReceiverForm = Record<string, string>;

const HTTP = ["url", "token", "username", "password", "headers"];

/** The settings that the form offers for each type. */
export const RECEIVER_TYPES: Record<string, { label: string; keys: string[] }> = {
  slack: { label: "Slack", keys: ["url"] },
  teams: { label: "Microsoft Teams", keys: ["url"] },
  discord: { label: "Discord", keys: ["url"] },
  email: { label: "Email", keys: ["to"] },
  pagerduty: { label: "PagerDuty", keys: ["routing_key", "url"] },
  telegram: { label: "Telegram", keys: ["bot_token", "chat_id"] },
  webhook: { label: "Webhook", keys: [...HTTP, "body", "content_type"] },
  alertmanager: { label: "Alertmanager", keys: HTTP },
  prometheus: { label: "Prometheus remote write", keys: HTTP },
};

type Setting = string | string[] | Record<string, string>;

const read = (text: string): Record<string, Setting> => parse(text, { schema: "failsafe" }) ?? {};

function shown(value: Setting) {
  if (typeof value === "string") return value;
  if (Array.isArray(value)) return value.join(", ");
  return Object.entries(value)
    .map(([name, text]) => `${name}: ${text}`)
    .join("\n");
}

/** A line without a colon gets no value, which the server refuses. */
const headersOf = (text: string) =>
  Object.fromEntries(
    text
      .split("\n")
      .filter((line) => line.trim())
      .map((line) => line.split(":"))
      .map(([name = "", ...rest]) => [name.trim(), rest.join(":").trim()]),
  );

export const formOf = (text: string): ReceiverForm => ({
  type: "slack",
  ...Object.fromEntries(Object.entries(read(text)).map(([key, value]) => [key, shown(value)])),
});

/** `stored` is the text that the form began with. */
export function textOf({ receiver = "", type = "", ...form }: ReceiverForm, stored: string) {
  const before = read(stored);
  const kept = before.type === type ? before : before.teams ? { teams: before.teams } : {};
  const settings: Record<string, Setting> = { receiver: receiver.trim(), type, ...kept };
  for (const key of RECEIVER_TYPES[type]?.keys ?? []) {
    const value = form[key] ?? "";
    if (!value.trim() || (key === "content_type" && !form.body?.trim())) delete settings[key];
    else if (key === "headers") settings[key] = headersOf(value);
    else settings[key] = key === "body" ? value : value.trim();
  }
  return stringify(settings, { lineWidth: 0 });
}
