import { signal } from "@preact/signals";
import type { Range } from "../../format/time";

/** The periods of trouble that "What changed?" lists, in its order, for the histogram to mark. */
export const listedOnsets = signal<Range[]>([]);
