// A group of check boxes.
export function Checks(props: {
  label: string;
  /** Each with what it means. */
  options: readonly (readonly [string, string])[];
  chosen: string[];
  onChange: (chosen: string[]) => void;
}) {
  const { chosen, onChange } = props;
  const toggle = (name: string) =>
    onChange(chosen.includes(name) ? chosen.filter((each) => each !== name) : [...chosen, name]);
  return (
    <fieldset class="form-field">
      <legend>{props.label}</legend>
      <div class="admin-checks">
        {props.options.map(([name, meaning]) => (
          <label key={name} class="check-row">
            <input type="checkbox" checked={chosen.includes(name)} onChange={() => toggle(name)} />
            <span>{name}</span> <small>{meaning}</small>
          </label>
        ))}
      </div>
    </fieldset>
  );
}
