// The tracing tools that an administrator has defined.
import { request } from "./http";

export const loadTracingTools = (signal: AbortSignal) =>
  request<{ definitions: { name: string; text: string }[] }>("definitions/tracing", { signal });
