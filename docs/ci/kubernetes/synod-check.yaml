apiVersion: batch/v1
kind: Job
metadata:
  generateName: synod-check-
spec:
  completionMode: Indexed
  completions: 4
  parallelism: 4
  # Do not retry a failed shard, since violations are deterministic, and let the other shards finish.
  backoffLimitPerIndex: 0
  activeDeadlineSeconds: 3600
  podFailurePolicy:
    rules:
      # Losing a cluster node is not a failure of the model, so restart the shard.
      - action: Ignore
        onPodConditions:
          - type: DisruptionTarget
            status: "True"
  template:
    spec:
      restartPolicy: Never
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: check
          image: your-project
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          command: [sh, -c]
          args:
            # A pod that starts late meets the Job's deadline before its own timeout. Only the container's first process
            # then gets SIGTERM, so Synod needs `exec` to save its results.
            - >-
              exec timeout 50m node_modules/.bin/synod check --time 20m --no-statistics
              --shard "$((JOB_COMPLETION_INDEX + 1))/4" --costs costs.json --workers 2 --out "/results/$JOB"
          env:
            - name: JOB
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['batch.kubernetes.io/job-name']
          resources:
            requests: { cpu: "2", memory: 4Gi }
            limits: { cpu: "2", memory: 4Gi }
          volumeMounts:
            - name: results
              mountPath: /results
      volumes:
        - name: results
          persistentVolumeClaim:
            claimName: synod
