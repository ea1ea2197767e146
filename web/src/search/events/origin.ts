// The fields that say where an event came from, under the names that shippers give them.
import { cell, type Row, textOf } from "../../api/values";
import { SERVICE_FIELDS } from "./common_fields";

/** As `_service`. */
export const serviceOf = (row: Row) =>
  ["_service", ...SERVICE_FIELDS].map((name) => textOf(cell(row, name))).find(Boolean) ?? "";

/** The narrowest first: one host runs many pods. */
const INSTANCE_FIELDS = [
  "k8s.pod.name",
  "k8s_pod_name",
  "kubernetes.pod_name",
  "kubernetes.pod.name",
  "resource.attributes.k8s.pod.name",
  "pod_name",
  "pod",
  "service.instance.id",
  "container.name",
  "container_name",
  "container.id",
  "container_id",
  "host",
];

export const instanceField = (row: Row) => INSTANCE_FIELDS.find((name) => cell(row, name) !== null);

/** A column for the service and one for the pod or host, where enough of the rows have them. */
export function columnsFor(rows: Row[]): string[] {
  const shareOf = (name: string) =>
    rows.filter((row) => cell(row, name) !== null).length / rows.length;
  const hasSources = rows.some((row) => row._source !== rows[0]?._source);
  const services = SERVICE_FIELDS.filter((name) => name !== "_source" || hasSources);
  const best = (names: string[]) =>
    names.find((name) => shareOf(name) >= 0.8) ?? names.find((name) => shareOf(name) >= 0.25) ?? [];
  const service = best(services);
  return [
    service,
    best(INSTANCE_FIELDS.filter((name) => name !== service && !/[._]id$/.test(name))),
  ].flat();
}
