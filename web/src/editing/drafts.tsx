// What tells a person that they have unsaved work.
import { parseAddress } from "../state/address";
import { areStored, drafts, dropDraft, NOT_STORED } from "../state/drafts";
import { place } from "../state/place";
import { onScreen } from "../state/use_draft";
import { Link } from "./link";
import "./styles";

export const Resumed = ({ draft }: { draft: { isResumed: boolean; drop(): void } }) =>
  draft.isResumed ? (
    <p class="faint">
      This is your unsaved draft.{" "}
      <button type="button" class="link" onClick={draft.drop}>
        Discard the draft
      </button>
    </p>
  ) : null;

export function UnsavedDrafts() {
  const waiting = Object.entries(drafts.value).filter(
    ([id, { title }]) => title && !onScreen.value.includes(id),
  );
  const isAtRisk = !areStored.value && Object.keys(drafts.value).length > 0;
  if ((waiting.length === 0 && !isAtRisk) || place.value.kiosk) return null;
  return (
    <section class="banner unsaved" aria-label="Unsaved drafts">
      {isAtRisk && <p class="error">{NOT_STORED}</p>}
      {waiting.map(([id, { title, address = "" }]) => (
        <p key={id}>
          Not saved yet:{" "}
          <Link class="link" to={parseAddress(address)}>
            {title}
          </Link>{" "}
          <button
            type="button"
            class="quiet"
            aria-label={`Discard ${title}`}
            onClick={() => dropDraft(id)}
          >
            Discard
          </button>
        </p>
      ))}
    </section>
  );
}
