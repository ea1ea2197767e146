import { Icon } from "../../ui/icon";
import { Menu } from "../../ui/menu";
import { onDemand } from "../../ui/on_demand";

const SavedSearches = onDemand(async () => (await import("./saved_searches")).SavedSearches);

export const SavedMenu = () => (
  <Menu
    name="Saved searches"
    class="icon-button"
    label={
      <>
        <Icon name="bookmark" />
        <span class="unseen">Saved</span>
      </>
    }
  >
    {(close) => <SavedSearches close={close} />}
  </Menu>
);
