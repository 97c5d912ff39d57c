# The server: one, with a volume for checkpoints and data files, under a name that survives its pod.
apiVersion: v1
kind: Service
metadata:
  name: laconic-server
  labels: {app: laconic, role: server}
spec:
  clusterIP: None
  # A member needs its name before it is ready.
  publishNotReadyAddresses: true
  selector: {app: laconic, role: server}
  ports:
    - {name: artery, port: 2551}
    - {name: metrics, port: 9551}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: laconic-server
  labels: {app: laconic, role: server}
spec:
  serviceName: laconic-server
  # Exactly one: it is the only writer of its runs. When it dies, the next one has the same volume, and its runs go on.
  replicas: 1
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: laconic, role: server}
  template:
    metadata:
      labels: {app: laconic, role: server}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "9551"
        prometheus.io/path: /metrics
    spec:
      serviceAccountName: laconic
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: server
          image: laconic:0.3.0
          args: [node, --config, /etc/laconic/member/server.conf]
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
          # In the cluster.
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
  volumeClaimTemplates:
    - metadata:
        name: state
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
