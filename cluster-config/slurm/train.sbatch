#!/usr/bin/env bash
# Trains train.py, which is in this folder, on three nodes: sbatch train.sbatch
#SBATCH --job-name=train
#SBATCH --nodes=3
#SBATCH --ntasks-per-node=1
#SBATCH --cpus-per-task=8
#SBATCH --mem=32G
#SBATCH --gpus-per-node=1
#SBATCH --time=24:00:00
# A node that fails does not end the job, and a job that Slurm starts again continues the run.
#SBATCH --no-kill
#SBATCH --requeue
#SBATCH --open-mode=append
# Ten minutes before the time limit this script gets a signal, and stops the first machine. The job goes back into the queue only when all
# machines have written their checkpoints, because Slurm would allow them only 30 s.
#SBATCH --signal=B:USR1@600
first=$PWD/.laconic-$SLURM_JOB_ID.pid requeue=
trap 'requeue=yes; kill "$(<"$first")"' USR1
trap : TERM

# The next job may get other nodes. So this folder, and the workers' state in it, must be on a file system that all nodes share.
export LACONIC_STATE=$PWD/laconic-state

# This script runs on the first node, which is the server, too. Jobs that share a node have ports of their own.
srun --cpus-per-task="$SLURM_CPUS_PER_TASK" --no-kill --kill-on-bad-exit=0 --wait=0 \
    bash -c '[[ $SLURM_PROCID != 0 ]] || echo $$ >"$0"; exec "$@"' "$first" \
    laconic join --server "$SLURMD_NODENAME:$((10000 + SLURM_JOB_ID % 10000))" --members "$SLURM_JOB_NUM_NODES" --plaintext train.py &
# The signal interrupts a wait. This script must stay until the machines have written their checkpoints.
while wait $!; code=$?; kill -0 $! 2>/dev/null; do :; done
rm -f -- "$first"
[[ -z $requeue || $code == 0 ]] || scontrol requeue "$SLURM_JOB_ID"
exit "$code"
