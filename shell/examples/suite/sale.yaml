name: sale
include: parts/shop.yaml
thresholds:
  - { condition: errorRate < 0.01, stage: peak }
workflows:
  - name: rush
    kind: http
    stages:
      - { duration: "${length}", rate: "${users * 5}" }
      - { name: peak, duration: "${length}", rate: "${users * 5}" }
    steps:
      - flow: log in
      - { flow: add to cart, with: { product: 3 } }
