apiVersion: v2
name: lynxdb
description: LynxDB, a log analytics database, as one server, a small cluster or split roles
type: application
version: 0.12.0
appVersion: "0.12.0"
# The preStop sleep action needs 1.30.
kubeVersion: ">=1.30.0-0"
keywords: [logs, database, observability]
