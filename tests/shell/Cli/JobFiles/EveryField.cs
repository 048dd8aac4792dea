namespace Hyperscale.Det.Tests.Shell.Cli.JobFiles;

/// <summary>A job that has every field, each in all its forms.</summary>
internal static class EveryField
{
    public const string Job = """
        {
          "name": "every-field",
          "datacenters": { "count": 1, "preferred": ["dc-a"], "only": ["dc-a", "dc-b"] },
          "retryBudget": 1,
          "retryBudgetPerWorkflow": 1,
          "bestEffort": { "enabled": true, "minDcs": 1, "deadline": "1h", "waitForAll": false },
          "maxWait": "10m",
          "stopWithoutGate": "1m",
          "maxMissingLoad": "20%",
          "slo": { "p50Ms": 50, "p95Ms": 200, "p99Ms": 500 },
          "thresholds": [
            "p95Ms < 200",
            { "condition": "p99.9Ms < 500" },
            {
              "condition": "checkRate > 0.9", "workflow": "steps", "step": "all", "check": "text",
              "abort": true
            }
          ],
          "variables": {
            "tenant": "acme",
            "amount": { "random": [1, 100] },
            "kind": { "oneOf": ["basic", "premium"] },
            "order": { "counter": 1 },
            "id": { "uuid": true },
            "yesterday": { "time": "date", "shift": "-1d" },
            "password": { "value": "a", "secret": true }
          },
          "data": { "accounts": "accounts.csv", "items": { "file": "items.jsonl", "pick": "random" } },
          "seed": 7,
          "failureSamples": true,
          "files": [
            "run.sh",
            {
              "name": "accounts.csv", "bytes": 1,
              "sha256": "6b86b273ff34fce19d6b804eff5a3f5747ada4eaa22f1d49c01e52ddb7875b4b"
            }
          ],
          "before": [{ "url": "${TARGET}/" }],
          "after": [{ "url": "${TARGET}/" }],
          "workflows": [
            {
              "name": "plain", "kind": "http", "cores": 1, "duration": "10s", "timeout": "5s", "vus": 2,
              "ramp": "1s", "warmUp": "1s", "budget": {
                "cpuPercent": 100, "memoryBytes": 1, "fileDescriptors": 1, "retryKilled": true
              },
              "http": {
                "method": "POST", "url": "${TARGET}/", "headers": { "Accept": "*/*" }, "body": "{}",
                "expect": [200], "timeout": "1s", "version": "2", "redirects": 1, "auth": { "bearer": "a" },
                "streams": 2, "proxy": "http://user:password@proxy.example:3128",
                "tls": { "ca": "ca.pem", "certificate": "a.pem", "key": "a.key", "unchecked": false }
              }
            },
            {
              "name": "form", "kind": "http", "duration": "10s", "rate": 1, "maxVus": 5,
              "onRetry": "restart",
              "firstRun": 1000,
              "http": { "url": "${TARGET}/", "form": { "a": "b" } }
            },
            {
              "name": "parts", "kind": "http", "duration": "10s", "rate": 1, "workers": 2,
              "http": {
                "url": "${TARGET}/", "multipart": [
                  { "name": "a", "text": "b" }, { "name": "c", "file": "c.png", "type": "image/png" }
                ]
              }
            },
            {
              "name": "file", "kind": "http", "duration": "10s", "rate": 1,
              "http": { "url": "${TARGET}/", "bodyFile": "order.json", "auth": { "basic": "a:b" } }
            },
            {
              "name": "object", "kind": "http", "duration": "10s", "rate": 1,
              "http": { "url": "${TARGET}/", "body": { "a": 1 } }
            },
            {
              "name": "steps", "kind": "http", "vus": 1,
              "stages": [{ "duration": "10s", "vus": 2 }],
              "http": { "headers": {} },
              "steps": [
                {
                  "name": "all", "method": "POST", "url": "${TARGET}/", "headers": { "A": "b" }, "body": "{}",
                  "expect": [200], "timeout": "1s", "auth": { "bearer": "a" }, "redirects": 1,
                  "extract": {
                    "code": { "status": true },
                    "a": "$.a", "b": { "json": "$.b" }, "c": { "header": "ETag" },
                    "d": { "regex": "id=(.*)" }, "e": { "cookie": "session" },
                    "f": { "css": "input", "attribute": "value", "match": "random", "default": "none" }
                  },
                  "check": {
                    "one status": { "status": 200 }, "statuses": { "status": [200, 201] },
                    "text": { "text": "Welcome" }, "latency": { "latency": "500ms" },
                    "json": { "json": "$.a", "is": "b" }, "header": { "header": "ETag", "contains": "b" },
                    "regex": { "regex": "a" }, "cookie": { "cookie": "session" },
                    "css": { "css": "a", "attribute": "href", "match": "all", "not": true },
                    "number": { "json": "$..a", "above": 0, "atLeast": 1, "below": 9, "atMost": 8 },
                    "count": { "css": "li", "count": 3 },
                    "counts": { "css": "p", "count": { "above": 0, "atLeast": 1, "below": 9, "atMost": 8 } }
                  },
                  "think": "1s", "if": "${vu}", "repeat": 2
                },
                { "url": "${TARGET}/a", "body": [1], "think": ["1s", "2s"] },
                { "forEach": [1], "steps": [{ "url": "${TARGET}/m", "extract": { "x": { "xpath": "a" } } }] },
                {
                  "click": "a", "assets": ["cdn.example"], "moreAssets": ["/a.woff2"],
                  "skipAssets": ["/ads/"], "extract": { "y": { "link": "a" } }
                },
                {
                  "name": "at once", "parallel": true,
                  "steps": [{ "url": "${TARGET}/n", "extract": { "z": { "url": true } } }]
                },
                { "url": "${TARGET}/e", "stream": true },
                {
                  "url": "${TARGET}/f", "stream": { "format": "lines", "events": 9, "duration": "1s" },
                  "check": { "event": { "event": "*" } }, "extract": { "g": { "event": "message" } }
                },
                { "url": "${TARGET}/g", "stream": { "until": "a" } },
                { "url": "${TARGET}/h", "stream": { "until": true } },
                { "url": "${TARGET}/i", "stream": { "until": { "text": "a", "not": true } } },
                { "url": "${TARGET}/j", "stream": { "until": { "event": "a", "regex": "a", "is": "a" } } },
                { "url": "${TARGET}/k", "stream": { "until": { "css": "a", "attribute": "id" } } },
                {
                  "url": "${TARGET}/l", "stream": { "until": {
                    "json": "$.a", "contains": "1", "above": 0, "atLeast": 1, "below": 9, "atMost": 8 } }
                },
                { "url": "${TARGET}/b", "bodyFile": "order.json" },
                { "url": "${TARGET}/c", "form": { "a": "b" }, "auth": { "basic": "a:b" } },
                {
                  "url": "${TARGET}/d", "multipart": [
                    { "name": "a", "text": "b" }, { "name": "c", "file": "c.png", "type": "image/png" }
                  ]
                },
                {
                  "webSocket": {
                    "url": "ws://a.example/", "headers": { "A": "b" }, "auth": { "bearer": "a" },
                    "timeout": "1s", "subprotocol": "chat.v1", "send": "a", "await": "b",
                    "heartbeat": { "ping": "p", "pong": "q" }
                  }
                },
                { "webSocket": { "auth": { "basic": "a:b" }, "url": "${TARGET}/", "await": true } },
                { "webSocket": { "send": ["a", { "b": 1 }], "await": { "text": "a" } } },
                { "webSocket": { "send": { "a": 1 }, "await": { "json": "$.a", "is": "b" } } },
                { "webSocket": { "await": { "css": "a", "attribute": "id", "not": true } } },
                {
                  "webSocket": {
                    "await": { "json": "$.a", "above": 0, "atLeast": 1, "below": 9, "atMost": 8 }
                  }
                },
                { "webSocket": { "await": { "regex": "a", "contains": "b" } } }
              ]
            },
            {
              "name": "session", "kind": "http", "vus": 1, "iterations": 2,
              "setup": [{ "url": "${TARGET}/" }], "setupAgain": { "after": "1m", "status": [401] },
              "steps": [{ "choose": [{ "weight": 1, "steps": [{ "url": "${TARGET}/a" }] }] }]
            },
            {
              "name": "rates", "kind": "http", "rate": 1, "dependsOn": ["steps"], "pause": "1s",
              "stages": [{ "duration": "10s", "rate": 2 }], "steps": [{ "url": "${TARGET}/" }]
            },
            {
              "name": "command", "kind": "exec", "duration": "10s",
              "exec": { "command": ["true"], "results": "results.json" }
            },
            {
              "name": "tool", "kind": "wrk", "duration": "10s", "vus": 2,
              "tool": { "script": "load.lua", "url": "${TARGET}/", "arguments": ["--timeout", "2s"] }
            }
          ]
        }
        """;
}
