name: checkout
include: parts/shop.yaml
workflows:
  - name: buy
    kind: http
    vus: ${users}
    duration: ${length}
    steps:
      - flow: log in
      - { flow: add to cart, with: { product: 1 } }
      - { flow: add to cart, with: { product: { random: [2, 10] } } }
      - { name: pay, method: POST, url: "${TARGET}/pay", auth: { bearer: "${token}" }, think: 200ms }
