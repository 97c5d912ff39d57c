#!/usr/bin/env bash
# Trains train.py, which is in this folder, on three nodes. All nodes must share the folder.
#
#   sbatch train.sbatch                           begins a run
#   LACONIC_RUN=slurm-1234 sbatch train.sbatch    continues the run of job 1234, which was cancelled or has failed
#
#SBATCH --job-name=train
#SBATCH --nodes=3
#SBATCH --ntasks-per-node=1
#SBATCH --cpus-per-task=8
#SBATCH --mem=32G
#SBATCH --gpus-per-node=1
#SBATCH --time=24:00:00
# When a node fails, Slurm requeues the job, and the run continues. Do not add --no-kill: the tasks would end with the first node, and
# the job would keep the other nodes until its time limit.
#SBATCH --requeue
#SBATCH --open-mode=append
# Ten minutes before the time limit this script stops the run, because Slurm would allow only 30 s for the checkpoints.
#SBATCH --signal=B:USR1@600
restarts_max=30

export LACONIC_RUN=${LACONIC_RUN:-slurm-$SLURM_JOB_ID} LACONIC_STATE=$PWD/laconic-state
advice="LACONIC_RUN=$LACONIC_RUN sbatch train.sbatch continues the run"
if ((${SLURM_RESTART_COUNT:-0} > restarts_max)); then
    echo "this job was requeued more than $restarts_max times, and gives up; $advice" >&2
    exit 3
fi

# The first job in this folder makes the secret. If several begin at once, only one link succeeds.
if [[ -z ${LACONIC_SECRET:-} ]]; then
    mkdir -p -- "$LACONIC_STATE" && new=$(mktemp "$LACONIC_STATE/secret.XXXXXX") || exit 2
    od -An -N16 -tx1 /dev/urandom | tr -d ' \n' >"$new" && ln -- "$new" "$LACONIC_STATE/secret" 2>/dev/null
    rm -- "$new"
    LACONIC_SECRET=$(<"$LACONIC_STATE/secret") || exit 2
    export LACONIC_SECRET
fi

# A proxy for downloads must not stand between the nodes.
no_proxy=$(scontrol show hostnames | paste -sd, -),${no_proxy:-${NO_PROXY:-}}
export no_proxy=${no_proxy%,}

# A run that has no leader by now would have none the next time either. So it is not requeued.
# The time limit would end the run anyway, so the stop is forced.
stopped=
trap 'if laconic stop --force; then stopped=yes; else scancel --signal=TERM "$SLURM_JOB_ID"; fi' USR1
trap : TERM

srun --export=ALL --cpus-per-task="$SLURM_CPUS_PER_TASK" --kill-on-bad-exit=0 --wait=0 \
    laconic join --out "runs/$LACONIC_RUN" train.py &
# A signal interrupts a wait. This script must stay until the machines have written their checkpoints.
while kill -0 $! 2>/dev/null; do wait $!; done
wait $!
code=$?

if [[ -n $stopped ]] && ((code > 2)) && scontrol requeue "$SLURM_JOB_ID"; then
    exit "$code"
fi
((code == 0)) || echo "unless the run has finished, or Slurm requeues this job, $advice" >&2
exit "$code"
