import type { ComponentChildren } from "preact";
import { now } from "../api/http";
import { iso } from "../format/time";
import { harmlessScope } from "../spl/index_scope";
import { formatAddress, NOTHING_OPEN, type Place, parseAddress } from "../state/address";
import { go, place } from "../state/place";

/** A search with nothing left over from the previous one. */
export function searchFor(search: Partial<Place>): Place {
  const next = { ...parseAddress(""), columns: place.peek().columns, at: iso(now()), ...search };
  return { ...next, in: harmlessScope(next) };
}

export const pageAt = (page: "alerts" | "dashboards", parts: Partial<Place> = {}) => ({
  ...NOTHING_OPEN,
  page,
  ...parts,
});

interface LinkProps {
  to: Partial<Place>;
  class?: string;
  title?: string;
  isCurrent?: boolean;
  children: ComponentChildren;
}

/** A real link, so that it also opens in a new tab. */
export function Link({ to, isCurrent, children, ...rest }: LinkProps) {
  const onClick = (event: MouseEvent) => {
    if (event.ctrlKey || event.metaKey || event.shiftKey) return;
    event.preventDefault();
    go(to);
  };
  return (
    <a
      {...rest}
      href={formatAddress({ ...place.peek(), ...to })}
      aria-current={isCurrent || undefined}
      onClick={onClick}
    >
      {children}
    </a>
  );
}
