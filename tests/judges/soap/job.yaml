# Place an order with SOAP, and read it back. Values in the templates are escaped for XML.
name: soap
thresholds: [errorRate <= 0]
variables:
  password: { env: PASSWORD, secret: true }
  customer: Müller & Söhne <${vu}>
  count: { random: [1, 5] }
workflows:
  - name: order
    kind: http
    vus: 2
    iterations: 20
    http:
      headers: { Content-Type: text/xml; charset=utf-8 }
    steps:
      - name: place order
        url: ${TARGET}/orders
        headers: { SOAPAction: '"PlaceOrder"' }
        bodyTemplate: place-order.xml
        extract: { id: { xpath: "//shop:PlaceOrderResponse/shop:id" } }
      - name: get order
        url: ${TARGET}/orders
        headers: { SOAPAction: '"GetOrder"' }
        bodyTemplate: get-order.xml
        check:
          same customer: { xpath: "//shop:customer", is: "${customer}" }
          same count: { xpath: "//shop:count", is: "${count}" }
