#!/bin/sh
#SBATCH --job-name=synod
#SBATCH --array=1-4
#SBATCH --cpus-per-task=2
#SBATCH --mem=4G
#SBATCH --time=01:00:00
# Stop before the deadline: a task that Slurm kills saves no results.
timeout 50m node_modules/.bin/synod check --time 20m --no-statistics --save \
  --shard "$SLURM_ARRAY_TASK_ID/$SLURM_ARRAY_TASK_COUNT" --costs costs.json \
  --workers "$SLURM_CPUS_PER_TASK" --out "reports/$SLURM_ARRAY_JOB_ID"
