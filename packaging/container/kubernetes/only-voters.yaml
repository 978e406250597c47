# A patch for statefulset.yaml: the daemon becomes the only container, for voters that only serve workers.
- {op: remove, path: /spec/template/spec/initContainers/0/restartPolicy}
- {op: move, from: /spec/template/spec/initContainers, path: /spec/template/spec/containers}
