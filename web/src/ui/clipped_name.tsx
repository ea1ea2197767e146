// Names of pods and hosts differ at their ends, so a long name is clipped in the middle.

/** Also in `.line .start`. */
export const TAIL_LENGTH = 8;

export const isLongName = (text: string) => text.length > 2 * TAIL_LENGTH && /^[!-~]+$/.test(text);

export const ClippedName = ({ name }: { name: string }) =>
  isLongName(name) ? (
    <span class="clip in-middle" title={name}>
      <span class="clip">{name.slice(0, -TAIL_LENGTH)}</span>
      {name.slice(-TAIL_LENGTH)}
    </span>
  ) : (
    <span class="clip">{name}</span>
  );
