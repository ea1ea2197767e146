import { now } from "../../api/http";
import { moment, rangeName, spanMs, spanName } from "../../format/time";
import { place } from "../../state/place";
import { server } from "../../state/session";
import { refreshEvery, utc } from "../../state/settings";
import { Icon } from "../../ui/icon";
import { Menu } from "../../ui/menu";
import { onDemand } from "../../ui/on_demand";
import { askFor, hasOwnRange, isForServer, range } from "../question";

const RangeForm = onDemand(async () => (await import("./range_form")).RangeForm);

const PRESETS = ["-5m", "-15m", "-1h", "-3h", "-12h", "-24h", "-7d", "-30d", "all"];
const OLD_MS = 120_000;

function presetName(from: string): string | null {
  if (from === "all") return "All time";
  return from[0] === "-" && spanMs(from.slice(1)) ? `Last ${spanName(from.slice(1))}` : null;
}

export function TimePicker() {
  const { from, to, at } = place.value;
  const name =
    (to === "now" && presetName(from)) ||
    ([from, to].some(isForServer) ? `${from} – ${to}` : rangeName(range.value, now(), utc.value));
  // The status comes every few seconds, and so this is looked at again.
  const isOld = server.data.value && to === "now" && now() - Date.parse(at) > OLD_MS;
  const label = (
    <>
      {hasOwnRange.value ? "Set by the query" : name}
      {isOld && <span class="faint">as of {moment(Date.parse(at), now(), utc.value, false)}</span>}
      {refreshEvery.value && <span class="faint">↻ {refreshEvery.value}</span>}
      <Icon name="down" />
    </>
  );
  return (
    <Menu class="button" name="Time range" label={label}>
      {(close) => (
        <div class="time-picker">
          <div class="choices">
            {PRESETS.map((preset) => (
              <button
                key={preset}
                type="button"
                aria-current={to === "now" && from === preset}
                onClick={() => {
                  askFor({ from: preset, to: "now" });
                  close();
                }}
              >
                {presetName(preset)}
              </button>
            ))}
          </div>
          <RangeForm close={close} />
        </div>
      )}
    </Menu>
  );
}
