// The ways from a search to an alert rule and to a dashboard, whose code loads on demand.

import { signal } from "@preact/signals";
import { NOTHING_OPEN } from "../../state/address";
import { go } from "../../state/place";
import { isLogql } from "../question";

export const isAddingPanel = signal(false);

export const WatchButtons = () => (
  <>
    {!isLogql.value && (
      <button
        type="button"
        class="quiet"
        onClick={() => go({ ...NOTHING_OPEN, page: "alerts", view: "new-from-search" })}
      >
        Alert on this
      </button>
    )}
    <button
      type="button"
      class="quiet"
      onClick={() => {
        isAddingPanel.value = true;
      }}
    >
      Add to dashboard
    </button>
  </>
);
