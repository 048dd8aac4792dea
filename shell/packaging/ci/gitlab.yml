# Add this job to your .gitlab-ci.yml. The manual's ci.md says which variables it needs.
load-test:
  # Debian with curl and OpenSSL. The program does not start on Alpine.
  image: buildpack-deps:bookworm-curl
  timeout: 30m
  # Two tests at once would measure each other.
  resource_group: load-test
  variables:
    BASELINE_POLICY: pull
  rules:
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
      variables:
        BASELINE_POLICY: pull-push
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
  cache:
    key:
      prefix: baseline
      files: [load-test.yaml]
    paths: [baseline]
    policy: $BASELINE_POLICY
    # Merge requests read the baseline of the protected default branch.
    unprotect: true
  script:
    - curl --fail --silent --show-error --location --output hyperscale.tar.gz "$PROGRAM_URL"
    - echo "$PROGRAM_SHA256  hyperscale.tar.gz" | sha256sum --check
    - mkdir .hyperscale
    - tar -xzf hyperscale.tar.gz -C .hyperscale --strip-components 1
    - if [ "$NEW_BASELINE" = true ]; then rm -rf baseline; fi
    - mkdir -p baseline reports
    - |
      if [ -f baseline/report.json ]; then
        set -- --baseline baseline/report.json --tolerance 20%
      else
        echo "There is no baseline, so only the thresholds judge this run."
      fi
    - >-
      .hyperscale/hyperscale run load-test.yaml --target "$TARGET_URL" "$@" --out reports
      --report reports/report.html --report reports/junit.xml
    - if [ ! -f baseline/report.json ]; then cp reports/report.json baseline; fi
  artifacts:
    when: always
    paths: [reports]
    reports:
      junit: reports/junit.xml
