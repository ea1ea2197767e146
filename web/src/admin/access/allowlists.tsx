// Where the receivers that teams define may send.
import type { Kind } from "../definitions/kind";
import { DefinitionList, useDefinitions } from "../definitions/list";

export const ALLOWLIST: Kind = {
  id: "allowlist",
  noun: "allowlist",
  needs: "admin",
  settings: [
    { key: "hosts", label: "Hosts", isList: true, placeholder: "hooks.slack.com, *.example.com" },
    {
      key: "networks",
      label: "Private networks",
      isList: true,
      placeholder: "10.1.0.0/16",
      hint: "Those hosts may have addresses in these networks. Public addresses need no entry.",
    },
    { key: "mail_domains", label: "Mail domains", isList: true, placeholder: "example.com" },
    {
      key: "mail_server",
      label: "Mail server",
      hint: "The name of an email receiver in the server's configuration.",
    },
    { key: "teams", label: "Teams", isList: true, hint: "Without any, it applies to everyone." },
  ],
};

export const Allowlists = () => (
  <DefinitionList
    title="Allowed destinations"
    of={useDefinitions(ALLOWLIST)}
    empty="Nothing is allowed yet, so teams cannot define receivers."
  />
);
