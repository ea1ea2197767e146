// `_error`, `_service` and `_message` as the page's own queries write them. An older node would take
// them for missing fields, so while one may answer, the stored fields are named instead.
import { hasOlderNodes } from "../../api/cluster";
import { quoteField } from "../../spl/quote";
import { MESSAGE_FIELDS, SERVICE_FIELDS } from "./common_fields";

const firstOf = (names: string[]) => `coalesce(${names.map(quoteField).join(", ")})`;

/** For a search. The others are for `eval` and `where`. */
export const errorTerm = () =>
  hasOlderNodes.value ? "(_level>=error OR (status>=500 status<600))" : "_error=true";

export const errorCondition = () =>
  hasOlderNodes.value ? `searchmatch("${errorTerm()}")` : "_error=true";

export const serviceExpression = () => (hasOlderNodes.value ? firstOf(SERVICE_FIELDS) : "_service");

export const messageExpression = () => (hasOlderNodes.value ? firstOf(MESSAGE_FIELDS) : "_message");
