package io.schism.ratis.internal.node;

import java.io.IOException;
import java.nio.file.Path;

/** Runs the operations of runbooks that need a {@link StandaloneServer}, by their names. Not thread-safe. */
final class StandaloneChecks {
    private final StorageChecks storage;
    private final StateMachineChecks stateMachine;
    private final ProtocolChecks protocol;
    private final CandidateChecks candidate;
    private final AppenderChecks appender;

    /** Creates checks that each begin by emptying a scratch directory. */
    StandaloneChecks(Path scratch, ScriptedFollowers followers) {
        storage = new StorageChecks(scratch);
        stateMachine = new StateMachineChecks(scratch);
        protocol = new ProtocolChecks(scratch);
        candidate = new CandidateChecks(scratch, followers);
        appender = new AppenderChecks(scratch, followers);
    }

    void run(String operation) throws IOException {
        switch (operation) {
            case "format-and-lock" -> storage.formatAndLock();
            case "choose-directory" -> storage.chooseDirectory();
            case "read-corrupt-segment" -> storage.readCorruptSegment();
            case "reject-worker-settings" -> storage.rejectWorkerSettings();
            case "evict-cache" -> storage.evictCache();
            case "remove-group" -> storage.removeGroup();
            case "snapshot-at-stop" -> storage.snapshotAtStop();
            case "purge-log" -> storage.purgeLog();
            case "await-data-write-and-flush" -> stateMachine.awaitDataWriteAndFlush();
            case "time-out-data-sync" -> stateMachine.timeOutDataSync();
            case "exceed-pending-limits" -> stateMachine.exceedPendingLimits();
            case "time-out-read" -> stateMachine.timeOutRead();
            case "fail-query-and-apply" -> stateMachine.failQueryAndApply();
            case "snapshot-after-apply" -> stateMachine.snapshotAfterApply();
            case "trigger-and-retain-snapshots" -> stateMachine.triggerAndRetainSnapshots();
            case "append-to-segment-cache" -> protocol.appendToSegmentCache();
            case "compose-appends" -> protocol.composeAppends();
            case "decide-votes" -> protocol.decideVotes();
            case "start-as-listener" -> protocol.startAsListener();
            case "await-data-truncate" -> protocol.awaitDataTruncate();
            case "notify-no-leader" -> protocol.notifyNoLeader();
            case "notify-install-snapshot" -> protocol.notifyInstallSnapshot();
            case "install-snapshot-chunks" -> protocol.installSnapshotChunks();
            case "count-vote-results" -> candidate.countVoteResults();
            case "await-higher-priority" -> candidate.awaitHigherPriority();
            case "end-first-election" -> candidate.endFirstElection();
            case "pause-elections" -> candidate.pauseElections();
            case "reject-until-leader-ready" -> appender.rejectUntilLeaderReady();
            case "limit-follower-gap" -> appender.limitFollowerGap();
            case "change-senders-and-listeners" -> appender.changeSendersAndListeners();
            case "handle-notification-replies" -> appender.handleNotificationReplies();
            case "yield-to-highest-priority" -> appender.yieldToHighestPriority();
            case "extend-lease" -> appender.extendLease();
            case "fail-transfer" -> appender.failTransfer();
            case "limit-pending-appends-and-retries" -> appender.limitPendingAppendsAndRetries();
            default -> throw new IllegalArgumentException("unknown operation " + operation);
        }
    }
}
