extends:
  - recommended
telemetry: "off"
