package io.schism.ratis.internal.node;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The runbooks whose operations each start a {@link StandaloneServer}. */
public final class StandaloneChecks {
    private static final Map<String, List<Operation>> RUNBOOKS = Map.ofEntries(
            runbook(
                    "administration",
                    new Operation("overlap-pending-requests", AdministrationChecks::overlapPendingRequests),
                    new Operation("expire-pending-requests", AdministrationChecks::expirePendingRequests)),
            runbook(
                    "admission",
                    new Operation("append-or-cancel-transaction", TransactionChecks::appendOrCancelTransaction),
                    new Operation("close-before-add-pending-request", TransactionChecks::closeBeforeAddPendingRequest),
                    new Operation("get-transaction-context", TransactionChecks::getTransactionContext),
                    new Operation("skip-query-for-dummy-read", ClientRequestChecks::skipQueryForDummyRead),
                    new Operation("assert-group-and-running-state", DivisionChecks::assertGroupAndRunningState),
                    new Operation("assert-entries", DivisionChecks::assertEntries),
                    new Operation("skip-committed-entries", DivisionChecks::skipCommittedEntries)),
            runbook(
                    "appender",
                    new Operation("reject-until-leader-ready", AppenderChecks::rejectUntilLeaderReady),
                    new Operation("limit-follower-gap", AppenderChecks::limitFollowerGap),
                    new Operation("change-senders-and-listeners", AppenderChecks::changeSendersAndListeners),
                    new Operation("handle-notification-replies", AppenderChecks::handleNotificationReplies),
                    new Operation("yield-to-highest-priority", AppenderChecks::yieldToHighestPriority),
                    new Operation("extend-lease", AppenderChecks::extendLease),
                    new Operation("fail-transfer", AppenderChecks::failTransfer),
                    new Operation("limit-pending-appends-and-retries", AppenderChecks::limitPendingAppendsAndRetries),
                    new Operation("reset-next-index-for-inconsistency", AppenderChecks::resetNextIndexForInconsistency),
                    new Operation("stall-until-stream-is-ready", AppenderChecks::stallUntilStreamIsReady),
                    new Operation("sleep-remaining-wait-time", AppenderChecks::sleepRemainingWaitTime),
                    new Operation("install-snapshot-after-refusal", AppenderChecks::installSnapshotAfterRefusal),
                    new Operation("restart-log-appender-daemon", AppenderChecks::restartLogAppenderDaemon)),
            runbook(
                    "ballots",
                    new Operation("recognize-leaders-and-candidates", VoterModel::recognizeLeadersAndCandidates),
                    new Operation("require-non-empty-log", CandidateChecks::requireNonEmptyLog),
                    new Operation("fail-to-persist-metadata", DivisionChecks::failToPersistMetadata),
                    new Operation("inherit-raft-conf", CandidateChecks::inheritRaftConf)),
            runbook(
                    "blocking",
                    new Operation(
                            "catch-up-with-blocking-appender",
                            Testbed.withBlockingAppender(LeaderModel::catchUpWithBlockingAppender)),
                    new Operation(
                            "run-default-log-appender",
                            Testbed.withBlockingAppender(AppenderChecks::runDefaultLogAppender))),
            runbook(
                    "cache",
                    new Operation("evict-cache", CacheChecks::evictCache),
                    new Operation("evict-beside-followers", CacheChecks::evictBesideFollowers),
                    new Operation("evict-unapplied-segments", CacheChecks::evictUnappliedSegments),
                    new Operation("keep-unflushed-segments", CacheChecks::keepUnflushedSegments),
                    new Operation("load-damaged-segment", CacheChecks::loadDamagedSegment),
                    new Operation("reload-with-corruption-policy", CacheChecks::reloadWithCorruptionPolicy),
                    new Operation("purge-up-to-follower-commit", CacheChecks::purgeUpToFollowerCommit),
                    new Operation("expire-retry-cache", CacheChecks::expireRetryCache),
                    new Operation("evict-cache-by-size", CacheChecks::evictCacheBySize)),
            runbook(
                    "catch-up",
                    new Operation("catch-up-with-chunks", LeaderModel::catchUpWithChunks),
                    new Operation("catch-up-with-notifications", LeaderModel::catchUpWithNotifications)),
            runbook(
                    "division",
                    new Operation(
                            "query-cache-after-truncated-log-entry", DivisionChecks::queryCacheAfterTruncatedLogEntry),
                    new Operation("report-log-info-and-statistics", DivisionChecks::reportLogInfoAndStatistics),
                    new Operation("reply-with-read-exception", DivisionChecks::replyWithReadException),
                    new Operation("take-snapshot-async", DivisionChecks::takeSnapshotAsync),
                    new Operation("check-inconsistent-append-entries", DivisionChecks::checkInconsistentAppendEntries),
                    new Operation("recognize-candidate", DivisionChecks::recognizeCandidate),
                    new Operation(
                            "wait-after-lost-majority-heartbeats", DivisionChecks::waitAfterLostMajorityHeartbeats),
                    new Operation("assert-life-cycle-state", DivisionChecks::assertLifeCycleState)),
            runbook(
                    "election",
                    new Operation("count-vote-results", CandidateChecks::countVoteResults),
                    new Operation("await-higher-priority", CandidateChecks::awaitHigherPriority),
                    new Operation("end-first-election", CandidateChecks::endFirstElection),
                    new Operation("pause-elections", CandidateChecks::pauseElections),
                    new Operation("start-in-both-confs", CandidateChecks::startInBothConfs),
                    new Operation("count-joint-votes-and-single-mode", CandidateChecks::countJointVotesAndSingleMode)),
            runbook(
                    "election-timer",
                    new Operation("update-last-rpc-time", ElectionTimerChecks::updateLastRpcTime),
                    new Operation("await-outstanding-op", ElectionTimerChecks::awaitOutstandingOp),
                    new Operation("ask-for-votes-after-timeout", ElectionTimerChecks::askForVotesAfterTimeout),
                    new Operation("pass-in-single-mode", ElectionTimerChecks::passInSingleMode),
                    new Operation("end-step-down-wait-time", ElectionTimerChecks::endStepDownWaitTime),
                    new Operation("shut-down-if-not-in-conf", ElectionTimerChecks::shutDownIfNotInConf)),
            runbook(
                    "failures",
                    new Operation("stop-updater-after-exception", ContainmentChecks::stopUpdaterAfterException),
                    new Operation("fail-snapshot", ContainmentChecks::failSnapshot),
                    new Operation("fail-log-worker", ContainmentChecks::failLogWorker),
                    new Operation("reject-state-machine-data", ContainmentChecks::rejectStateMachineData),
                    new Operation("fill-task-queue", ContainmentChecks::fillTaskQueue),
                    new Operation("step-down-for-later-term", ContainmentChecks::stepDownForLaterTerm),
                    new Operation("wait-for-failed-reply", ContainmentChecks::waitForFailedReply),
                    new Operation("fail-pending-requests-at-close", ContainmentChecks::failPendingRequestsAtClose),
                    new Operation("shut-down-threads", ContainmentChecks::shutDownThreads)),
            runbook(
                    "files",
                    new Operation("read-partial-entry", FileChecks::readPartialEntry),
                    new Operation("damage-each-field", FileChecks::damageEachField),
                    new Operation("persist-metadata", FileChecks::persistMetadata),
                    new Operation("refuse-unusable-storage", FileChecks::refuseUnusableStorage),
                    new Operation("find-and-clean-up-snapshots", FileChecks::findAndCleanUpSnapshots)),
            runbook(
                    "follower-reads",
                    new Operation("reply-to-read-index-in-each-role", FollowerReadChecks::replyToReadIndexInEachRole),
                    new Operation("wait-to-advance-to-read-index", FollowerReadChecks::waitToAdvanceToReadIndex),
                    new Operation("fail-reads-during-installation", FollowerReadChecks::failReadsDuringInstallation),
                    new Operation("read-after-latest-write-index", FollowerReadChecks::readAfterLatestWriteIndex)),
            runbook(
                    "groups",
                    new Operation("interleave-log-writes", GroupChecks::interleaveLogWrites),
                    new Operation("interleave-snapshot-chunks", GroupChecks::interleaveSnapshotChunks),
                    new Operation("add-remove-and-recover-groups", GroupChecks::addRemoveAndRecoverGroups)),
            runbook(
                    "leader-events",
                    new Operation(
                            "update-commit-before-configuration", LeaderEventChecks::updateCommitBeforeConfiguration),
                    new Operation("submit-step-down-behind-events", LeaderEventChecks::submitStepDownBehindEvents),
                    new Operation("commit-after-appender-restart", LeaderEventChecks::commitAfterAppenderRestart),
                    new Operation("check-progress-and-fail-staging", LeaderEventChecks::checkProgressAndFailStaging),
                    new Operation("check-peers-during-own-removal", LeaderEventChecks::checkPeersDuringOwnRemoval),
                    new Operation(
                            "check-leadership-beside-listener", LeaderEventChecks::checkLeadershipBesideListener)),
            runbook(
                    "leader-state",
                    new Operation(
                            "fail-read-index-listeners-at-step-down",
                            LeaderStateChecks::failReadIndexListenersAtStepDown),
                    new Operation(
                            "acquire-and-release-pending-bytes", LeaderStateChecks::acquireAndReleasePendingBytes),
                    new Operation("check-peers-for-yielding-leader", LeaderStateChecks::checkPeersForYieldingLeader),
                    new Operation("require-old-and-new-majority", LeaderStateChecks::requireOldAndNewMajority),
                    new Operation(
                            "check-staging-and-change-majority", LeaderStateChecks::checkStagingAndChangeMajority),
                    new Operation(
                            "transfer-on-follower-append-entries-reply",
                            LeaderStateChecks::transferOnFollowerAppendEntriesReply),
                    new Operation("receive-stale-heartbeat-ack", LeaderStateChecks::receiveStaleHeartbeatAck),
                    new Operation("wait-until-conf-is-committed", LeaderStateChecks::waitUntilConfIsCommitted)),
            runbook(
                    "log",
                    new Operation("queue-tasks-in-each-flush-mode", LogModel::queueTasksInEachFlushMode),
                    new Operation("update-commit-and-snapshot-index", LogChecks::updateCommitAndSnapshotIndex),
                    new Operation("recover-last-metadata-entry", LogChecks::recoverLastMetadataEntry),
                    new Operation("purge-around-preserved-entries", LogChecks::purgeAroundPreservedEntries),
                    new Operation("read-missing-state-machine-data", LogChecks::readMissingStateMachineData)),
            runbook(
                    "log-worker",
                    new Operation("flush-at-force-sync-num", LogWorkerChecks::flushAtForceSyncNum),
                    new Operation("complete-write-after-flush", LogWorkerChecks::completeWriteAfterFlush),
                    new Operation("combine-write-with-data", LogWorkerChecks::combineWriteWithData),
                    new Operation("roll-and-truncate-during-flush", LogWorkerChecks::rollAndTruncateDuringFlush),
                    new Operation("limit-queued-bytes", LogWorkerChecks::limitQueuedBytes),
                    new Operation("fail-truncate-log", LogWorkerChecks::failTruncateLog),
                    new Operation("ignore-obsolete-failure", LogWorkerChecks::ignoreObsoleteFailure),
                    new Operation("close-during-write", LogWorkerChecks::closeDuringWrite),
                    new Operation("link-received-stream", LogWorkerChecks::linkReceivedStream)),
            runbook(
                    "paused-requests",
                    new Operation("race-to-add-watch", RaceChecks::raceToAddWatch),
                    new Operation("race-to-get-read-index", RaceChecks::raceToGetReadIndex),
                    new Operation("race-to-add-pending-request", RaceChecks::raceToAddPendingRequest)),
            runbook(
                    "peer-service",
                    new Operation(
                            "handle-error-of-each-call",
                            PeerServiceChecks.of(PeerServiceChecks::handleErrorOfEachCall)),
                    new Operation("reply-in-order", PeerServiceChecks.of(PeerServiceChecks::replyInOrder)),
                    new Operation(
                            "replace-resent-entries", PeerServiceChecks.of(PeerServiceChecks::replaceResentEntries)),
                    new Operation(
                            "set-configuration-from-snapshot",
                            PeerServiceChecks.of(PeerServiceChecks::setConfigurationFromSnapshot)),
                    new Operation(
                            "report-installed-index", PeerServiceChecks.of(PeerServiceChecks::reportInstalledIndex))),
            runbook(
                    "protocol",
                    new Operation("append-to-segment-cache", ProtocolChecks::appendToSegmentCache),
                    new Operation("compose-appends", ProtocolChecks::composeAppends),
                    new Operation("decide-votes", ProtocolChecks::decideVotes),
                    new Operation("start-as-listener", ProtocolChecks::startAsListener),
                    new Operation("await-data-truncate", ProtocolChecks::awaitDataTruncate),
                    new Operation("notify-no-leader", ProtocolChecks::notifyNoLeader),
                    new Operation("notify-install-snapshot", ProtocolChecks::notifyInstallSnapshot),
                    new Operation("install-snapshot-chunks", ProtocolChecks::installSnapshotChunks),
                    new Operation("reset-chunk-call-id", ProtocolChecks::resetChunkCallId),
                    new Operation(
                            "notify-state-machine-of-unknown-leader",
                            ProtocolChecks::notifyStateMachineOfUnknownLeader)),
            runbook(
                    "quorum",
                    new Operation("count-old-and-new-majority", QuorumModel::countOldAndNewMajority),
                    new Operation("update-watch-indexes", WatchModel::updateWatchIndexes),
                    new Operation("handle-watch-timeout", WatchModel::handleWatchTimeout)),
            runbook(
                    "read-index",
                    new Operation("get-read-index-and-flush-replies", LeaderReadChecks::getReadIndexAndFlushReplies),
                    new Operation("skip-heartbeat-check", LeaderReadChecks::skipHeartbeatCheck),
                    new Operation(
                            "receive-invalid-heartbeat-acks",
                            Testbed.withBlockingAppender(LeaderReadChecks::receiveInvalidHeartbeatAcks)),
                    new Operation("extend-lease-with-majority-ack", LeaderReadChecks::extendLeaseWithMajorityAck)),
            runbook(
                    "requests",
                    new Operation("reply-to-each-request-type", ClientRequestChecks::replyToEachRequestType),
                    new Operation("stream-message-in-parts", ClientRequestChecks::streamMessageInParts),
                    new Operation("add-existing-peer", ClientRequestChecks::addExistingPeer),
                    new Operation("retry-under-successive-leaders", ClientRequestChecks::retryUnderSuccessiveLeaders)),
            runbook(
                    "restore",
                    new Operation("append-after-installed-chunks", ProtocolChecks::appendAfterInstalledChunks),
                    new Operation("append-after-notified-snapshots", ProtocolChecks::appendAfterNotifiedSnapshots)),
            runbook(
                    "segments",
                    new Operation("analyze-and-recover-storage", SegmentChecks::analyzeAndRecoverStorage),
                    new Operation("verify-header-and-terminator", SegmentChecks::verifyHeaderAndTerminator),
                    new Operation("decode-entries-and-load-segments", SegmentChecks::decodeEntriesAndLoadSegments),
                    new Operation("append-metadata-and-open", SegmentChecks::appendMetadataAndOpen),
                    new Operation("purge-segment-files", SegmentChecks::purgeSegmentFiles),
                    new Operation("read-entry-with-data-and-headers", SegmentChecks::readEntryWithDataAndHeaders),
                    new Operation("link-stream-in-write-log", SegmentChecks::linkStreamInWriteLog),
                    new Operation("check-log-state-after-close", SegmentChecks::checkLogStateAfterClose)),
            runbook(
                    "senders",
                    new Operation("send-heartbeats", SenderChecks::sendHeartbeats),
                    new Operation("time-out-append-request", SenderChecks::timeOutAppendRequest),
                    new Operation("extend-lease-from-send-time", SenderChecks::extendLeaseFromSendTime),
                    new Operation("retry-unreadable-snapshot", SnapshotTransfer::retryUnreadableSnapshot),
                    new Operation("transfer-snapshot-files", SnapshotTransfer.of(/* inOwnDirectory= */ true)),
                    new Operation(
                            "send-blocking-heartbeats", Testbed.withBlockingAppender(SenderChecks::sendHeartbeats)),
                    new Operation(
                            "handle-blocking-replies",
                            Testbed.withBlockingAppender(SenderChecks::handleBlockingReplies)),
                    new Operation(
                            "transfer-files-with-blocking-appender",
                            Testbed.withBlockingAppender(SnapshotTransfer.of(/* inOwnDirectory= */ false)))),
            runbook(
                    "state-machine",
                    new Operation("await-data-write-and-flush", StateMachineChecks::awaitDataWriteAndFlush),
                    new Operation("exceed-data-sync-timeout", StateMachineChecks::exceedDataSyncTimeout),
                    new Operation("exceed-pending-limits", StateMachineChecks::exceedPendingLimits),
                    new Operation("round-up-pending-bytes", StateMachineChecks::roundUpPendingBytes),
                    new Operation("exceed-read-timeout", StateMachineChecks::exceedReadTimeout),
                    new Operation("fail-query-and-apply", StateMachineChecks::failQueryAndApply),
                    new Operation("take-snapshot-with-invalid-index", StateMachineChecks::takeSnapshotWithInvalidIndex),
                    new Operation("snapshot-after-apply", StateMachineChecks::snapshotAfterApply),
                    new Operation("trigger-and-retain-snapshots", StateMachineChecks::triggerAndRetainSnapshots),
                    new Operation("stop-and-join-updater", StateMachineChecks::stopAndJoinUpdater)),
            runbook(
                    "storage",
                    new Operation("format-and-lock", StorageChecks::formatAndLock),
                    new Operation("choose-directory", StorageChecks::chooseDirectory),
                    new Operation("skip-unusable-volumes", StorageChecks::skipUnusableVolumes),
                    new Operation("read-corrupt-segment", StorageChecks::readCorruptSegment),
                    new Operation("reject-worker-settings", StorageChecks::rejectWorkerSettings),
                    new Operation("apply-corruption-policy", StorageChecks::applyCorruptionPolicy),
                    new Operation("remove-group", StorageChecks::removeGroup),
                    new Operation("snapshot-at-stop", StorageChecks::snapshotAtStop),
                    new Operation("purge-log", StorageChecks::purgeLog)));

    private record Operation(String name, Testbed.Check check) {}

    private StandaloneChecks() {}

    private static Map.Entry<String, List<Operation>> runbook(String name, Operation... operations) {
        return Map.entry(name, List.of(operations));
    }

    /** Returns the names of each runbook's operations, in order. */
    public static Map<String, List<String>> operations() {
        Map<String, List<String>> names = new HashMap<>();
        RUNBOOKS.forEach((runbook, operations) ->
                names.put(runbook, operations.stream().map(Operation::name).toList()));
        return names;
    }

    static void run(String name, Testbed testbed) throws IOException {
        RUNBOOKS.values().stream()
                .flatMap(List::stream)
                .filter(operation -> operation.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("unknown operation " + name))
                .check()
                .run(testbed);
    }
}
