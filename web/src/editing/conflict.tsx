// What has happened to a document since a draft of it began. It cannot be saved over that unseen.
import { Button } from "./controls";
import { diffTexts } from "./diff";
import { DiffView } from "./diff_view";

interface ConflictProps {
  noun: string;
  /** The text that the draft began with. */
  before: string;
  /** Null if it has been deleted. */
  now: string | null;
  /** What `onKeep` leads to, if that is not to replace their change. */
  outcome?: string;
  onKeep: () => void;
  onDiscard: () => void;
}

export function Conflict({ noun, before, now, outcome, onKeep, onDiscard }: ConflictProps) {
  const changes = diffTexts(before, now ?? "");
  const isChange = (line?: (typeof changes)[number]) => line !== undefined && line[0] !== " ";
  const near = changes.filter((_, i) => changes.slice(Math.max(0, i - 2), i + 3).some(isChange));
  return (
    <section class="banner wary conflict" aria-label="Conflict">
      <p role="status">
        This {noun} was {now === null ? "deleted" : "changed"} while you were editing it.{" "}
        {now === null
          ? "If you keep your version, saving creates it again."
          : (outcome ?? "If you keep your version, saving replaces this change.")}
      </p>
      {now !== null && near.length > 0 && <DiffView lines={near} />}
      <div class="buttons">
        <Button onClick={onDiscard}>Discard my version</Button>
        <Button onClick={onKeep}>Keep my version</Button>
      </div>
    </section>
  );
}
