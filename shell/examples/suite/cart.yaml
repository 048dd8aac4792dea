name: cart
include: parts/shop.yaml
data: { orders: orders.json }
workflows:
  - name: fill
    kind: http
    vus: ${users}
    duration: ${length}
    setup:
      - flow: log in
    steps:
      - { url: "${TARGET}/cart", auth: { bearer: "${token}" }, body: "${orders}", think: 200ms }
