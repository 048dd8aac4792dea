clusterId: judge
dataDirectory: /var/lib/hyperscale
ledgerGroups: 2
cores: 4
joinTokens:
  fleet: { datacenter: east }
gates:
  gate-1: { host: "127.0.0.1:7101", httpPort: 8401 }
  gate-2: { host: "127.0.0.1:7102", httpPort: 8402 }
  gate-3: { host: "127.0.0.1:7103", httpPort: 8403 }
datacenters:
  east:
    managers: { manager-1: "127.0.0.1:7201", manager-2: "127.0.0.1:7202", manager-3: "127.0.0.1:7203" }
    workers: { worker-1: 127.0.0.1, worker-2: 127.0.0.1 }
