// The ways from a search to an alert rule and to a dashboard, whose code loads on demand.

import { signal } from "@preact/signals";
import { NOTHING_OPEN } from "../../state/address";
import { go } from "../../state/place";
import { canEdit, canEditAlerts } from "../../state/session";
import { IconButton } from "../../ui/icon";
import { isLogql } from "../question";

export const isAddingPanel = signal(false);

export const WatchButtons = () => (
  <>
    {!isLogql.value && canEditAlerts.value && (
      <IconButton
        icon="bell"
        label="Alert on this"
        onClick={() => go({ ...NOTHING_OPEN, page: "alerts", view: "new-from-search" })}
      />
    )}
    {canEdit.value && (
      <IconButton
        icon="panels"
        label="Add to dashboard"
        onClick={() => {
          isAddingPanel.value = true;
        }}
      />
    )}
  </>
);
