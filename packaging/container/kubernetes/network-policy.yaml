# Limits the connections to the pods of statefulset.yaml. It needs a cluster network that enforces policies.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: bellwether
spec:
  podSelector:
    matchLabels:
      app: bellwether
  policyTypes: [Ingress]
  ingress:
    # The nodes of the mesh.
    - ports: [{port: 7101}, {port: 7102}]
      from:
        - podSelector:
            matchLabels:
              app: bellwether
    # Workers, and callers that read over HTTP: all pods of this namespace. Add other namespaces as below.
    - ports: [{port: 7103}, {port: 7180}]
      from:
        - podSelector: {}
        # - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}
    # Your service, from anywhere. List all its ports.
    - ports: [{port: 8080}]
