# Three gates and one datacenter in the namespace 'hyperscale'. Workers join by themselves.
clusterId: shop
gates: { pods: 3, domain: hyperscale }
datacenters:
  east:
    managers: { pods: 3, domain: hyperscale }
