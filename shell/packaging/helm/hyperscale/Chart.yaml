apiVersion: v2
name: hyperscale
description: Runs load tests in several datacenters and merges the results into one report
version: 0.8.2
appVersion: 0.8.2
kubeVersion: ">= 1.28.0-0"
