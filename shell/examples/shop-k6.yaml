# The customers of shop.yaml as a k6 script. The workers must have k6.
name: shop-k6
target: builtin
datacenters: { count: 2 }
files: [accounts.csv] # the script reads it
retryBudgetPerWorkflow: 0 # a second attempt would use the accounts again

workflows:
  - name: buy
    kind: k6
    duration: 5s
    workers: 2 # in each datacenter; they share the load that the script describes
    tool: { script: tools/shop.js, url: "${TARGET}" }
