# Eight customers log in once each and then shop. 'hyperscale run sessions.yaml' starts a
# target that has this shop.
name: sessions
target: builtin
datacenters: { count: 2 }
thresholds: [errorRate < 0.01]

data:
  accounts: { file: accounts.csv, pick: unique } # the setup uses it, so each user has one row
variables:
  product: { random: [1, 10] }

workflows:
  - name: shop
    kind: http
    vus: 4
    iterations: 100 # in each datacenter; its users share them
    setup:
      - name: log in
        method: POST
        url: ${TARGET}/login
        form: { user: "${accounts.user}", password: "${accounts.password}" }
        extract: { token: $.token }
    setupAgain: { after: 10m, status: [401] }
    steps:
      - name: a product
        url: ${TARGET}/products/${product}
        think: [20ms, 100ms]
      - choose:
          - weight: 70
            steps: [] # most customers only look
          - weight: 30
            steps:
              - name: fill the cart
                method: POST
                url: ${TARGET}/cart
                auth: { bearer: "${token}" }
                body: { product: "${product}" }
              - name: pay
                method: POST
                url: ${TARGET}/pay
                auth: { bearer: "${token}" }
