# The workers. Each takes part of the slots of a run; when one goes, the next pod gets its slots.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: laconic-worker
  labels: {app: laconic, role: worker}
spec:
  replicas: 4
  # A worker that was replaced must train again before the next one goes; see README.md.
  strategy:
    type: RollingUpdate
    rollingUpdate: {maxUnavailable: 1, maxSurge: 0}
  minReadySeconds: 10
  progressDeadlineSeconds: 3600
  selector:
    matchLabels: {app: laconic, role: worker}
  template:
    metadata:
      labels: {app: laconic, role: worker}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "9551"
        prometheus.io/path: /metrics
    spec:
      # A hint: workers on machines of their own where there are enough.
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {app: laconic, role: worker}
      serviceAccountName: laconic
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: worker
          image: laconic:0.3.0
          args: [node, --config, /etc/laconic/member/worker.conf]
          workingDir: /var/lib/laconic
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
            # Half of the memory limit for the heap, the rest for buffers, threads and code.
            - {name: JDK_JAVA_OPTIONS, value: "-XX:MaxRAMPercentage=50"}
          ports:
            - {name: artery, containerPort: 2551}
            - {name: bulk, containerPort: 2552}
            - {name: management, containerPort: 8558}
            - {name: metrics, containerPort: 9551}
          # In the cluster, and taking part in a run.
          readinessProbe:
            httpGet: {path: /ready, port: metrics}
            periodSeconds: 5
            failureThreshold: 2
          # A member that the others removed ends by itself; this is for a process that hangs.
          livenessProbe:
            httpGet: {path: /alive, port: metrics}
            initialDelaySeconds: 30
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: member, mountPath: /etc/laconic/member, readOnly: true}
            - {name: tls, mountPath: /etc/laconic/tls, readOnly: true}
            - {name: state, mountPath: /var/lib/laconic}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: member, configMap: {name: laconic}}
        - {name: tls, secret: {secretName: laconic-tls, defaultMode: 288}}
        - {name: tmp, emptyDir: {}}
        # Data files that experiments name are sought here too; mount a volume with them instead of this.
        - {name: state, emptyDir: {}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: laconic-worker
  labels: {app: laconic, role: worker}
spec:
  maxUnavailable: 1
  # A worker that is not ready serves nothing and may be evicted.
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels: {app: laconic, role: worker}
