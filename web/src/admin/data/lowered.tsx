// Limits that were lowered: what they will delete and when, and the way back.
import { now } from "../../api/http";
import { Button, Fault, useAction } from "../../editing/controls";
import { moment } from "../../format/time";
import { utc } from "../../state/settings";
import { describe, say, sentence } from "../../ui/toast";
import { type Lowering, restoreLimit } from "../api/data";
import { may, refresh } from "../state";
import { limitOf, settingInFile, storyOf } from "./lowering_words";

function LoweredLimit({ lowering }: { lowering: Lowering }) {
  const { isBusy, error, run } = useAction();
  const { index = "", setting, before, delete_at } = lowering;
  const earlier = limitOf(setting, before);
  const inFile = settingInFile(lowering);
  const restore = async () => {
    const { data } = await restoreLimit(index, setting, before).finally(refresh);
    say([`Restored the limit of ${index} to ${earlier}`, ...data.warnings].map(sentence).join(" "));
  };
  return (
    <div class="banner wary">
      <p>{storyOf(lowering, moment(Date.parse(delete_at), now(), utc.value, false))}</p>
      <p>
        {inFile ? (
          <>
            To undo this, set <code>{inFile}</code> back to {before} in the configuration file.
          </>
        ) : may("admin") ? (
          <Button kind="primary" disabled={isBusy} onClick={() => run(restore)}>
            Restore {earlier} for {index}
          </Button>
        ) : (
          "An administrator can undo this until then."
        )}
      </p>
      <Fault>{error && describe(error)}</Fault>
    </div>
  );
}

export const LoweredLimits = ({ of = [] }: { of?: Lowering[] }) =>
  of.length > 0 ? (
    <section class="stack" aria-label="Lowered limits">
      {of.map((each) => (
        <LoweredLimit key={`${each.setting} ${each.index}`} lowering={each} />
      ))}
    </section>
  ) : null;
