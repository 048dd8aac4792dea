# Three gates and two datacenters on six hosts. 'hyperscale setup cluster.yaml' makes a bundle for each.
clusterId: shop
cores: 4
gates:
  gate-1: 10.0.1.1
  gate-2: 10.0.1.2
  gate-3: 10.0.2.1
datacenters:
  east:
    managers: { manager-1: 10.0.1.1, manager-2: 10.0.1.2, manager-3: 10.0.1.3 }
    workers: { worker-1: 10.0.1.3 }
  west:
    managers: { manager-1: 10.0.2.1, manager-2: 10.0.2.2, manager-3: 10.0.2.3 }
    workers: { worker-1: 10.0.2.2, worker-2: 10.0.2.3 }
tokens:
  admin: operate
  ci: submit
joinTokens:
  east-fleet: { datacenter: east, validFor: 30d }
