# A service that runs in one of three pods, each with the daemon as its sidecar. kustomization.yaml installs it.
apiVersion: v1
kind: Service
metadata:
  name: bellwether
spec:
  clusterIP: None
  # A node is ready when the others hear it. For that, they must find it before it is ready.
  publishNotReadyAddresses: true
  selector:
    app: bellwether
  ports:
    - {name: heartbeat, port: 7101}
    - {name: vote, port: 7102}
    - {name: workers, port: 7103}
    - {name: http, port: 7180}
    - {name: web, port: 8080}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: bellwether
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: bellwether
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: bellwether
spec:
  serviceName: bellwether
  replicas: 3
  # Start all nodes at once. The first one alone has no majority and would never become ready.
  # But a rollout then deletes a pod even while another is down: docs/containers.md#restarting-the-voters.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: bellwether
  template:
    metadata:
      labels:
        app: bellwether
    spec:
      # A leader hands over before it stops, so this must exceed the grace of its work by 10 s.
      terminationGracePeriodSeconds: 30
      # The daemon sees the service die, so the next pod need not wait for the lease.
      shareProcessNamespace: true
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile:
          type: RuntimeDefault
      # Voters that share a host or a zone fail together. Keep them off spot machines, too, as with a nodeSelector.
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          # The voter of a drained host waits for a free host.
          # Without this it would move to the host of another voter, and stay there.
          # A cluster of one or two hosts needs the overlay small-cluster.
          minDomains: 3
          # Hosts that take no such pod do not count.
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels:
              app: bellwether
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          # DoNotSchedule would refuse all hosts that have no zone.
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: bellwether
      initContainers:
        - name: bellwetherd
          image: bellwether:0.17.0
          # A native sidecar: it starts before the service and stops after it.
          restartPolicy: Always
          env:
            - {name: BELLWETHERD_AUTO_RELOAD, value: "true"}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          ports:
            - {name: heartbeat, containerPort: 7101}
            - {name: vote, containerPort: 7102}
            - {name: workers, containerPort: 7103}
            - {name: http, containerPort: 7180}
          # /live does not depend on other pods, so a lost majority restarts no daemon.
          startupProbe:
            httpGet: {path: /live, port: http}
            periodSeconds: 1
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /live, port: http}
            timeoutSeconds: 3
          # A rollout or a drain takes the next pod only when the others hear this one at its new address.
          readinessProbe:
            httpGet: {path: /ready, port: http}
            periodSeconds: 2
            timeoutSeconds: 2
          # No CPU limit, neither here nor for the pod: a throttled daemon loses its lease.
          resources:
            requests: {cpu: 100m, memory: 32Mi}
          volumeMounts:
            - {name: config, mountPath: /etc/bellwether, readOnly: true}
            - {name: keys, mountPath: /etc/bellwether/keys, readOnly: true}
            - {name: state, mountPath: /var/lib/bellwether}
            - {name: run, mountPath: /run/bellwether}
      containers:
        # No probes: the service does not run in the pods that wait, and they must be ready, too. So a rollout does not
        # notice a broken release; upgrade.sh does.
        - name: web
          image: bellwether-web:0.17.0
          # With IPv6, write http://[$(POD_IP)]:8080.
          command: [bellwether, run, --election, web, --restart, --metadata, "url=http://$(POD_IP):8080", --, web]
          env:
            - name: POD_IP
              valueFrom: {fieldRef: {fieldPath: status.podIP}}
          securityContext:
            # Any user will do, because the group of the pod may connect to the daemon.
            runAsUser: 10002
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
          ports:
            - {name: web, containerPort: 8080}
          resources:
            requests: {cpu: 100m, memory: 32Mi}
          volumeMounts:
            - {name: run, mountPath: /run/bellwether}
      volumes:
        - name: config
          configMap: {name: bellwether}
        - name: keys
          secret: {secretName: bellwether-keys, defaultMode: 0440}
        - name: run
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: state
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            # Some storage classes ask for more. Kubernetes refuses a change once the StatefulSet exists.
            storage: 64Mi
