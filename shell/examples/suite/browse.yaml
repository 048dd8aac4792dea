name: browse
include: parts/shop.yaml
data: { pages: pages.txt }
workflows:
  - name: browse
    kind: http
    vus: ${users}
    duration: ${length}
    steps:
      - { name: page, url: "${TARGET}${pages}", think: 200ms }
