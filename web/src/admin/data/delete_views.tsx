// What a delete does to materialised views.
import { counted } from "../../format/number";
import { sentence } from "../../ui/toast";
import type { Delete, DeletePreview } from "../api/data";
import { Period } from "../parts/cells";
import { Listing } from "../parts/listing";
import { Notes } from "../parts/notes";

const UNKNOWN = "The views could not be checked";
const NAME = { name: "View", cell: ({ name }: { name: string }) => <b>{name}</b> };

export const AffectedViews = ({ views, other_views: others = 0 }: DeletePreview) => (
  <>
    <Listing
      title="Views of this index"
      rows={views ?? []}
      keyOf={({ name }) => name}
      columns={[
        NAME,
        {
          name: "Effect",
          cell: (view) => (
            <span class={view.matches_by_key ? "" : "error"}>{sentence(view.effect)}</span>
          ),
        },
      ]}
    />
    <Notes
      texts={[
        views === null && UNKNOWN,
        others > 0 && `This affects ${counted(others, "view")} that you may not read`,
      ]}
    />
  </>
);

export const UncorrectedViews = ({
  uncorrected_views: views,
  other_uncorrected_views: others = 0,
}: Delete) => (
  <>
    <Listing
      title="Views that may still count these events"
      rows={views ?? []}
      keyOf={({ name }) => name}
      columns={[NAME, { name: "Period", cell: (view) => <Period {...view} /> }]}
    />
    <Notes
      texts={[
        views === null && UNKNOWN,
        others > 0 &&
          `${counted(others, "view")} that you cannot read may still count these events`,
      ]}
    />
  </>
);
