const PATHS = {
  plus: "M8 3v10M3 8h10",
  minus: "M3 8h10",
  close: "M4 4l8 8M12 4l-8 8",
  down: "M4 6l4 4 4-4",
  up: "M4 10l4-4 4 4",
  left: "M10 4L6 8l4 4",
  right: "M6 4l4 4-4 4",
  column: "M2.5 3h11v10h-11zM6.2 3v10M9.8 3v10",
  index: "M3 4c0-2.7 10-2.7 10 0S3 6.7 3 4v8c0 2.7 10 2.7 10 0V4M3 8c0 2.7 10 2.7 10 0",
  bell: "M2.5 11.5h11L12 9.5V6a4 4 0 0 0-8 0v3.5zM6.8 14h2.4",
  panels: "M2.5 2.5h4v4h-4zM9.5 2.5h4v4h-4zM2.5 9.5h4v4h-4zM11.5 9.2v4.6M9.2 11.5h4.6",
  bookmark: "M4 2.5h8v11l-4-3-4 3z",
  download: "M8 2.5V10M5 7l3 3 3-3M3 13.5h10",
  link: "M6.2 9.8l3.6-3.6M7 4.5l1.2-1.2a3.2 3.2 0 0 1 4.5 4.5L11.5 9M9 11.5l-1.2 1.2a3.2 3.2 0 0 1-4.5-4.5L4.5 7",
  copy: "M5.5 5.5h8v8h-8zM3 10.5h-.5v-8h8V3",
  more: "M3 7.8h.4v.4H3zM7.8 7.8h.4v.4h-.4zM12.6 7.8h.4v.4h-.4z",
  grip: "M4 5h8M4 8h8M4 11h8",
  resize: "M13 6l-7 7M13 10.5L10.5 13",
  edit: "M3 13l.6-3L11 2.6 13.4 5 6 12.4z",
  refresh: "M13.5 8a5.5 5.5 0 1 1-1.7-4M13.5 2.5v2.5H11",
  history: "M2.5 8a5.5 5.5 0 1 0 1.7-4M2.5 2.5v2.5H5M8 5v3l2 1.5",
  zoomOut: "M7 2.5a4.5 4.5 0 1 0 0 9 4.5 4.5 0 0 0 0-9zM10.5 10.5l3 3M5 7h4",
  sun: "M8 5.3a2.7 2.7 0 1 0 0 5.4 2.7 2.7 0 0 0 0-5.4zM8 1.5v1M8 13.5v1M1.5 8h1M13.5 8h1M3.4 3.4l.7.7M11.9 11.9l.7.7M3.4 12.6l.7-.7M11.9 4.1l.7-.7",
  moon: "M13.5 9.5A5.7 5.7 0 0 1 6.5 2.5a5.7 5.7 0 1 0 7 7z",
  book: "M8 4.5C6.5 3 4 3 2 3.3v9c2-.3 4.5-.3 6 1.2 1.5-1.5 4-1.5 6-1.2v-9C12 3 9.5 3 8 4.5v9",
  help: "M5.7 6a2.3 2.3 0 1 1 3.4 2c-.7.4-1.1.9-1.1 1.7M8 12.4v.2",
};
export type IconName = keyof typeof PATHS;

export function Icon({ name }: { name: IconName }) {
  return (
    <svg class="icon" viewBox="0 0 16 16" aria-hidden="true">
      <path d={PATHS[name]} />
    </svg>
  );
}

interface IconButtonProps {
  icon: IconName;
  label: string;
  onClick: () => void;
  pressed?: boolean;
  class?: string;
  /** The key `x` presses it while the focus is in its row. */
  excludes?: boolean;
}

export function IconButton({ icon, label, onClick, pressed, excludes, ...rest }: IconButtonProps) {
  return (
    <button
      type="button"
      class={rest.class ?? "icon-button"}
      aria-label={label}
      title={label}
      aria-pressed={pressed}
      data-excludes={excludes}
      onClick={onClick}
    >
      <Icon name={icon} />
    </button>
  );
}
