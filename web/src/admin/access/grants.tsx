// What a key, a person or a role may do.
import { type Grant, type Key, loadGrants } from "../api/access";
import { Noted, Tags } from "../parts/cells";
import { Details } from "../parts/dialogs";
import { Listing } from "../parts/listing";
import { Notes } from "../parts/notes";

export const Reach = ({ indexes = [], sources = [], where, hide = [] }: Partial<Grant>) => (
  <>
    <Tags names={indexes.join() === "*" ? [] : indexes} otherwise="All" />
    {sources.length > 0 && <small>sources {sources.join(", ")}</small>}
    {where && <small>where {where}</small>}
    {hide.length > 0 && <small>hides {hide.join(", ")}</small>}
  </>
);

export const Grants = ({ title, grants }: { title: string; grants: Grant[] }) => (
  <>
    <Listing
      title={title}
      rows={grants}
      keyOf={({ through }) => through}
      columns={[
        {
          name: "Through",
          cell: ({ through, team }) => (
            <Noted note={team && `team ${team}`}>
              <b>{through}</b>
            </Noted>
          ),
        },
        { name: "Can", cell: ({ can }) => can.join(", ") || "nothing" },
        { name: "Indexes", cell: (grant) => (grant.can.length > 0 ? <Reach {...grant} /> : "–") },
      ]}
    />
    <Notes texts={grants.map(({ through, problem }) => problem && `${through}: ${problem}`)} />
  </>
);

export const GrantsDialog = ({ of }: { of: Key }) => (
  <Details title={`What ${of.name} may do`} get={(signal) => loadGrants(signal, of.id)}>
    {({ grants }) => <Grants title="Rights" grants={grants} />}
  </Details>
);

export const accessOf = ({ root, scope, roles = [], groups = [] }: Key) =>
  root
    ? "root"
    : [
        ...(scope === "none" ? [] : [scope]),
        ...roles.map((role) => `role ${role}`),
        ...groups.map((group) => `group ${group}`),
      ].join(", ");
