// What the shell loads on demand.
import { part } from "../state/place";
import { addStyles } from "../ui/on_demand";
import { DashboardView } from "./dashboard";
import { DashboardList } from "./dashboard_list";
import css from "./dashboards.css" with { type: "text" };

export { AddToDashboard } from "./add_dialog";

addStyles(css);

const opened = part("name");

export const DashboardsPage = () =>
  opened.value ? <DashboardView key={opened.value} name={opened.value} /> : <DashboardList />;
