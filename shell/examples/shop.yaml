# Customers of a shop. 'hyperscale run shop.yaml' starts a target that has this shop.
name: shop
target: builtin
datacenters: { count: 2 }
thresholds: [p95Ms < 500, errorRate < 0.01]

data:
  accounts: accounts.csv # each iteration gets the next row
variables:
  product: { random: [1, 10] }

workflows:
  - name: browse
    kind: http
    duration: 3s
    rate: 20 # iterations per second in each datacenter
    steps:
      - url: ${TARGET}/products
        check: { has products: { json: "$.items[0].id" } }
      - name: a product
        url: ${TARGET}/products/${product}

  - name: buy
    kind: http
    dependsOn: [browse]
    stages:
      - { duration: 2s, vus: 5 }
      - { duration: 3s, vus: 5 }
    steps:
      - name: log in
        method: POST
        url: ${TARGET}/login
        form: { user: "${accounts.user}", password: "${accounts.password}" }
        extract: { token: $.token }
        think: [50ms, 200ms]
      - name: fill the cart
        method: POST
        url: ${TARGET}/cart
        auth: { bearer: "${token}" }
        body: { product: "${product}" }
        repeat: 2
      - name: use a voucher
        if: ${accounts.kind} == premium
        url: ${TARGET}/voucher
      - name: pay
        method: POST
        url: ${TARGET}/pay
        auth: { bearer: "${token}" }
        check:
          is paid: { json: $.paid, is: "true" }
          is quick: { latency: 1s }
