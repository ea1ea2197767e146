import { LOGQL } from "../../spl/logql";
import { Icon } from "../../ui/icon";
import { Menu } from "../../ui/menu";
import { chooseDialect, dialect } from "../question";

const DIALECTS = [
  { name: "", label: "SPL2", title: "Read the query in LynxDB's own language" },
  { name: "splunk", label: "Splunk", title: "Read the query as Splunk does" },
  { name: LOGQL, label: "LogQL", title: "Read the query as LogQL, the language of Loki" },
];

export const DialectMenu = () => (
  <Menu
    name="Query language"
    class="quiet dialect"
    label={
      <>
        <span class="unseen">Language: </span>
        {DIALECTS.find(({ name }) => name === dialect.value)?.label ?? "Unknown"}
        <Icon name="down" />
      </>
    }
  >
    {(close) => (
      <div class="choices">
        {DIALECTS.map(({ name, label, title }) => (
          <button
            key={name}
            type="button"
            title={title}
            aria-current={dialect.value === name}
            onClick={() => {
              chooseDialect(name);
              close();
            }}
          >
            {label}
          </button>
        ))}
      </div>
    )}
  </Menu>
);
