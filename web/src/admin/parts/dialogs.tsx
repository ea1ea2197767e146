// Dialogs that show an answer of the server.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { Button, Fault, useAction } from "../../editing/controls";
import { useLoad } from "../../state/load";
import { Dialog } from "../../ui/dialog";
import { describe, say, sayFailure } from "../../ui/toast";
import { closeDialog, type Getter, refresh } from "../state";
import { LoadState } from "./notes";

interface DetailsProps<T> {
  title: string;
  get: Getter<T>;
  children: (answer: T) => ComponentChildren;
}

export function Details<T>({ title, get, children }: DetailsProps<T>) {
  const load = useLoad<T>(({ signal }) => get(signal), []);
  return (
    <Dialog title={title} onClose={closeDialog}>
      <LoadState load={load} />
      {load.data.value !== undefined && children(load.data.value)}
    </Dialog>
  );
}

interface PreviewProps<T> extends DetailsProps<T> {
  verb: string;
  isHarmless?: (preview: T) => boolean;
  isPointless?: (preview: T) => boolean;
  /** Returns what to tell the user. */
  commit: (preview: T) => Promise<string>;
  /** Not called if the user has left meanwhile. */
  onDone?: () => void;
}

/** The button that makes the change exists only once the preview is on screen. */
export function Preview<T>({ title, get, children, ...props }: PreviewProps<T>) {
  const { isBusy, error, run } = useAction();
  const isOpen = useRef(true);
  useLayoutEffect(
    () => () => {
      isOpen.current = false;
    },
    [],
  );
  const commit = async (preview: T) => {
    try {
      say(await props.commit(preview));
      if (!isOpen.current) return;
      closeDialog();
      props.onDone?.();
    } catch (failure) {
      if (isOpen.current) throw failure;
      sayFailure(failure);
    } finally {
      // A request that timed out may still have taken effect.
      refresh();
    }
  };
  return (
    <Details title={title} get={get}>
      {(preview) => (
        <>
          {children(preview)}
          <Fault>{error && describe(error)}</Fault>
          <div class="buttons">
            <Button disabled={isBusy} onClick={closeDialog}>
              Cancel
            </Button>
            {!props.isPointless?.(preview) && (
              <Button
                kind={props.isHarmless?.(preview) ? "primary" : "danger"}
                disabled={isBusy}
                onClick={() => run(() => commit(preview))}
              >
                {props.verb}
              </Button>
            )}
          </div>
        </>
      )}
    </Details>
  );
}
