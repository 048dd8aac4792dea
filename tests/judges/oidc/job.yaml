# Log in with OpenID Connect and PKCE, and use the token.
name: oidc
thresholds: [errorRate <= 0]
variables:
  user: user-${vu}
  password: { env: PASSWORD, secret: true }
  state: { uuid: true }
  random: { uuid: true }
  verifier: ${random}-${random} # PKCE needs at least 43 characters
  challenge: ${base64url(sha256(verifier))}
workflows:
  - name: log in
    kind: http
    vus: 2
    iterations: 20
    steps:
      - name: login page
        url: "${TARGET}/auth?client_id=shop&response_type=code&scope=openid&state=${state}\
          &redirect_uri=${TARGET}/callback&code_challenge=${challenge}&code_challenge_method=S256"
        redirects: 1
        extract: { login: { css: form, attribute: action } }
      - name: log in
        url: ${login}
        form: { prompt: login, login: "${user}", password: "${password}" }
        redirects: 2
        extract: { consent: { css: form, attribute: action } }
      - name: consent
        url: ${consent}
        form: { prompt: consent }
        extract: { resume: { header: Location } }
      # This redirect leads to the application. Do not follow it: the code is in its Location.
      - name: code
        url: ${resume}
        extract: { code: { header: Location, regex: "[?&]code=([^&]+)" } }
        check: { same state: { header: Location, contains: "state=${state}" } }
      - name: token
        url: ${TARGET}/token
        form:
          grant_type: authorization_code
          client_id: shop
          redirect_uri: ${TARGET}/callback
          code: ${urlDecode(code)}
          code_verifier: ${verifier}
        extract: { token: $.access_token }
      - name: userinfo
        url: ${TARGET}/me
        auth: { bearer: "${token}" }
        check: { same user: { json: $.sub, is: "${user}" } }
