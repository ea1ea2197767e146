import { addStyles } from "../ui/on_demand";
import css from "./editing.css" with { type: "text" };

addStyles(css);
