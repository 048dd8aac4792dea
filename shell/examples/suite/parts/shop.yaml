# What all jobs of the shop share.
variables:
  password: { env: SHOP_PASSWORD, secret: true }
data:
  accounts: accounts.csv
http:
  headers: { User-Agent: shop-tests }
thresholds:
  - { condition: "p95Ms < ${slowest}", step: "*" }
flows:
  log in:
    - name: log in
      url: ${TARGET}/login
      body: { user: "${accounts.user}", password: "${password}" }
      extract: { token: $.token }
  add to cart:
    - name: add to cart
      url: ${TARGET}/cart
      auth: { bearer: "${token}" }
      body: { product: "${product}" }
