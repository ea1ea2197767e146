// A definition's settings as a form. The text is the only state that is saved.
import { useState } from "preact/hooks";
import { Field, splitNames } from "../../editing/controls";
import { Checks } from "../parts/checks";
import type { Kind, Setting } from "./kind";
import { settingsOf, withSetting } from "./text";

export function SettingsForm({
  kind,
  hasName,
  text,
  onChange,
}: {
  kind: Kind;
  hasName: boolean;
  text: string;
  onChange: (text: string) => void;
}) {
  // Reading a value back from the text would drop the comma or space that was just typed.
  const [typed, setTyped] = useState({ key: "", value: "", text: "" });
  const settings = settingsOf(text);
  const control = ({ key, isList, ...field }: Setting) => {
    const set = (value: string | string[]) => {
      const changed = withSetting(text, key, value.length > 0 || key === kind.id ? value : null);
      onChange(changed);
      return changed;
    };
    if (isList && field.options)
      return (
        <Checks
          key={key}
          label={field.label}
          options={field.options}
          chosen={settings.list(key)}
          onChange={set}
        />
      );
    return (
      <Field
        key={key}
        {...field}
        required={key === kind.id}
        value={typed.key === key && typed.text === text ? typed.value : settings.text(key)}
        onChange={(value) =>
          setTyped({ key, value, text: set(isList ? splitNames(value) : value.trim()) })
        }
      />
    );
  };
  return (
    <fieldset class="stack" disabled={settings.problem !== ""}>
      {!hasName && control({ key: kind.id, label: "Name", hint: kind.nameHint })}
      {kind.settings?.map(control)}
    </fieldset>
  );
}
