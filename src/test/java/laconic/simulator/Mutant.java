package laconic.simulator;

import java.util.List;

/** Lists deliberate protocol bugs for mutation testing, each as source lines and their replacement. */
enum Mutant {
    MEETING_KEEPS_ITS_FIRST_LIST(
            "script/worker/Peers.java", "request.isBrief() ? request.of() : request.of().key()", "request.of().key()"),
    MEETING_LEAVES_OUT_A_WORKER(
            "script/worker/Peers.java", "IntStream.range(0, workers)", "IntStream.range(0, workers - 1)"),
    MEETING_DROPS_ITS_NEWEST_LIST("script/worker/KeyedValues.java", "ofRounds.remove()", "ofRounds.removeLast()"),
    CALL_WAITS_FOR_A_LOST_WORKER("script/message/RemoteCalls.java", " && reachable.get(call.peer())", ""),
    CALL_IS_NOT_RETRIED("script/message/RemoteCalls.java", "send(each.getKey(), call, out);", ""),
    DEPARTURE_BEFORE_THE_LAST_NOTE("script/worker/LoopNode.java", "hands.isReported()", "true"),
    DEPARTURE_WITHOUT_A_HANDOVER("script/worker/LoopNode.java", " && node.leave(this)", ""),
    DEPARTURE_NEVER_COMPLETES("script/worker/LoopNode.java", "loop.onLeft();", ""),
    RETURN_AT_THE_END_HIDES_MISSED_STEPS(Target.END_OF_MAIN_JOB, "script/hub/LoopHub.java", "board.onEnd();", ""),
    STOP_WITHOUT_A_CHECKPOINT("script/worker/LoopCheckpoints.java", "return wanted;", "return false;"),
    HUB_IGNORES_CHECKPOINTS("script/hub/LoopHub.java", "node.onCheckpoint(round, this);", ""),
    END_DOES_NOT_WAIT_FOR_THE_REPLICA("script/worker/LoopNode.java", "isSliced && knownToSlices", "false"),
    END_WITHOUT_A_LAST_CHECKPOINT("script/worker/LoopNode.java", "loop.saveLastState(ending.rounds());", ""),
    END_WITH_THE_FIRST_EXIT("script/hub/LoopHub.java", "CompletableFuture.allOf", "CompletableFuture.anyOf"),
    END_WITH_AN_EARLIER_MODEL(
            "script/hub/LoopHub.java", "modelRound = file.round();", "modelRound = file.round() - 1;"),
    END_WITHOUT_THE_LAST_NOTES("script/hub/ScriptExits.java", "board.answer(worker, answer.last(), nanos);", ""),
    END_WITHOUT_THE_MISSED_STEPS(Target.END_OF_MAIN_JOB, "script/hub/LoopHub.java", "board.report(ended);", ""),
    DEALER_KEEPS_A_LOST_WORKERS_NUMBERS("script/deal/Dealer.java", "pool.addAll(numbers);", ""),
    DEALER_IGNORES_A_NEW_PROCESS("script/deal/Dealer.java", "        onLost(worker);\n", ""),
    DEALER_GIVES_UP_A_SILENT_WORKER(
            "script/deal/Dealer.java",
            "hurryEndOfPass(seat, nanos);",
            "seats.values().stream().filter(each -> each.isSilent(heard)).forEach(each -> revoke(each, Long.MAX_VALUE));"
                    + " hurryEndOfPass(seat, nanos);"),
    DEALER_RECALLS_NOTHING("script/deal/Dealer.java", "other.recall(isStalled ? Long.MAX_VALUE : end);", ""),
    DEALER_SETTLES_WHAT_IS_ONLY_DRAWN(
            "script/deal/Dealer.java", "flatMap(each -> each.owned().stream())", "map(each -> each.held)"),
    HAND_HOLDS_WHAT_IT_HAS_DRAWN("script/deal/Hand.java", "sinceNote.forEach(held::remove);", ""),
    HAND_TAKES_AN_OLD_BOARD("script/deal/Hand.java", " || board.count != sent.count", ""),
    HAND_LEAVES_A_PASS_AT_ONCE("script/deal/Hand.java", "if (board.undrawn >= end", "if (sent != null"),
    NO_ACK(
            "node/server/WorkerLink.java",
            "incarnation, round, coins, applied, offers",
            "incarnation, round, coins, -2, offers"),
    EVERY_UPLINK_TAKEN_FOR_ACKNOWLEDGED(
            "node/server/WorkerNode.java", "sent != null && downlink.acknowledged() == sent.round()", "sent != null"),
    ACK_OF_AN_EARLIER_ROUND_TAKEN(
            "node/server/WorkerNode.java",
            "sent != null && downlink.acknowledged() == sent.round()",
            "sent != null && downlink.acknowledged() >= sent.round() - 1"),
    VERSION_ONLY_ACK("node/server/WorkerNode.java", "sent != null && downlink.acknowledged() == sent.round()", """
            sent != null && java.util.stream.IntStream.range(0, streams.ends().size()).anyMatch(
                    s -> streams.ends().get(s) instanceof Proposal
                            && downlink.offers().get(s).version() > streams.ends().get(s).version())"""),
    DOWNLINK_OF_AN_OLDER_INCARNATION_TAKEN(
            "node/server/WorkerNode.java",
            "downlink.incarnation() < incarnation || downlink.round() < Math.max(round, caughtUp)",
            "downlink.round() < Math.max(round, caughtUp)"),
    DOWNLINK_OF_A_NEWER_INCARNATION_TAKEN("node/server/WorkerNode.java", "|| downlink.incarnation() > incarnation", ""),
    STALE_DOWNLINK_TAKEN("node/server/WorkerNode.java", " || downlink.round() < Math.max(round, caughtUp)", ""),
    COIN_NOT_READ("node/server/WorkerNode.java", "streams.setCoins(downlink.coins());", ""),
    LOCALS_NOT_ROLLED_BACK("node/server/WorkerNode.java", "local.settle(counts)", "local.settle(true)"),
    LOCALS_NEVER_SAVED("node/server/WorkerNode.java", "local.settle(counts)", "local.settle(false)"),
    FOLD_AT_ONCE(
            new Change(
                    "replica/Proposal.java",
                    "pendingPayload = payload;",
                    "pendingPayload = payload; if (stream().mode() == Stream.Mode.COMMIT) { fold(pending, payload); }"),
            new Change("replica/Proposal.java", "fold(pending, pendingPayload);", "")),
    UNACKNOWLEDGED_PROPOSAL_FOLDED("replica/Proposal.java", "if (counts && pending", "if (pending"),
    RETURN_WITHOUT_JOINING("node/server/WorkerNode.java", "joining = returning;", "joining = false;"),
    STATE_RETAINED_ON_JOINING(
            "node/server/WorkerNode.java", "        reset();\n        joining = true;", "        joining = true;"),
    WELCOME_OF_ANOTHER_PROCESS_TAKEN(
            "node/server/WorkerNode.java", "joining && welcome.nonce() == nonce &&", "joining &&"),
    JOIN_NOT_REPEATED("node/server/WorkerNode.java", "if (joining && timer.number() == joins)", "if (false)"),
    INCARNATION_IGNORED("node/server/Uplinks.java", "uplink.incarnation() != link.incarnation()", "false"),
    NO_FENCE("node/server/Uplinks.java", "uplink.round() != expected || !open", "!open"),
    NO_DEDUPE_OF_UPLINKS(
            "node/server/Uplinks.java", "uplink.round() != expected || !open", "uplink.round() != expected"),
    UPLINK_OF_THE_DEAD_COUNTED("node/server/Uplinks.java", "forget(worker);", ""),
    NEVER_ASKED_AGAIN("node/server/Downlinks.java", "askAll(late.stream(), true, out);", ""),
    OPENED_AGAIN_BELOW_QUORUM(
            "node/server/Downlinks.java",
            "askAll(late.stream(), true, out);",
            "state.half.open(round.number(), state.asked); askAll(late.stream(), true, out);"),
    CLOSED_BELOW_QUORUM(
            "node/server/Barrier.java",
            "round.counted() >= quorum(round)",
            "round.counted() >= (late ? Math.min(1, quorum(round)) : quorum(round))"),
    RESPONSES_NOT_TRACKED("node/server/ServerState.java", ".recordResponse(uplinks.counts(i))", ".incarnation()"),
    JOIN_NOT_DEDUPED("node/server/WorkerLink.java", "if (nonces.contains(nonce)) {", "if (false) {"),
    NO_SNAPSHOT_AFTER_JOINING("node/server/WorkerLink.java", "needsState = true;", ""),
    SNAPSHOTS_FOR_EVER("node/server/WorkerLink.java", "long now) {\n        needsState = false;", "long now) {"),
    VERSIONS_NOT_ACKNOWLEDGED("node/server/WorkerLink.java", "Math.max(acknowledged[s], uplink.versions()[s])", "0"),
    VERSIONS_ACKNOWLEDGED_WHEN_SENT(
            "node/server/WorkerLink.java",
            "sent[s] = outlet.version();",
            "sent[s] = outlet.version(); acknowledged[s] = sent[s];"),
    RING_TOO_SHORT("replica/Outlet.java", "version() - have > log.size()", "false"),
    INCREMENTS_FOLDED_TWICE("replica/Replica.java", "int k = (int) (version - replay.from())", "int k = 0"),
    GAP_UNNOTICED(
            new Change("replica/Replica.java", "replay.from() > version", "false"),
            new Change(
                    "replica/Replica.java",
                    "int k = (int) (version - replay.from())",
                    "int k = (int) Math.max(0, version - replay.from())"),
            new Change("node/server/ReplicaSync.java", " || end.version() > offer.version()", "")) {
        @Override
        String equivalent() {
            return "no gap follows from messages, and the digest of the same downlink shows one that a defect leaves";
        }
    },
    ACK_RETAINED_OVER_A_JOIN(
            "node/server/WorkerLink.java",
            "        replyOutstanding = false;\n        applied = Message.Downlink.NONE;",
            "        replyOutstanding = false;") {
        @Override
        String equivalent() {
            return "a new incarnation is asked only in rounds above every round that counted before its join";
        }
    },
    REPEAT_COMPUTED_ANEW("node/server/WorkerNode.java", "if (downlink.round() == round) {", "if (false) {"),
    HALF_MADE_STEP_COUNTED(
            "node/server/WorkerNode.java",
            "out)) {\n                settle(false);",
            "out)) {\n                settle(true);"),
    GRADIENT_OF_AN_EARLIER_ROUND_TAKEN(
            new Change("node/StepGradients.java", "if (begun != asking) {", "if (begun == NONE) {"),
            new Change(
                    "node/StepGradients.java", "        begun = NONE;\n", "        begun = waiting ? begun : NONE;\n")),
    STEP_THAT_DID_NOT_COUNT_KEPT_BY_ITS_GRADIENTS(
            "node/server/WorkerNode.java", "gradients.settle(counted);", "gradients.settle(true);") {
        @Override
        Target target() {
            return Target.SNAPSHOTS;
        }
    },
    INCARNATION_IGNORED_WITHOUT_A_BARRIER(
            "node/server/Uplinks.java", "uplink.incarnation() != link.incarnation()", "false") {
        @Override
        Target target() {
            return Target.ASYNCHRONOUS;
        }
    },
    UPLINK_OF_THE_DEAD_COUNTED_WITHOUT_A_BARRIER("node/server/Uplinks.java", "forget(worker);", "") {
        @Override
        Target target() {
            return Target.ASYNCHRONOUS;
        }
    },
    NO_FENCE_WITHOUT_A_BARRIER(
            Target.ASYNCHRONOUS,
            "node/server/ServerNode.java",
            "uplink, expected, waited",
            "uplink, uplink.round(), waited"),
    NO_DEDUPE_WITHOUT_A_BARRIER(
            Target.ASYNCHRONOUS, "node/server/ServerNode.java", "uplink, expected, waited", "uplink, expected, true"),
    SAME_EXCHANGE_FOR_EVER(Target.ASYNCHRONOUS, "node/server/RoundStatistics.java", "numbers[worker]++;", ""),
    NEVER_ASKED_AGAIN_WITHOUT_A_BARRIER(
            Target.ASYNCHRONOUS, "node/server/Downlinks.java", "askAll(late.stream(), true, out);", ""),
    CLOSED_BEFORE_THE_BUFFER_IS_FULL(
            "node/server/BufferedRounds.java", "round.counted() < size", "round.counted() < 1"),
    STALENESS_FROM_THE_BEGINNING(
            Target.ASYNCHRONOUS, "node/server/RoundStatistics.java", "askedAt[worker] = round;", ""),
    STALENESS_NOT_COUNTED(
            Target.ASYNCHRONOUS,
            "node/server/RoundStatistics.java",
            "stalenessMax = Math.max(stalenessMax, (int) (round - askedAt[i]));",
            ""),
    DIGEST_IGNORED("node/server/ReplicaSync.java", "digest != downlink.digest()", "false"),
    ROUND_NOT_LOGGED(
            "node/server/ServerNode.java",
            "hub.checkpointer().logRound(closedRounds, checkpoints::entry, this::save, out);",
            ""),
    EPOCH_NOT_RAISED(
            "node/server/Uplinks.java",
            "Math.max(term, (int) Math.min(Integer.MAX_VALUE, in.size() + 1L))",
            "in.size()"),
    INCARNATIONS_OF_A_LOST_TERM_GIVEN_AGAIN(
            "node/server/WorkerLink.java",
            "Math.max(incarnation, Math.min(term, TERMS_MAX) * INCARNATIONS_PER_TERM) + 1",
            "incarnation + 1"),
    LOST_FOR_EVER(Target.ASYNCHRONOUS, "node/server/Attendance.java", "lost.clear(i);", ""),
    ANSWERS_NOT_LOGGED(
            "node/server/Uplinks.java",
            "payloads ? each : new Increment(each.round(), new byte[0])",
            "new Increment(each.round(), new byte[0])"),
    LINKS_NOT_LOGGED(
            "node/server/Uplinks.java",
            "links[in.worker(links.length)].load(in);",
            "new WorkerLink(in.worker(links.length), ends, laconic.node.RetryBounds.fixed(1)).load(in);"),
    ACK_SENT_BEFORE_THE_LOG_IS_DURABLE("simulator/Simulator.java", "self == n && disk.free() > now", "false"),
    TORN_TAIL_TAKEN("simulator/Disk.java", "checksum(parts.get(last).saved) != parts.get(last).checksum", "false"),
    LOCALS_SAVED_AS_UNKNOWN("replica/Local.java", "known = in.flag();", "known = in.flag() && false;") {
        @Override
        Target target() {
            return Target.SNAPSHOTS;
        }
    },
    DIGEST_NEVER_COUNTED_ANEW("replica/Replica.java", "(version + 1) % VERSIONS_PER_RECOUNT == 0", "false") {
        @Override
        Target target() {
            return Target.FLIPS;
        }
    },
    VECTORS_NOT_SAVED("node/server/ServerStreams.java", "in.state(vector);", "in.vector(vector.copy());"),
    EDGE_FLOW_WITH_THE_CURRENT_COPY(
            "node/gossip/TickingEdge.java", "while (theirs.version() <= tick) {", "while (!arrived.isEmpty()) {"),
    EXCHANGE_NOT_DEDUPED("node/gossip/TickingEdge.java", "long k = received - replay.from()", "long k = 0"),
    REPEAT_NOT_ANSWERED("node/gossip/PeerNode.java", "if (needsResend && !edge.timeout", "if (false && !edge.timeout"),
    REPEATS_ANSWERED_WITHOUT_END("node/gossip/PeerNode.java", " && !edge.timeout.mayBeInFlight(out.nanos())", ""),
    EXCHANGE_NEVER_ACKNOWLEDGED(
            "node/gossip/TickingEdge.java", "acknowledged = Math.max(acknowledged, exchange.acknowledged());", ""),
    EXCHANGE_ACKNOWLEDGED_WHEN_SENT(
            "node/gossip/TickingEdge.java", "sent = own.version();", "sent = own.version(); acknowledged = sent;"),
    EDGE_RING_TOO_SHORT("node/gossip/PeerNode.java", "2 * mixing.period()", "1"),
    INCREMENT_WRITTEN_AGAIN_AFTER_A_WAIT("node/gossip/PeerSteps.java", "if (!written) {", "if (true) {"),
    TICK_NOT_REPEATED("node/gossip/PeerNode.java", "                sendAll(true, out);\n", ""),
    EPOCH_IGNORED_BY_PEERS(
            new Change("node/gossip/PeerNode.java", "gossip.epoch() > epoch.number() || ", ""),
            new Change("node/gossip/PeerNode.java", "gossip.epoch() < epoch.number() || ", "")),
    LATER_EPOCH_TAKEN_AT_ONCE("node/gossip/PeerNode.java", "gossip.epoch() > epoch.number() || ", ""),
    EARLIER_EPOCH_TAKEN("node/gossip/PeerNode.java", "gossip.epoch() < epoch.number() || ", ""),
    GRANT_TO_AN_EARLIER_PROCESS_TAKEN("node/gossip/PeerNode.java", "next.processes()[peer] != process || ", ""),
    GRANT_OF_AN_EARLIER_EPOCH_TAKEN(
            new Change("node/gossip/PeerNode.java", " || next.number() < epoch.number()", ""),
            new Change(
                    "node/gossip/PeerNode.java", "next.number() > epoch.number()", "next.number() != epoch.number()")),
    SUSPENDED_EDGE_KEEPS_ITS_WEIGHT(
            "node/gossip/TickingEdge.java", "return suspended ? 0 : weight(tick);", "return weight(tick);"),
    SUSPENDED_EDGE_STILL_TAKES(
            "node/gossip/PeerNode.java", " || edge.suspended) {\n            return;", ") {\n            return;"),
    SUSPENDED_EDGE_WAITED_FOR(
            "node/gossip/TickingEdge.java", "received <= tick && !suspended && ", "received <= tick && "),
    LOST_NOT_REPORTED("node/gossip/PeerNode.java", "grant.lost().get(edge.neighbour)", "false"),
    WEIGHTS_NOT_RENEWED("node/Epoch.java", "number == 0 ? whole : whole.among(members())", "whole"),
    SCALE_NOT_TAKEN("node/gossip/TickingEdge.java", "epoch.scale() * mixing", "mixing"),
    OLD_PROCESS_COUNTS("node/gossip/Coordinator.java", "newest[peer] = process;", ""),
    REPLACED_PROCESS_NOT_LOST("node/gossip/Coordinator.java", "lose(peer, \"a new process stands for it\", out);", ""),
    RETURN_WITHOUT_A_MARK("node/gossip/CoordinatorNode.java", "members.get(i) && isAbsent(i)", "false"),
    RETURN_KEEPS_WHAT_HAD_ARRIVED("node/gossip/TickingEdge.java", "            arrived.clear();\n", ""),
    RETURN_KEEPS_ITS_VERSION("node/gossip/PeerNode.java", "own.renumber(tick);\n            phase", "phase"),
    RETURN_WITHOUT_RECALL(
            "node/gossip/PeerNode.java", "phase = lacksModel ? Phase.RECALLING : Phase.READY;", "phase = Phase.READY;"),
    OLDEST_COPY_RECALLED(
            "node/gossip/PeerRecovery.java",
            "if (edge.recalled().version() > (best == null ? 0 : best.recalled().version())) {",
            "if (edge.recalled().version() > 0) {") {
        @Override
        String equivalent() {
            return "an older copy is a checkpoint too: it costs a step more and breaks nothing";
        }
    },
    COPY_TAKEN_FOR_HELD("node/gossip/PeerRecovery.java", "edge.begin(held, best", "edge.begin(!edge.suspended, best"),
    RECALLED_COPY_NOT_SHOWN("node/gossip/PeerRecovery.java", "        half.restore(own.now());\n", ""),
    OPENING_WITH_THE_CURRENT_STATE("node/gossip/TickingEdge.java", "if (opening == null) {", "if (true) {"),
    OPENING_FOR_HELD_COPIES(
            "node/gossip/TickingEdge.java", "acknowledged = held ? firstTick : NOTHING;", "acknowledged = firstTick;"),
    RECALL_NOT_REPEATED("node/gossip/PeerNode.java", "            recall(out);\n            proceed(out);\n", ""),
    JOIN_OF_A_PEER_NOT_REPEATED("node/gossip/PeerNode.java", "            onStart(out);\n", ""),
    EPOCH_BEFORE_ALL_PAUSE(
            "node/gossip/CoordinatorNode.java", "live.isEmpty() || !live.equals(paused)", "live.isEmpty()"),
    FLOW_WITH_THE_CURRENT_OWN_VECTOR("node/gossip/AsynchronousPeerNode.java", "edge.mine, edge", "own.now(), edge"),
    EXCHANGE_TAKEN_FOR_ANOTHER(
            "node/gossip/AsynchronousEdge.java",
            "if (meeting.number() != completed || receivedHalf != null) {",
            "if (receivedHalf != null) {"),
    HALF_OF_THE_EXCHANGE_BEFORE_NOT_REPEATED(
            "node/gossip/AsynchronousEdge.java",
            "return meeting.number() == completed - 1 && previousHalf != null;",
            "return false;"),
    HALF_FORGOTTEN_WHEN_GIVEN("node/gossip/AsynchronousEdge.java", "        previousHalf = sentHalf;\n", ""),
    OPEN_HALF_NOT_REPEATED("node/gossip/AsynchronousPeerNode.java", "                    resend(edge, out);\n", ""),
    FLOW_TAKEN_WHILE_A_STEP_WAITS(
            "node/gossip/AsynchronousPeerNode.java", " || steps.isWaiting() || !edge", " || !edge"),
    LAG_NOT_BOUNDED("node/gossip/AsynchronousPeerNode.java", "edge.lag(tick) >= lagMax", "false"),
    EARLIER_ASK_TAKEN("node/gossip/AsynchronousPeerNode.java", "ask.number() > requestNumber", "true"),
    ENDED_WITH_AN_EXCHANGE_OPEN(
            "node/gossip/AsynchronousPeerNode.java",
            " && Arrays.stream(edges).noneMatch(edge -> edge.isWaiting() && !edge.suspended)",
            ""),
    ENDED_BEFORE_BOTH_ENDS_HAVE_TAKEN_AS_MANY(
            "node/gossip/AsynchronousCoordinatorNode.java",
            "reported[i].exchanges()[e] != reported[neighbours[e]].exchanges()[back]",
            "false"),
    EARLIER_PROCESS_ACCEPTED(
            "node/gossip/AsynchronousPeerNode.java", "if (gossip.epoch() < edge.epoch) {", "if (false) {"),
    LATER_PROCESS_IGNORED(
            "node/gossip/AsynchronousPeerNode.java", "if (gossip.epoch() > edge.epoch) {", "if (false) {"),
    ASK_OF_AN_EARLIER_PROCESS_TAKEN(
            "node/gossip/AsynchronousPeerNode.java", "ask.grant().epoch().processes()[peer] == process && ", ""),
    RETURN_TO_THE_FIRST_STEP("node/gossip/AsynchronousPeerNode.java", "        tick = own.version();\n", ""),
    HALF_RETAINED_OVER_A_RETURN(
            "node/gossip/AsynchronousEdge.java", "epoch = since;\n        sentHalf = null;", "epoch = since;"),
    INCREMENTS_FOR_WHO_HAS_LOST_ALL("node/gossip/AsynchronousEdge.java", "        sentVersion = NOTHING;\n", ""),
    LOST_NEIGHBOUR_WAITED_FOR(
            "node/gossip/AsynchronousEdge.java",
            "return suspended ? 0 : tick - lastExchangeTick;",
            "return tick - lastExchangeTick;"),
    LOST_NEIGHBOUR_NOT_ASKED_AGAIN(
            "node/gossip/AsynchronousPeerNode.java",
            "                resend(edge, out);\n                armRetry(out);\n",
            ""),
    NEW_PROCESS_IN_NO_EPOCH("node/gossip/AsynchronousCoordinatorNode.java", "began[i] = epoch.number();", ""),
    RETURN_UNNOTICED("node/gossip/AsynchronousCoordinatorNode.java", "            lost.clear(peer);\n", ""),
    ASSIGNMENT_NOT_REPEATED("node/slice/SlicedHubNode.java", "            assigner.retry(out);\n", ""),
    TERM_OF_A_SLICE_NOT_RAISED(
            "node/slice/SliceAssigner.java", "hosts.get(slice).term() + 1", "hosts.get(slice).term()"),
    ASSIGNMENT_SENT_BEFORE_IT_IS_STORED(
            "node/slice/SliceAssigner.java",
            "        listener.checkpoint(out);\n        retry(out);",
            "        retry(out);"),
    CHECKPOINT_NOT_ADOPTED("node/slice/SliceWorker.java", "        replicas = loaded;\n", ""),
    CHECKPOINT_NOT_WRITTEN("node/slice/ModelCheckpoints.java", "disk.writeLater(state.saved())", "() -> 0"),
    REPLICAS_NOT_RETAINED(
            "node/slice/SliceWorker.java",
            "            replicas = node.replicas();\n            replicaRound",
            "            replicaRound"),
    EARLIER_ASSIGNMENT_TAKEN(
            "node/slice/SlicedNode.java",
            "next.number() > assignment.number()",
            "next.number() != assignment.number()"),
    JOIN_AT_THE_HUB_NOT_REPEATED(
            "node/slice/SlicedNode.java",
            "        if (!assigned || broken != null) {",
            "        if (broken != null) {"),
    WORKER_KEEPS_ITS_LOST_SERVER("node/slice/SlicedNode.java", "            workers.get(s).changeServer();\n", ""),
    PART_NOT_REPEATED("node/slice/SlicedNode.java", "        servers.all().forEach(SliceServer::retry);\n", ""),
    MISSED_STEP_NOT_SKIPPED("node/slice/SliceWorker.java", "            node.skip(this);\n", ""),
    SKIPPED_ROUND_STAYS_OPEN("node/slice/SliceBarrier.java", "return skipped || ", "return "),
    GRADIENT_AT_SLICES_OF_TWO_ROUNDS("node/slice/SharedGradient.java", " && rounds[s] == next", ""),
    EARLY_UPLINK_REPEATS_WHAT_IS_IN_FLIGHT(
            Target.MAIN_JOB, "node/slice/Overlap.java", " && touched[slice].and(spans.get(slice)).isEmpty()", ""),
    EARLY_UPLINK_READS_AFTER_THE_NEXT_REQUEST(
            Target.MAIN_JOB,
            "node/slice/SharedGradient.java",
            "return early.from(offset);",
            "askIfComplete(); return early.from(offset);"),
    DOWNLINK_APPLIED_BEFORE_THE_REPORT(
            Target.MAIN_JOB, "node/slice/SharedGradient.java", "== round && isPending()", "== round && false"),
    DOWNLINK_APPLIED_BEFORE_THE_OTHER_SLICES(
            Target.MAIN_JOB, "node/slice/SharedGradient.java", "+ 1 && overlap.isOpen(rounds[slice])", "+ 1 && false"),
    DOWNLINK_HELD_FOR_A_SLICE_THAT_HAS_PASSED(
            Target.MAIN_JOB, "node/slice/Overlap.java", "if (passed >= round) {", "if (false) {"),
    RELEASE_OF_A_SLICE_NOT_REPEATED(
            "node/slice/SlicedHubNode.java", "                release(slice, part.round(), out);\n", ""),
    MEMBER_NOT_ASKED_AGAIN("actor/rules/OpenRequests.java", "now - each.getValue().at >= RETRY_NANOS", "false"),
    ANSWER_OF_AN_EARLIER_PROCESS_TAKEN(
            "actor/rules/OpenRequests.java", "asked.request instanceof Host host && host.process() != number", "false"),
    ANSWER_TO_AN_EARLIER_TABLE_TAKEN(
            "actor/rules/OpenRequests.java",
            "asked.request instanceof Begin begin && begin.table() != number",
            "false"),
    RELEASED_SLOTS_NOT_MISSED(
            "actor/rules/Placement.java",
            "number == process(member)) {\n            lost",
            "false) {\n            lost"),
    ONLY_THE_RETURNING_PEER_NOTIFIED(
            "actor/rules/Placement.java",
            "terms.peerToPeer() ? roster.confirmedHosts()",
            "false ? roster.confirmedHosts()"),
    PROCESSES_OF_TWO_SERVERS_NUMBERED_ALIKE("actor/rules/Placement.java", "(long) terms.term() << Integer.SIZE", "0"),
    HOSTED_REPLY_NEVER_REPEATED(
            "actor/rules/Hosting.java",
            "if (known.nodes != null) {\n                effects.hosted",
            "if (false) {\n                effects.hosted"),
    EARLIER_TABLE_TAKEN("actor/rules/Hosting.java", "table > known.table", "true"),
    RELEASE_NOT_SENT(
            "actor/rules/Hosting.java",
            "            effects.released(deployment, process);\n            return false;",
            "            return false;"),
    VOTE_NOT_STORED(
            "job/election/Voter.java",
            "store(new Promise(term, promise.entry()));",
            "promise = new Promise(term, promise.entry());"),
    ENTRY_NOT_STORED(
            "job/election/Voter.java",
            "store(new Promise(heartbeat.term(), heartbeat.entry()));",
            "promise = new Promise(heartbeat.term(), heartbeat.entry());"),
    TWO_VOTES_IN_A_TERM("job/election/Voter.java", "term <= promise.term()", "term < promise.term()"),
    OLD_LEADER_OBEYED("job/election/Voter.java", "heartbeat.term() < promise.term() || ", ""),
    OLDEST_ENTRY_ADOPTED(
            "job/election/Support.java", ".max(ReplicatedEntry.OLDEST_FIRST)", ".min(ReplicatedEntry.OLDEST_FIRST)"),
    COMMIT_WITHOUT_MAJORITY("job/election/Leadership.java", "&& entry.voters().isMajority(holders)", ""),
    FORMER_VOTERS_NOT_ASKED("job/election/Voters.java", "(former.isEmpty() || isMajorityOf(former, machines))", "true"),
    DEAF_LEADER_STAYS("job/election/Election.java", " || own.hasLostMajority(now)", ""),
    OLD_CHECKPOINT_BEATS_THE_KEEPERS(
            Target.WHOLE_JOB,
            "job/Restoration.java",
            "trains && kept.round() > own",
            "trains && own == 0 && kept.round() > 0"),
    OLD_BACKUP_REPLACES_A_NEWER_ONE(
            Target.WHOLE_JOB, "job/BackupVersion.java", "!kept.covers(this) || equals(kept) && !isLast", "true"),
    IDLE_LEADER_GETS_NO_BACKUP_AND_IS_SILENT(
            Target.WHOLE_JOB,
            new Change(
                    "job/Backup.java",
                    "return sendsModel.isPresent() && copy.hasBegun()",
                    "return standing.isPresent() && standing.get().role() == Role.LEADER && sendsModel.isPresent() && copy.hasBegun()"),
            new Change(
                    "job/Backup.java",
                    "isSent ? awaitBackup(version, timeout, host.now())",
                    "isSent ? Steps.done(true)")),
    LASTING_ERROR_IS_RETRIED_FOR_A_DAY(
            Target.WHOLE_JOB, "job/KeeperCalls.java", "failure instanceof KeeperPort.Unavailable", "true"),
    SAME_COMMANDS_DO_NOT_CONTINUE_A_STOP(
            Target.WHOLE_JOB,
            "job/Backup.java",
            "job.isStopFinal() ? keeper.status() : keeper.resume()",
            "keeper.status()"),
    OLD_CODE_IS_ADMITTED(
            Target.WHOLE_JOB,
            "job/CodeVersion.java",
            "if (leaders.equals(hash)) {",
            "if (!isOrigin || leaders.equals(hash)) {"),
    BROKEN_RECEPTION_TRAINS(
            Target.WHOLE_JOB,
            "job/Attempts.java",
            "if (!(failure instanceof AttemptsPort.Interrupted)) {",
            "if (phases.is(Phase.RECEIVING)) { install(); return; } else if (false) {"),
    HUNG_LEADER_KEEPS_THE_LEAD(Target.WHOLE_JOB, "job/Term.java", "onHealth(health.check());", ""),
    REMOVED_WORKER_IS_DEALT_STEPS(
            Target.WHOLE_JOB, "script/hub/LoopHub.java", "if (!reachable.get(worker)) {", "if (false) {"),
    SPOILED_STEPS_COUNT_AS_TRAINED(
            Target.WHOLE_JOB,
            "script/deal/Hand.java",
            "returned.add(received.removeLast());",
            "done.add(received.removeLast());"),
    RECALL_NOT_CROSS_CHECKED(
            "node/gossip/PeerRecovery.java", "held && edge.recalled().digest() != best.digest()", "false") {
        @Override
        String equivalent() {
            return "copies of one version are equal in every run of the protocol; a test of the node feeds two that differ";
        }
    };

    /**
     * One replacement.
     *
     * @param file below {@code src/main/java/laconic}
     */
    record Change(String file, String from, String to) {}

    private final List<Change> changes;
    private final Target target;

    Mutant(String file, String from, String to) {
        this(new Change(file, from, to));
    }

    Mutant(Target target, String file, String from, String to) {
        this(target, new Change(file, from, to));
    }

    Mutant(Change... changes) {
        this(null, changes);
    }

    Mutant(Target target, Change... changes) {
        this.target = target;
        this.changes = List.of(changes);
    }

    List<Change> changes() {
        return changes;
    }

    /** Why no run can distinguish this mutant from the protocol; null for those that must be killed. */
    String equivalent() {
        return null;
    }

    /** What it is hunted in: by the file that it changes, unless it says otherwise. */
    Target target() {
        if (target != null) {
            return target;
        }
        String file = changes.get(0).file();
        if (file.startsWith("node/gossip/")) {
            return file.startsWith("node/gossip/Asynchronous") ? Target.EDGES : Target.PEERS;
        }
        if (file.startsWith("node/slice/")) {
            return Target.SLICES;
        }
        if (file.startsWith("actor/rules/")) {
            return Target.PLACEMENT;
        }
        if (file.startsWith("job/election/")) {
            return Target.ELECTION;
        }
        if (file.startsWith("script/")) {
            return file.startsWith("script/deal/") ? Target.DEALER : Target.MAIN_JOB;
        }
        return switch (file) {
            case "node/Epoch.java" -> Target.PEERS;
            case "node/server/BufferedRounds.java" -> Target.ASYNCHRONOUS;
            default -> Target.ROUNDS;
        };
    }

    /** Kinds of runs. */
    enum Target {
        /** Rounds of a server. */
        ROUNDS,
        /** Updates of a server without a barrier. */
        ASYNCHRONOUS,
        /** Ticks of peers. */
        PEERS,
        /** Exchanges of peers without ticks. */
        EDGES,
        /** Runs that resume from a snapshot. */
        SNAPSHOTS,
        /** Rounds with a memory fault. */
        FLIPS,
        /** Slices with the automatic settings, whose workers leave and return. */
        SLICES,
        /** The dealing of steps to workers at their own pace. */
        DEALER,
        /** Training loops and their hub. */
        MAIN_JOB,
        /** The same, with kills in its last seconds. */
        END_OF_MAIN_JOB,
        /** Whole jobs, from their commands to their results. */
        WHOLE_JOB,
        /** The placement of slots on members. */
        PLACEMENT,
        /** The election of a leader. */
        ELECTION
    }
}
