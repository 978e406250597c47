# Three nodes, bellwether-0 to bellwether-2, that find each other by the names of a headless service: docs/containers.md.
apiVersion: v1
kind: Service
metadata:
  name: bellwether
spec:
  clusterIP: None
  # A node is ready when it knows a leader. For that, the other nodes must find it before it is ready.
  publishNotReadyAddresses: true
  selector:
    app: bellwether
  ports:
    - {name: heartbeat, port: 7101}
    - {name: vote, port: 7102}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: bellwether
spec:
  serviceName: bellwether
  replicas: 3
  # Start all nodes at once. The first one alone has no majority and would never become ready.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: bellwether
  template:
    metadata:
      labels:
        app: bellwether
    spec:
      # Longer than handover_timeout, because a leader hands over before it stops.
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          # Prefer different hosts, because voters on one host fail together.
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app: bellwether
      containers:
        - name: bellwetherd
          image: bellwether
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          ports:
            - {name: heartbeat, containerPort: 7101}
            - {name: vote, containerPort: 7102}
          readinessProbe:
            exec:
              command: [bellwether, status, --ready]
            periodSeconds: 5
          resources:
            requests:
              cpu: 50m
              memory: 32Mi
          volumeMounts:
            - {name: mesh, mountPath: /etc/bellwether, readOnly: true}
            - {name: state, mountPath: /var/lib/bellwether}
            - {name: run, mountPath: /run/bellwether}
        # Add your containers here. To follow the leader or to lead, they mount the volume `run`, not a socket in it.
      volumes:
        # mesh.toml, and the keys in its secret_key_dir.
        - name: mesh
          projected:
            defaultMode: 0440
            sources:
              - configMap:
                  name: bellwether
              - secret:
                  name: bellwether-keys
                  items:
                    - {key: bellwether-0.secret, path: keys/bellwether-0.secret}
                    - {key: bellwether-1.secret, path: keys/bellwether-1.secret}
                    - {key: bellwether-2.secret, path: keys/bellwether-2.secret}
        - name: run
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: state
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 64Mi
