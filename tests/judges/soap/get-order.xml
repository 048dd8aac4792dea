<soap:Envelope xmlns:soap="http://schemas.xmlsoap.org/soap/envelope/" xmlns:shop="urn:shop">
  <soap:Header>
    <Security xmlns="http://docs.oasis-open.org/wss/2004/01/oasis-200401-wss-wssecurity-secext-1.0.xsd">
      <UsernameToken><Username>anna</Username><Password>${password}</Password></UsernameToken>
    </Security>
  </soap:Header>
  <soap:Body>
    <shop:GetOrder><id>${id}</id></shop:GetOrder>
  </soap:Body>
</soap:Envelope>
