# Rejects the job that moves the data of the second node aside.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: { name: interruption }
spec:
  matchConstraints:
    resourceRules: [{ apiGroups: [batch], apiVersions: [v1], operations: [CREATE], resources: [jobs] }]
  validations: [{ expression: "object.metadata.name != 'quorate-set-aside-1'" }]
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: { name: interruption }
spec: { policyName: interruption, validationActions: [Deny] }
