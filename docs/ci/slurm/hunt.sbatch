#!/bin/sh
#SBATCH --job-name=synod-hunt
#SBATCH --array=1-4
#SBATCH --cpus-per-task=1
#SBATCH --mem=4G
#SBATCH --time=01:00:00
# Outlive the SIGTERM of a cancellation, so that the task lasts until Synod has saved its results.
trap : TERM
# The ID of the array is a seed that all shards share, and that changes with every hunt.
node_modules/.bin/synod simulate --time 50m --seed "$SLURM_ARRAY_JOB_ID" "$@" \
  --shard "$SLURM_ARRAY_TASK_ID/$SLURM_ARRAY_TASK_COUNT" \
  --workers "$SLURM_CPUS_PER_TASK" --out "reports/$SLURM_ARRAY_JOB_ID"
code=$?
# Stop the other shards after a violation (1) or an error (2). An inconclusive shard (3) is no reason to stop them.
if [ "$code" = 1 ] || [ "$code" = 2 ]; then
  others=$(seq "$SLURM_ARRAY_TASK_COUNT" | grep -vx "$SLURM_ARRAY_TASK_ID" | paste -s -d , -)
  [ -z "$others" ] || scancel "${SLURM_ARRAY_JOB_ID}_[$others]"
fi
exit "$code"
