# Written by TestCapture with release 0.11. Never edit or regenerate this file.
objects:
- apiVersion: v1
  data:
    c0DPFbJ03WJxzYyLJrulKCrwJoEi-fg3W0ciJu8IOf0: eyJ2ZXJzaW9uIjoxLCJhZGRyZXNzIjoiMTAuMjM4LjEyOC4xOjQxOTg1Iiwia2V5IjoiYzBEUEZiSjAzV0p4ell5TEpydWxLQ3J3Sm9FaS1mZzNXMGNpSnU4SU9mMCIsInRva2VuIjoiQU9HTFRFNkxCT1RZVFVMTFRUREc3TUIzVFEifQ==
  kind: Secret
  metadata:
    creationTimestamp: "2027-01-09T01:07:29Z"
    name: shared-watch
    namespace: default
    resourceVersion: "260"
    uid: 94f6750b-611a-4b06-99cc-dbb4a63bca63
  type: Opaque
