// Roles, and the teams that they name.
import { type Key, loadKeys } from "../api/access";
import type { Kind } from "../definitions/kind";
import { DefinitionList, type Listed, useDefinitions } from "../definitions/list";
import { Tags } from "../parts/cells";
import { Listing } from "../parts/listing";
import { LoadState, Notes } from "../parts/notes";
import { caller, may, useCurrent } from "../state";
import { Reach } from "./grants";

export const ROLE: Kind = {
  id: "role",
  noun: "role",
  needs: "roles",
  template: "can: [read]\n",
  settings: [
    {
      key: "can",
      label: "Abilities",
      isList: true,
      options: [
        ["read", "Search, and view dashboards and alerts"],
        ["ingest", "Send events"],
        ["edit", "Change dashboards, saved searches and lookups"],
        ["alert", "Change alert rules, silences and macros"],
        ["delete", "Delete events"],
        ["audit", "Read the audit log"],
        ["backup", "Take backups, which hold all events"],
        ["admin", "All of these, and manage roles"],
      ],
    },
    {
      key: "indexes",
      label: "Indexes",
      isList: true,
      placeholder: "All",
      hint: "Such as web-*, billing",
    },
    {
      key: "where",
      label: "Visible events",
      placeholder: "All",
      hint: "A search, such as service=checkout",
    },
    {
      key: "hide",
      label: "Hidden fields",
      isList: true,
      placeholder: "None",
      hint: "Such as card, user.email. Copies of a value in other fields stay visible.",
    },
    {
      key: "team",
      label: "Team",
      hint: "Its members share dashboards, rules and lookups. A new name creates a team.",
    },
    {
      key: "groups",
      label: "Sign-in groups",
      isList: true,
      hint: "People in these groups get the role. user:NAME names one person.",
    },
    { key: "description", label: "Description" },
  ],
};

interface Team {
  name: string;
  roles: string[];
  groups: string[];
}

function teamsOf(roles: Listed[]): Team[] {
  const teams = new Map<string, Team>();
  for (const role of roles) {
    const name = role.settings.text("team");
    const team = teams.get(name) ?? { name, roles: [], groups: [] };
    team.roles.push(role.name);
    team.groups.push(...role.settings.list("groups"));
    if (name) teams.set(name, team);
  }
  return [...teams.values()];
}

function Teams({ teams, keys }: { teams: Team[]; keys?: Key[] }) {
  const keysOf = (team: Team) =>
    (keys ?? [])
      .filter(
        ({ state, roles }) =>
          state === "active" && roles?.some((role) => team.roles.includes(role)),
      )
      .map(({ name }) => name);
  return (
    <Listing
      title="Teams"
      rows={teams}
      keyOf={({ name }) => name}
      empty="No teams yet. To create one, name it in a role."
      columns={[
        { name: "Team", cell: ({ name }) => <b>{name}</b> },
        { name: "Roles", cell: ({ roles }) => roles.join(", ") },
        { name: "Sign-in groups", cell: ({ groups }) => <Tags names={[...new Set(groups)]} /> },
        keys !== undefined && { name: "Keys", cell: (team) => keysOf(team).join(", ") || "–" },
      ]}
    />
  );
}

function TeamsWithKeys({ teams }: { teams: Team[] }) {
  const load = useCurrent(loadKeys);
  return (
    <>
      <Teams teams={teams} keys={load.data.value?.keys} />
      <LoadState load={load} />
    </>
  );
}

export function Roles() {
  const roles = useDefinitions(ROLE);
  const TeamList = may("keys") ? TeamsWithKeys : Teams;
  return (
    <>
      <Notes
        texts={[
          caller.data.value?.mode !== "enforce" && "Roles restrict nothing until keys are enforced",
        ]}
      />
      <Notes
        mood=""
        texts={[
          !may("admin") &&
            "You manage only roles that name your team, are called `TEAM.NAME`, and list indexes within your own",
        ]}
      />
      <DefinitionList
        title="Roles"
        of={roles}
        empty="No roles yet. A role can limit keys and people to some indexes, events and fields."
        columns={[
          { name: "Team", cell: ({ settings }) => settings.text("team") || "–" },
          { name: "Can", cell: ({ settings }) => settings.text("can") },
          {
            name: "Indexes",
            cell: ({ settings }) => (
              <Reach
                indexes={settings.list("indexes")}
                where={settings.text("where")}
                hide={settings.list("hide")}
              />
            ),
          },
          {
            name: "Sign-in groups",
            cell: ({ settings }) => <Tags names={settings.list("groups")} />,
          },
        ]}
      />
      {roles.rows && <TeamList teams={teamsOf(roles.rows)} />}
    </>
  );
}
