package laconic.simulator.job;

/** What a search counts, so that it cannot pass by testing nothing. A fault may also wait for one of these. */
enum Episode {
    // The kinds of jobs.
    FIXED_LEADER,
    IDLE_LEADER,
    TOKEN_ONLY,
    OWN_DATA,
    KEEPER,
    PODS,
    SHARED_CODE,

    // The faults.
    CRASH,
    LOST_DISK,
    FULL_DISK,
    HANGING_DISK,
    UNREADABLE_FILES,
    PARTITION,
    OUTAGE,
    FREEZE,
    KEEPER_DOWN,
    STALE_ADDRESS,
    SIGNAL,
    STOP_REQUEST,
    STOP_ON_FULL_DISKS,
    ACCIDENT,
    CORRECTION,
    CRASH_IN_RECEPTION,

    // What the job does.
    RECEPTION,
    RESUMED_RECEPTION,
    CORRECTED_TRAINING,
    TERM,
    TAKEOVER,
    GIVE_UP,
    HANDOVER,
    PLACE_LOST,
    REMOVAL,
    STOP,
    REFUSED_STOP,
    BACKUP,
    RESTORE,
    RETURN_TO_CHECKPOINT,
    ADVICE_FOLLOWED,
    REINSTALL,
    LAST_STEP,
    RESULT,
    FINISH,
    RESULT_AT_KEEPER,
    ALL_CHECKPOINTS_LOST
}
