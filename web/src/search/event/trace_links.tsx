import { loadTracingTools } from "../../api/tracing";
import { useLoad } from "../../state/load";
import { describe } from "../../ui/toast";

const TOOLS_MAX = 5;

async function loadTools({ signal }: { signal: AbortSignal }) {
  const reply = await loadTracingTools(signal);
  const tools = reply.data.definitions.slice(0, TOOLS_MAX);
  const urlOf = tools.length > 0 ? (await import("./trace_url")).traceUrl : null;
  return { ...reply, data: { tools, urlOf } };
}

export function TraceLinks({ id, ms }: { id: string; ms: number }) {
  const { data, error } = useLoad(loadTools, []);
  if (error.value)
    return (
      <span class="faint" title={describe(error.value)}>
        Tracing tools not loaded
      </span>
    );
  return (
    <>
      {data.value?.tools.map(({ name, text }) => {
        const url = data.value?.urlOf?.(text, id, ms);
        return (
          url && (
            <a key={name} class="link" href={url} target="_blank" rel="noopener noreferrer">
              Open in {name}
            </a>
          )
        );
      })}
    </>
  );
}
