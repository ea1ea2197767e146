// Events that the server rejected are in no search result, so the page has to mention them.
import { computed, signal } from "@preact/signals";
import { useEffect } from "preact/hooks";
import { loadRejectedShippers, type Shipper } from "../../api/shippers";
import { counted } from "../../format/number";
import { Load, poll } from "../../state/load";
import { isEmpty } from "../../state/session";
import { stored } from "../../state/stored";
import { onDemand } from "../../ui/on_demand";

const RejectionsDialog = onDemand(
  async () => (await import("./rejections_dialog")).RejectionsDialog,
);

const shippers = new Load<{ shippers: Shipper[] }>();
const isOpen = signal(false);
/** The time of the last rejection that was dismissed. */
const dismissedMs = stored("rejections-dismissed", 0);

/** Newest first. Shippers retry the other causes, and lose nothing by them. */
const rejections = computed(() =>
  (shippers.data.value?.shippers ?? [])
    .flatMap((shipper) =>
      shipper.refusals.map((each) => ({ ...each, shipper, ms: Date.parse(each.last_seen) })),
    )
    .filter(({ retryable }) => !retryable)
    .sort((a, b) => b.ms - a.ms),
);

function summary(): string {
  const fresh = rejections.value.filter(({ ms }) => ms > dismissedMs.value);
  const events = fresh.reduce((sum, each) => sum + each.events, 0);
  const requests = fresh.reduce((sum, each) => sum + each.count, 0);
  if (fresh.length === 0) return "";
  return `${events > 0 ? counted(events, "event") : counted(requests, "request")} rejected`;
}

function open() {
  isOpen.value = true;
}

function close() {
  isOpen.value = false;
}

/** For a page that has no events to show. */
export const RejectionsNote = () =>
  summary() ? (
    <p>
      {summary()} at ingest.{" "}
      <button type="button" class="link" onClick={open}>
        See why
      </button>
    </p>
  ) : null;

/** For the header. */
export const RejectionsButton = () =>
  summary() ? (
    <button type="button" class="quiet rejected" title={summary()} onClick={open}>
      <i class="dot wary" />
      <span>{summary()}</span>
    </button>
  ) : null;

/** Keeps the list up to date, and shows it on request. */
export function Rejections() {
  const pauseMs = isEmpty.value ? 2000 : 30_000;
  useEffect(() => poll(shippers, loadRejectedShippers, () => pauseMs), [pauseMs]);
  const dismiss = () => {
    dismissedMs.value = rejections.value[0]?.ms ?? 0;
    close();
  };
  if (!isOpen.value) return null;
  return <RejectionsDialog rejections={rejections.value} onClose={close} onDismiss={dismiss} />;
}
