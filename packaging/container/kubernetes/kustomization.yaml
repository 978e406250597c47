# Create mesh.toml and keys/ here, then `kubectl apply -k .`: docs/containers.md.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [statefulset.yaml, network-policy.yaml]
configurations: [labels.yaml]
# For images in a registry, add newName: registry.example.org/NAME.
images:
  - {name: bellwether, newTag: 0.17.0}
  - {name: bellwether-web, newTag: 0.17.0}
replicas:
  - {name: bellwether, count: 3}
# With fixed names a change of these files restarts no pod. The daemons reload them.
generatorOptions:
  disableNameSuffixHash: true
configMapGenerator:
  - name: bellwether
    files: [mesh.toml]
secretGenerator:
  - name: bellwether-keys
    files:
      - keys/bellwether-0.secret
      - keys/bellwether-1.secret
      - keys/bellwether-2.secret
