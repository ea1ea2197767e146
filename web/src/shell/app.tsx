import { effect } from "@preact/signals";
import { useLayoutEffect } from "preact/hooks";
import { refusal } from "../api/http";

import { showFirstEvents } from "../search/first_view";
import { text } from "../search/question";
import { SearchPage } from "../search/search_page";

import { isArriving, isEmpty, watchServer } from "../state/session";
import { onDemand } from "../ui/on_demand";
import { Toast } from "../ui/toast";
import { Header, page } from "./header";
import { Help } from "./shortcuts";
import { SignIn } from "./sign_in";
import { Welcome } from "./welcome";
import "./shell.css";

const ClusterPage = onDemand(async () => (await import("../cluster/cluster_page")).ClusterPage);

function SignedIn() {
  useLayoutEffect(watchServer, []);
  useLayoutEffect(showFirstEvents, []);
  return (
    <>
      <Header />
      {page.value === "cluster" ? <ClusterPage /> : isEmpty.value ? <Welcome /> : <SearchPage />}
      <Help />
      <Toast />
    </>
  );
}

effect(() => {
  const name = page.value === "cluster" ? "Cluster" : text.value.trim().slice(0, 80);
  document.title = name ? `${name} · LynxDB` : "LynxDB";
});

export const App = () =>
  isArriving.value ? (
    <main class="sign-in">
      <p role="status">Signing in…</p>
    </main>
  ) : refusal.value ? (
    <SignIn />
  ) : (
    <SignedIn />
  );
