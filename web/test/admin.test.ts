// The Administration area, on one server with keys.
import { accessTests } from "./admin/access";
import { dataTests } from "./admin/data";
import { ingestTests } from "./admin/ingest";
import { viewTests } from "./admin/views";
import { startWithKeys } from "./support/admin";
import { suite } from "./support/suite";

suite(
  "administration",
  startWithKeys,
  (self) => {
    dataTests(self);
    ingestTests(self);
    accessTests(self);
    viewTests(self);
  },
  "#page=admin",
);
