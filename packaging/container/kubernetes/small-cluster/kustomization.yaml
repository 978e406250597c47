# An overlay for a cluster of one or two nodes: voters may share a node, and the loss of that node stops all work.
# To use it, add `components: [small-cluster]` to ../kustomization.yaml.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: {kind: StatefulSet, name: bellwether}
    patch: |
      - {op: remove, path: /spec/template/spec/topologySpreadConstraints/0/minDomains}
