# Copy this service into your own file, and add --target http://SERVICE:PORT to its command.
# Without that, 'run' starts a target of its own.
services:
  load:
    image: hyperscale:0.12.0
    command: [run, /jobs/ramp.yaml]
    volumes: ["../../examples:/jobs:ro"]
