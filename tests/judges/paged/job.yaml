# Make a cart, read each book of each page, and delete the cart even after a failure.
name: paged
thresholds: [errorRate <= 0]
variables:
  next: ${TARGET}/books?_page=1&_limit=5
workflows:
  - name: browse
    kind: http
    vus: 2
    iterations: 20
    steps:
      - name: make cart
        url: ${TARGET}/carts
        body: { owner: "user-${vu}" }
        extract: { cart: $.id }
      - until: ${next} == null
        steps:
          - name: page
            url: ${next}
            extract:
              books: $
              next: { header: Link, regex: '<([^>]+)>; rel="next"', default: null }
          - name: book
            forEach: ${books}
            as: book
            url: ${TARGET}/books/${book.id}
            check: { same title: { json: $.title, is: "${book.title}" } }
      - name: delete cart
        method: DELETE
        url: ${TARGET}/carts/${cart}
        always: true
