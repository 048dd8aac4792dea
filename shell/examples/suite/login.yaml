name: login
include: parts/shop.yaml
workflows:
  - name: login
    kind: http
    rate: ${users}
    duration: ${length}
    steps:
      - flow: log in
