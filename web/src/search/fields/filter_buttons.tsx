import { textOf } from "../../api/values";
import type { Filter } from "../../spl/pipeline";
import { IconButton } from "../../ui/icon";
import { canFilter, filter } from "../question";

interface FilterButtonsProps {
  by: Filter;
  apply?: (by: Filter) => void;
}

export function FilterButtons({ by, apply = filter }: FilterButtonsProps) {
  if (!canFilter(by.field)) return null;
  const name = `${by.field} ${textOf(by.value).slice(0, 60)}`;
  return (
    <>
      <IconButton icon="plus" label={`Include ${name}`} onClick={() => apply(by)} />
      <IconButton
        icon="minus"
        label={`Exclude ${name}`}
        excludes
        onClick={() => apply({ ...by, exclude: true })}
      />
    </>
  );
}
