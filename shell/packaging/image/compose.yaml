# Copy this service into your own file, and replace builtin with http://SERVICE:PORT.
services:
  load:
    image: hyperscale:0.12.0
    command: [run, /jobs/ramp.yaml, --target, builtin]
    volumes: ["../../examples:/jobs:ro"]
