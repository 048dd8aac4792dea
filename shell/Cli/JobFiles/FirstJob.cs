namespace Hyperscale.Det.Shell.Cli.JobFiles;

/// <summary>A job file to begin with.</summary>
internal static class FirstJob
{
    public const string Yaml = """
        # A first job. Check it with 'hyperscale validate', and try it with a small shop as its target:
        #   hyperscale run FILE
        # To test your own site, change the steps and add --target URL.

        name: first-job

        # What ${TARGET} stands for: the built-in shop, or a URL. --target overrides it.
        target: builtin

        # How many datacenters run the job. Numbers of users are for each of them.
        datacenters: { count: 1 }

        # If the result does not meet these conditions, the exit code is 6.
        thresholds:
          - p95Ms < 500
          - errorRate < 0.01

        # Each iteration draws one of these users.
        variables:
          user: { oneOf: [anna, ben, chloe] }

        workflows:
          - name: buy
            kind: http

            # From 0 to 10 users in 2 seconds, then 10 users for 5 seconds.
            stages:
              - { duration: 2s, vus: 10 }
              - { duration: 5s, vus: 10 }

            # All steps send these headers. Many firewalls refuse requests without a User-Agent.
            http:
              headers: { User-Agent: hyperscale }

            # Each user does these steps in order, again and again.
            steps:
              - name: log in
                method: POST
                url: ${TARGET}/login
                body: { user: "${user}" }
                # Later steps can use ${token}.
                extract: { token: $.token }

              - name: look around
                url: ${TARGET}/products
                check:
                  has a lamp: { text: Lamp }
                # Waits for 0.1 to 0.5 seconds before the next step.
                think: [100ms, 500ms]

              - name: pay
                method: POST
                url: ${TARGET}/pay
                auth: { bearer: "${token}" }
                check:
                  is paid: { json: $.paid, is: "true" }

        """;

    public const string Json = """
        // A first job. Check it with 'hyperscale validate', and try it with a small shop as its target:
        //   hyperscale run FILE
        // To test your own site, change the steps and add --target URL.
        {
          "name": "first-job",

          // What ${TARGET} stands for: the built-in shop, or a URL. --target overrides it.
          "target": "builtin",

          // How many datacenters run the job. Numbers of users are for each of them.
          "datacenters": { "count": 1 },

          // If the result does not meet these conditions, the exit code is 6.
          "thresholds": ["p95Ms < 500", "errorRate < 0.01"],

          // Each iteration draws one of these users.
          "variables": { "user": { "oneOf": ["anna", "ben", "chloe"] } },

          "workflows": [
            {
              "name": "buy",
              "kind": "http",

              // From 0 to 10 users in 2 seconds, then 10 users for 5 seconds.
              "stages": [{ "duration": "2s", "vus": 10 }, { "duration": "5s", "vus": 10 }],

              // All steps send these headers. Many firewalls refuse requests without a User-Agent.
              "http": { "headers": { "User-Agent": "hyperscale" } },

              // Each user does these steps in order, again and again.
              "steps": [
                {
                  "name": "log in",
                  "method": "POST",
                  "url": "${TARGET}/login",
                  "body": { "user": "${user}" },
                  // Later steps can use ${token}.
                  "extract": { "token": "$.token" }
                },
                {
                  "name": "look around",
                  "url": "${TARGET}/products",
                  "check": { "has a lamp": { "text": "Lamp" } },
                  // Waits for 0.1 to 0.5 seconds before the next step.
                  "think": ["100ms", "500ms"]
                },
                {
                  "name": "pay",
                  "method": "POST",
                  "url": "${TARGET}/pay",
                  "auth": { "bearer": "${token}" },
                  "check": { "is paid": { "json": "$.paid", "is": "true" } }
                }
              ]
            }
          ]
        }

        """;
}
