import { namesFailure } from "../chart/series";

/** Whether a field's value is shown in red. A bare 500 is a failure only as a status. */
export const isFailure = (field: string, value: string) =>
  /^\d+$/.test(value)
    ? /^5\d\d$/.test(value) && /(status|(^|status.?|response.?|http.?)code)$/i.test(field)
    : namesFailure(value);
