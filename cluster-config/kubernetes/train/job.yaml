# A PyTorch script on three pods, without any other member: kubectl apply -f train/job.yaml. The first pod is the server, too.
# --plaintext trusts whoever reaches these pods: have a network policy, or --tls DIR with certificates that name their addresses.
apiVersion: v1
kind: Service
metadata:
  name: train
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: train}
---
# For the run directory and the workers' state. All pods mount it, so its storage class must offer ReadWriteMany.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: train
spec:
  accessModes: [ReadWriteMany]
  resources:
    requests: {storage: 100Gi}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: train
spec:
  completionMode: Indexed
  completions: 3
  parallelism: 3
  # A pod that fails is replaced, and the others go on. An error of the script, or bad input, ends the job.
  # A pod that has waited in vain for the others, or has lost the first pod, ends with code 3. That costs one of its own retries.
  # A pod on a drained node costs no retry.
  backoffLimitPerIndex: 30
  # The first pod has the result. A pod that is replaced at the end of the run would find nobody to join.
  successPolicy:
    rules: [{succeededIndexes: "0"}]
  podReplacementPolicy: Failed
  podFailurePolicy:
    rules:
      - action: Ignore
        onPodConditions: [{type: DisruptionTarget, status: "True"}]
      - action: FailJob
        onExitCodes: {containerName: train, operator: In, values: [1, 2]}
  template:
    metadata:
      labels: {app: train}
    spec:
      subdomain: train
      restartPolicy: Never
      terminationGracePeriodSeconds: 120
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: {type: RuntimeDefault}
      # A script runs in its own folder, and may write there. The image is read-only, so each pod gets a copy on the volume.
      initContainers:
        - name: copy
          image: train
          command: [cp, -r, /srv/., /work]
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: run, mountPath: /work, subPathExpr: "pod-$(JOB_COMPLETION_INDEX)"}
      containers:
        - name: train
          image: train
          # The first pod finds its full name in its own /etc/hosts, and need not wait for DNS to learn its new address.
          command: [laconic, join, --server, "train-0.train.$(NAMESPACE).svc.cluster.local:2551", --members, "3", --plaintext,
                    --out, /run/train/run, train.py]
          workingDir: /work
          env:
            - {name: NAMESPACE, valueFrom: {fieldRef: {fieldPath: metadata.namespace}}}
            - {name: LACONIC_STATE, value: /run/train/state}
            # A pod may have learnt the address of a first pod that is gone. Its replacement asks DNS again, while the first pod still waits.
            - {name: LACONIC_JOIN_TIMEOUT, value: 2m}
            - {name: LACONIC_METRICS_HOST, value: 0.0.0.0}
            - {name: LACONIC_METRICS_PORT, value: "9551"}
            # For the caches of PyTorch and Hugging Face. PyTorch asks for a user's name, which this user has not.
            - {name: HOME, value: /home/train}
            - {name: USER, value: train}
          ports:
            - {name: metrics, containerPort: 9551}
            # The first pod's worker listens there, beside the server.
            - {name: metrics-worker, containerPort: 9552}
          resources:
            requests: {cpu: "8", memory: 32Gi}
            limits: {memory: 32Gi, nvidia.com/gpu: "1"}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: run, mountPath: /run/train}
            - {name: run, mountPath: /work, subPathExpr: "pod-$(JOB_COMPLETION_INDEX)"}
            - {name: home, mountPath: /home/train}
            - {name: shm, mountPath: /dev/shm}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: run, persistentVolumeClaim: {claimName: train}}
        - {name: home, emptyDir: {}}
        # A container has 64 MB there, too little for a model or a data loader. This counts as the pod's memory.
        - {name: shm, emptyDir: {medium: Memory, sizeLimit: 8Gi}}
        - {name: tmp, emptyDir: {}}
