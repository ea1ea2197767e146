import { effect } from "@preact/signals";
import { useLayoutEffect } from "preact/hooks";
import { refusal } from "../api/http";

import { showFirstEvents } from "../search/first_view";
import { readsView, text } from "../search/question";
import { Rejections } from "../search/rejections/rejections";
import { SearchPage } from "../search/search_page";
import { isAddingPanel } from "../search/share/watch_buttons";
import { isArriving, isLeaving } from "../state/person";
import { part } from "../state/place";
import { isEmpty, watchServer } from "../state/session";
import { onDemand } from "../ui/on_demand";
import { Toast } from "../ui/toast";
import { Header, page } from "./header";
import { Help } from "./shortcuts";
import "./shell.css";

const PAGES = new Map([
  ["services", onDemand(async () => (await import("../services/services_page")).ServicesPage)],
  ["cluster", onDemand(async () => (await import("../cluster/cluster_page")).ClusterPage)],
  ["alerts", onDemand(async () => (await import("../alerts/alerts_page")).AlertsPage)],
  ["dashboards", onDemand(async () => (await import("../dashboards/dashboards")).DashboardsPage)],
  ["add-data", onDemand(async () => (await import("../add_data/add_data_page")).AddDataPage)],
  ["lookups", onDemand(async () => (await import("../lookups/lookups_page")).LookupsPage)],
  ["admin", onDemand(async () => (await import("../admin/admin_page")).AdminPage)],
]);
const AddToDashboard = onDemand(
  async () => (await import("../dashboards/dashboards")).AddToDashboard,
);
const SignIn = onDemand(async () => (await import("./sign_in")).SignIn);
const Welcome = onDemand(async () => (await import("./welcome")).Welcome);
const opened = part("name");
const kiosk = part("kiosk");

function SignedIn() {
  useLayoutEffect(watchServer, []);
  useLayoutEffect(showFirstEvents, []);
  const Page = PAGES.get(page.value) ?? (isEmpty.value && !readsView.value ? Welcome : SearchPage);
  return (
    <>
      {!(page.value === "dashboards" && opened.value && kiosk.value) && <Header />}
      <Page />
      {isAddingPanel.value && <AddToDashboard />}
      <Rejections />
      <Help />
      <Toast />
    </>
  );
}

effect(() => {
  const name = PAGES.has(page.value)
    ? opened.value || page.value.replace("-", " ").replace(/^./, (first) => first.toUpperCase())
    : text.value.trim().slice(0, 80);
  document.title = name && !refusal.value ? `${name} · LynxDB` : "LynxDB";
});

export const App = () =>
  isLeaving.value ? null : isArriving.value ? (
    <main class="sign-in">
      <p role="status">Signing in…</p>
    </main>
  ) : refusal.value || page.value === "login" ? (
    <SignIn />
  ) : (
    <SignedIn />
  );
