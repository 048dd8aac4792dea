apiVersion: v2
name: hyperscale
description: Runs load tests in several datacenters and merges the results into one report
version: 0.12.0
appVersion: 0.12.0
kubeVersion: ">= 1.28.0-0"
