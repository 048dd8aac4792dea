version: 2
updates:
  - package-ecosystem: nuget
    directory: /
    schedule: { interval: monthly }
    groups:
      packages: { update-types: [minor, patch] }
    ignore:
      # A source generator that needs a later compiler fails in the first SDK of .NET 10.
      - dependency-name: Microsoft.CodeAnalysis.CSharp
  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: monthly }
    groups:
      actions: { patterns: ["*"] }
