name: smoke
include: parts/shop.yaml
thresholds: [errors < 1]
workflows:
  - name: once
    kind: http
    vus: 1
    iterations: 1
    steps:
      - flow: log in
      - { url: "${TARGET}/products/0", expect: 404 }
