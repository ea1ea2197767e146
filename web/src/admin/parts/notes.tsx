// Warnings, errors and commands.
import type { Load } from "../../state/load";
import { copy } from "../../ui/clipboard";
import { Failure } from "../../ui/failure";
import { IconButton } from "../../ui/icon";
import { LastKnown } from "../../ui/last_known";
import { sentence } from "../../ui/toast";

/** The server's messages have commands between backticks. */
export const Prose = ({ text }: { text: string }) => (
  <>{text.split(/`([^`]+)`/).map((piece, i) => (i % 2 ? <code key={i}>{piece}</code> : piece))}</>
);

export function Notes({
  texts = [],
  mood = "wary",
}: {
  texts?: (string | false | undefined)[];
  mood?: "" | "wary" | "bad";
}) {
  if (!texts.some(Boolean)) return null;
  return (
    <div class={`banner ${mood}`}>
      {texts.map(
        (text) =>
          text && (
            <p key={text}>
              <Prose text={sentence(text)} />
            </p>
          ),
      )}
    </div>
  );
}

/** Says that a load is on its way, has failed, or lacks some nodes. */
export function LoadState<T>({ load }: { load: Load<T> }) {
  const { silent_nodes = [], partial } = load.meta.value;
  if (load.error.value && load.answeredAt) return <LastKnown of={[load]} />;
  if (load.error.value) return <Failure of={[load]} />;
  if (load.data.value === undefined) return <p class="stale">Loading…</p>;
  const silent = silent_nodes.join(", ") || (partial && "a part of the cluster");
  return <Notes texts={[silent && `This is incomplete: ${silent} did not answer`]} />;
}

export const Snippet = ({ label, text }: { label: string; text: string }) => (
  <div class="snippet">
    <pre>{text}</pre>
    <IconButton icon="copy" label={`Copy: ${label}`} onClick={() => copy(text, "Text")} />
  </div>
);
