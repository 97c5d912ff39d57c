# What a managed cluster does to new pods. It stands in for OpenShift's choice of a user, and for Istio's injection of its proxy.
apiVersion: admissionregistration.k8s.io/v1beta1
kind: MutatingAdmissionPolicy
metadata: {name: managed}
spec:
  matchConstraints:
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  failurePolicy: Fail
  reinvocationPolicy: Never
  mutations:
    # A pod that names a user stays as it is, and OpenShift would refuse it.
    - patchType: JSONPatch
      jsonPatch:
        expression: >
          has(object.spec.securityContext.runAsUser) ? [] : [
            JSONPatch{op: "add", path: "/spec/securityContext/runAsUser", value: 1000680000},
            JSONPatch{op: "add", path: "/spec/securityContext/fsGroup", value: 1000680000}]
    - patchType: JSONPatch
      jsonPatch:
        expression: >
          object.metadata.?labels[?"sidecar.istio.io/inject"].orValue("") == "false" ? [] : [
            JSONPatch{op: "add", path: "/spec/containers/0", value: Object.spec.containers{
              name: "istio-proxy",
              image: "pause:1",
              securityContext: Object.spec.containers.securityContext{
                allowPrivilegeEscalation: false,
                capabilities: Object.spec.containers.securityContext.capabilities{drop: ["ALL"]}}}}]
---
apiVersion: admissionregistration.k8s.io/v1beta1
kind: MutatingAdmissionPolicyBinding
metadata: {name: managed}
spec: {policyName: managed}
