// Silences mute notifications. Their rules keep being checked.
import { addSilence, endSilence, type Labels, type Rule, type Silence } from "../api/alerts";
import { now } from "../api/http";
import { Button, Fault, Field, useAction } from "../editing/controls";
import { counted } from "../format/number";
import { iso, parseTime, spanName, zoneName } from "../format/time";
import { useLoad } from "../state/load";
import { utc } from "../state/settings";
import { binder, ending, useDraft } from "../state/use_draft";
import { Dialog } from "../ui/dialog";
import { describe, say, sayFailure } from "../ui/toast";
import { LabelList, ownLabels, Rows, When } from "./parts";
import { canEdit, isPlanned, keyOf, reload } from "./state";

const DURATIONS = ["30m", "2h", "8h", "1d", "7d", "30d"].map(
  (span) => [span, spanName(span).replace(/^\D/, "1 $&")] as const,
);

export function SilenceDialog(props: { rule: Rule; labels: Labels; onClose: () => void }) {
  const { rule, onClose } = props;
  const draft = useDraft(`silence ${keyOf(rule)} ${JSON.stringify(props.labels)}`, {
    dropped: [] as string[],
    start: "",
    duration: "2h",
    comment: "",
  });
  const { dropped, start, duration, comment } = draft.value;
  const startMs = start ? parseTime(start, now(), utc.value) : null;
  const bind = binder(draft);
  const finish = ending(draft, onClose);
  // The rule's own labels are the same for all of its alerts.
  const offered = ownLabels(props.labels).filter(([name, value]) => rule.labels[name] !== value);
  const labels = Object.fromEntries(offered.filter(([name]) => !dropped.includes(name)));
  const { name, group, audience } = rule;
  const silence = { rule: name, group, audience, labels, for: duration, comment };
  const preview = useLoad<Silence>(({ signal }) => addSilence(silence, true, signal), [labels]);
  const { error, submit } = useAction();
  const save = async () => {
    await addSilence({ ...silence, from: startMs === null ? undefined : iso(startMs) });
    await reload();
    say(start ? `Planned a silence of ${name}.` : `Silenced ${name}.`);
    finish();
  };
  const toggle = (label: string) =>
    draft.change({
      dropped: dropped.includes(label)
        ? dropped.filter((each) => each !== label)
        : [...dropped, label],
    });
  const matches = preview.data.value?.matches;
  return (
    <Dialog title={`Silence ${name}`} onClose={onClose}>
      <form class="stack" onSubmit={submit(save)}>
        {offered.length > 0 && (
          <fieldset class="form-field">
            <legend>Only alerts with</legend>
            {offered.map(([label, value]) => (
              <label key={label} class="check-row">
                <input
                  type="checkbox"
                  checked={!dropped.includes(label)}
                  onChange={() => toggle(label)}
                />
                <span class="mono clip">
                  {label}={value}
                </span>
              </label>
            ))}
          </fieldset>
        )}
        <Field label="Duration" isFirst options={DURATIONS} {...bind("duration")} />
        <Field
          label="Begins"
          placeholder="Now"
          hint={`To plan it, give a time such as 22:00 or 2027-03-01 22:00 (${zoneName(utc.value)}).`}
          fault={start && startMs === null ? "Write a time such as 2027-03-01 22:00." : ""}
          {...bind("start")}
        />
        <Field label="Comment" placeholder="Why it is silenced" {...bind("comment")} />
        <p class="soft" role="status">
          {matches !== undefined &&
            !start &&
            `This mutes ${counted(matches, "active alert")}, and any that match later. `}
          The rule is still checked and keeps its history.
        </p>
        <Fault>{error && describe(error)}</Fault>
        <div class="buttons">
          <Button onClick={finish}>Cancel</Button>
          <Button kind="primary">Silence</Button>
        </div>
      </form>
    </Dialog>
  );
}

function end({ id, rule }: Silence) {
  endSilence(id)
    .then(reload)
    .then(() => say(`Ended the silence of ${rule}.`), sayFailure);
}

export const SilenceList = ({ silences }: { silences: Silence[] }) => (
  <Rows class="silence-rows" head={["Silenced", "Until", "Muting", "Comment", "Actions"]}>
    {silences.map((silence) => (
      <tr key={silence.id}>
        <td class="whole">
          <b>{silence.rule}</b> <LabelList labels={silence.labels} />
        </td>
        <td class="tight" data-label="Until">
          <When time={silence.ends_at} />
        </td>
        <td class="tight">
          {isPlanned(silence) ? (
            <>
              From <When time={silence.starts_at} />
            </>
          ) : (
            counted(silence.matches, "alert")
          )}
        </td>
        <td class="whole soft">
          {silence.comment}{" "}
          {silence.created_by && <span class="faint">({silence.created_by})</span>}
        </td>
        <td class="tight">
          {canEdit() && (
            <button type="button" class="link" onClick={() => end(silence)}>
              End silence
            </button>
          )}
        </td>
      </tr>
    ))}
  </Rows>
);
