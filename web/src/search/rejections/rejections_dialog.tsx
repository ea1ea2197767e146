import { now } from "../../api/http";
import type { Rejection, Shipper } from "../../api/shippers";
import { counted } from "../../format/number";
import { moment } from "../../format/time";
import { utc } from "../../state/settings";
import { Dialog } from "../../ui/dialog";
import { addStyles } from "../../ui/on_demand";
import { sentence } from "../../ui/toast";
import css from "./rejections.css" with { type: "text" };

addStyles(css);

interface RejectionsDialogProps {
  rejections: (Rejection & { shipper: Shipper; ms: number })[];
  onClose: () => void;
  onDismiss: () => void;
}

const senderOf = ({ agent, client, protocol, key }: Shipper) =>
  [
    agent ?? "Unknown sender",
    client && `at ${client}`,
    `over ${protocol}`,
    key && `with key ${key}`,
  ]
    .filter(Boolean)
    .join(" ");

export function RejectionsDialog({ rejections, onClose, onDismiss }: RejectionsDialogProps) {
  return (
    <Dialog title="Rejected events" onClose={onClose}>
      <p class="faint">
        These events were not stored. <code>lynxdb shippers --refused</code> lists them in a
        terminal.
      </p>
      <ul class="rejections" tabIndex={0} aria-label="Causes">
        {rejections.map(({ shipper, cause, message, remedy, events, count, ms }) => (
          <li key={`${senderOf(shipper)} ${cause}`}>
            <b>{sentence(message)}</b>
            <p>{sentence(remedy)}</p>
            <p class="faint">
              {events > 0 ? counted(events, "event") : counted(count, "request")} from{" "}
              {senderOf(shipper)}, last at {moment(ms, now(), utc.value)}
            </p>
          </li>
        ))}
      </ul>
      <div class="buttons">
        <button type="button" class="button" onClick={onDismiss}>
          Hide until the next rejection
        </button>
      </div>
    </Dialog>
  );
}
