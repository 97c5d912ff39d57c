# One run: the experiment, and the client that brings it. The pod is a member of the cluster while the run lasts, but no contact
# point: it has no discovery.
apiVersion: v1
kind: ConfigMap
metadata:
  name: laconic-experiment
  labels: {app: laconic}
data:
  first.conf: |
    name = first, seed = 1, workers = 20
    problem { type = logistic, data { type = synthetic, rows = 2000, features = 100 }, l2 = 1e-3 }
    method { type = mcm, step = theory, up { type = qsgd, levels = 4 }, down { type = qsgd, levels = 4 } }
    participation { quorum = 0.5, deadline = auto }
    stop { rounds = 2000 }
---
apiVersion: batch/v1
kind: Job
metadata:
  name: laconic-submit
  labels: {app: laconic, role: client}
spec:
  # A deleted pod is replaced, and follows the same run. The script's own exit codes are final.
  backoffLimit: 6
  podFailurePolicy:
    rules:
      - {action: FailJob, onExitCodes: {operator: NotIn, values: [137, 143]}}
  template:
    metadata:
      # With "app: laconic" the others would take it for a contact point; the network policy lets it in by a rule of its own.
      labels: {app: laconic-client}
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: submit
          image: laconic:0.3.0
          command:
            - sh
            - -c
            - |
              # The run has this Job's ID in its name. So each attempt sees whether the server has the run already.
              name=first-${JOB_UID%%-*}
              out=/var/lib/laconic/$name
              for attempt in `seq 30`; do
                [ "$attempt" = 1 ] || sleep 10
                runs=`laconic runs "$@"` || continue
                case $runs in
                  *" $name "*) ;;
                  *) laconic submit /etc/laconic/experiment/first.conf --set "name=$name" --members 4 --detach "$@" || {
                       # A refusal is final, unless the server has gone meanwhile.
                       [ $? = 2 ] && laconic runs "$@" >/dev/null && exit 2
                       continue
                     } ;;
                esac
                rm -rf "$out"
                laconic runs "$name" --out "$out" "$@" && exit
                code=$?
                # A run that can go on leaves a checkpoint folder.
                [ -e "$out/summary.json" ] && [ ! -e "$out/checkpoint" ] && exit "$code"
              done
              echo "this Job gives up after $attempt attempts; laconic runs says whether the cluster has the run $name" >&2
              exit 3
            - submit
          args:
            - --cluster
            - laconic-server-0.laconic-server.$(POD_NAMESPACE).svc.cluster.local:2551
            - --tls
            - /etc/laconic/tls
            - --host-domain
            - $(POD_NAMESPACE).pod.cluster.local
          env:
            - {name: POD_NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: JOB_UID, valueFrom: {fieldRef: {fieldPath: "metadata.labels['batch.kubernetes.io/controller-uid']"}}}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: experiment, mountPath: /etc/laconic/experiment, readOnly: true}
            - {name: tls, mountPath: /etc/laconic/tls, readOnly: true}
            - {name: run, mountPath: /var/lib/laconic}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: experiment, configMap: {name: laconic-experiment}}
        - {name: tls, secret: {secretName: laconic-tls, defaultMode: 288}}
        # A persistent volume instead keeps the run directory.
        - {name: run, emptyDir: {}}
        - {name: tmp, emptyDir: {}}
