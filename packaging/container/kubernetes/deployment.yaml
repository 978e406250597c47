# Any number of pods share 24 shards, each with a worker as its sidecar. The voters are the pods of statefulset.yaml.
# docs/containers.md shows how to create the secret. For images in a registry, change the two names here.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: consumer
spec:
  maxUnavailable: 1
  # While the work fails everywhere, no pod is ready. That must not block the drain of a host.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app: consumer
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: consumer
spec:
  # There is no `replicas`: each `kubectl apply` would overwrite the number that you or an autoscaler have set.
  strategy:
    # One new pod at a time tries the work. An old pod stops only when the work has lasted there, also with one replica.
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  # `kubectl rollout status` fails if no new pod becomes ready for so long. Raise this if your pods start slowly.
  progressDeadlineSeconds: 180
  # A pod is ready when a shard has run there for 10 s. Raise this to catch a release that fails later.
  minReadySeconds: 5
  selector:
    matchLabels:
      app: consumer
  template:
    metadata:
      labels:
        app: consumer
    spec:
      # A pod hands over before it stops, so this must exceed the grace of its work by 10 s.
      terminationGracePeriodSeconds: 30
      # The worker sees the service die, so the other pods need not wait for the lease.
      shareProcessNamespace: true
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: consumer
          # The pods that a rollout is about to stop do not count.
          matchLabelKeys: [pod-template-hash]
      initContainers:
        # The worker has the name of the pod.
        - name: bellwetherd
          image: bellwether:0.17.0
          # A native sidecar: it starts before the service and stops after it.
          restartPolicy: Always
          env:
            - {name: BELLWETHERD_CONFIG, value: /etc/bellwether/workers.toml}
            - {name: BELLWETHERD_AUTO_RELOAD, value: "true"}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          ports:
            - {name: http, containerPort: 7180}
          # /live does not depend on the voters, so their failure restarts no worker.
          startupProbe:
            httpGet: {path: /live, port: http}
            periodSeconds: 1
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /live, port: http}
            timeoutSeconds: 3
          # A bad release stops at its first pod. The name is that of --election below.
          readinessProbe:
            httpGet: {path: /ready/orders, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
          # No CPU limit, neither here nor for the pod: a throttled worker loses its lease.
          resources:
            requests: {cpu: 50m, memory: 32Mi}
          volumeMounts:
            - {name: config, mountPath: /etc/bellwether, readOnly: true}
            - {name: run, mountPath: /run/bellwether}
      containers:
        - name: consumer
          image: bellwether-consumer:0.17.0
          command: [bellwether, run, --election, orders, --shards, "24", --restart, --, consumer]
          env:
            # The reading commands, such as `bellwether why`, ask a voter.
            # `names` in settings.toml must list the host name of this URL.
            - {name: BELLWETHER_URL, value: "http://bellwether:7180"}
          securityContext:
            # Any user will do, because the group of the pod may connect to the worker.
            runAsUser: 10002
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          resources:
            requests: {cpu: 50m, memory: 32Mi}
          volumeMounts:
            - {name: run, mountPath: /run/bellwether}
      volumes:
        - name: config
          secret:
            secretName: bellwether-workers
            defaultMode: 0440
            items:
              - {key: workers.toml, path: workers.toml}
              - {key: workers.secret, path: keys/workers.secret}
        - name: run
          emptyDir: {}
