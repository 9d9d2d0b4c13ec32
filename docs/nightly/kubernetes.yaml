# Runs a campaign in three shards, one per pod. Nodes are processes in the pod's unprivileged container.
# Before: build the image with ./schism images --harness, push it to your registry, and set its name below.
# After: schism nightly merge /runs/JOB-NAME/part-*/campaigns/DATE --runs /runs/whole
# Each pod starts from the merged results of earlier campaigns, so that all pods compute the same plan.
apiVersion: batch/v1
kind: Job
metadata:
  name: schism-nightly
spec:
  completions: 3
  parallelism: 3
  completionMode: Indexed
  backoffLimit: 3
  template:
    spec:
      restartPolicy: OnFailure # a restarted pod resumes its shard
      securityContext: {runAsNonRoot: true, runAsUser: 65534, fsGroup: 65534}
      containers:
        - name: schism
          image: registry.example.com/schism/harness:TAG
          command: [sh, -c]
          # Any verdict (0 valid, 1 invalid, 2 unknown) completes the shard; other exit codes cause a retry.
          args:
            - |
              part="/runs/$JOB/part-$JOB_COMPLETION_INDEX"
              if [ -d /runs/whole/campaigns ] && ! [ -d "$part" ]; then
                mkdir -p "$part" && (cd /runs/whole && cp --parents campaigns/*/campaign.jsonl "$part")
              fi
              schism nightly --budget 8h --shard "$((JOB_COMPLETION_INDEX + 1))/3" --runs "$part" || [ $? -le 2 ]
          env:
            - name: JOB
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['job-name']"}}
          resources:
            requests: {cpu: "2", memory: 4Gi}
            limits: {memory: 6Gi}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: runs, mountPath: /runs}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: runs
          persistentVolumeClaim: {claimName: schism-runs} # must be ReadWriteMany
        - name: tmp
          emptyDir: {}
