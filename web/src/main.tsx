import "./theme.css";
import "./ui/ui.css";
import { render } from "preact";
import { cancelAllJobs } from "./api/jobs";
import { App } from "./shell/app";
import { onShortcut } from "./shell/shortcuts";

document.addEventListener("keydown", onShortcut);
addEventListener("pagehide", cancelAllJobs);
render(<App />, document.getElementById("app") as HTMLElement);
