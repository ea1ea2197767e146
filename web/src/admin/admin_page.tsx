// The frame of the Administration area: its navigation, and the open section or editor.
import { useLayoutEffect } from "preact/hooks";
import { Link } from "../editing/link";
import { Page } from "../editing/page";
import { part } from "../state/place";
import { IconButton } from "../ui/icon";
import { addStyles } from "../ui/on_demand";
import css from "./admin.css" with { type: "text" };
import { Editor } from "./definitions/editor";
import { editorAt } from "./definitions/kind";
import { LoadState, Prose } from "./parts/notes";
import { FIRST_SECTION, GROUPS, type Section } from "./sections";
import {
  caller,
  closeDialog,
  dialog,
  loadCaller,
  may,
  refresh,
  refreshes,
  sectionAt,
  whyNot,
} from "./state";

addStyles(css);

const view = part("view");
const opened = part("name");

const Lock = () => (
  <svg class="icon" viewBox="0 0 16 16" role="img" aria-label="unavailable">
    <path d="M3.5 7.5h9v6h-9zM5.5 7.5V5a2.5 2.5 0 0 1 5 0v2.5" />
  </svg>
);

const Navigation = ({ current }: { current: Section }) => (
  <nav aria-label="Administration">
    {Object.entries(GROUPS).map(([group, sections]) => (
      <div key={group}>
        <small>{group}</small>
        {sections.map(({ id, title, needs }) => (
          <Link key={id} to={sectionAt(id)} isCurrent={id === current.id}>
            {title} {caller.data.value && !may(needs) && <Lock />}
          </Link>
        ))}
      </div>
    ))}
  </nav>
);

function OpenSection({ title, about, needs, kinds = [], Body }: Section) {
  const editable = kinds.filter((kind) => may(kind.needs));
  const edited = editable.find(({ id }) => opened.value.startsWith(`${id}/`));
  if (edited)
    return <Editor section={title} kind={edited} name={opened.value.slice(edited.id.length + 1)} />;
  return (
    <>
      <div class="page-head">
        <div>
          <h1>{title}</h1>
          <p class="faint">{about}</p>
        </div>
        <div class="buttons">
          <IconButton icon="refresh" label="Refresh" onClick={refresh} />
          {editable.map((kind) => (
            <Link
              key={kind.id}
              class={kind === editable.at(-1) ? "button primary" : "button"}
              to={editorAt(kind.id)}
            >
              New {kind.noun}
            </Link>
          ))}
        </div>
      </div>
      {may(needs) ? (
        <Body />
      ) : (
        <div class="admin-empty">
          <Lock />
          <p>
            <Prose text={whyNot(needs)} />
          </p>
          {caller.data.value?.key && (
            <Link class="link" to={sectionAt("keys")}>
              See your access
            </Link>
          )}
        </div>
      )}
    </>
  );
}

function forgetCaller() {
  caller.rest();
  caller.data.value = undefined;
}

export function AdminPage() {
  const section =
    Object.values(GROUPS)
      .flat()
      .find(({ id }) => id === view.value) ?? FIRST_SECTION;
  const shown = `${section.id} ${opened.value}`;
  // A change to a role can change the caller's own rights.
  useLayoutEffect(() => void caller.start(({ signal }) => loadCaller(signal)), [refreshes.value]);
  useLayoutEffect(() => forgetCaller, []);
  useLayoutEffect(() => closeDialog, [shown]);
  return (
    <Page key={opened.value} class="admin">
      <Navigation current={section} />
      <div class="admin-body">
        <LoadState load={caller} />
        {caller.data.value && <OpenSection key={shown} {...section} />}
      </div>
      {dialog.value}
    </Page>
  );
}
