// How to send events to this server, and whether they arrive.
import { serverUrl } from "../api/http";
import { Page } from "../editing/page";
import { RejectionsNote } from "../search/rejections/rejections";
import { go, part } from "../state/place";
import { usesKeys } from "../state/session";
import { copy } from "../ui/clipboard";
import { IconButton } from "../ui/icon";
import { addStyles } from "../ui/on_demand";
import css from "./add_data.css" with { type: "text" };
import { Arrivals } from "./arrivals";
import { RECIPES, snippetOf } from "./recipes";

addStyles(css);

const view = part("view");
const LOOPBACK = /^(localhost|127\.[\d.]+|\[::1\])$/;

export function AddDataPage() {
  const recipe = RECIPES.find(({ name }) => name === view.value) ?? RECIPES[0];
  const snippet = snippetOf(recipe, serverUrl(), usesKeys.value);
  return (
    <Page class="add-data">
      <div class="page-head">
        <h1>Add data</h1>
      </div>
      <nav aria-label="Ways to send events">
        {RECIPES.map(({ name }) => (
          <button
            key={name}
            type="button"
            class="button"
            aria-current={name === recipe.name}
            onClick={() => go({ view: name })}
          >
            {name}
          </button>
        ))}
      </nav>
      <section>
        <h2>Send events</h2>
        <p>{recipe.note}</p>
        {usesKeys.value && recipe.keyPlace && (
          <p>
            Create a key with <code>lynxdb keys create NAME --scope ingest</code>, and put it in{" "}
            {recipe.keyPlace}.
          </p>
        )}
        <div class="snippet">
          <pre>{snippet}</pre>
          <IconButton
            icon="copy"
            label={`Copy: ${recipe.name}`}
            onClick={() => copy(snippet, "Text")}
          />
        </div>
        {LOOPBACK.test(location.hostname) && snippet.includes(location.hostname) && (
          <p class="faint">
            This address works only on this computer. For other hosts and for containers, set the
            server's <code>listen</code> and use its name.
          </p>
        )}
        {recipe.guide && (
          <p class="faint">
            More options, and what happens in an outage: <code>docs/guide/{recipe.guide}</code>
          </p>
        )}
      </section>
      <section>
        <h2>See them arrive</h2>
        <Arrivals />
        <RejectionsNote />
      </section>
    </Page>
  );
}
