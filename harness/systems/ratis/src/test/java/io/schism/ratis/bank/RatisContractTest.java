package io.schism.ratis.bank;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.application.ReplicaFailure;
import io.schism.base.spi.file.DirectoryTree;
import io.schism.checkers.Verdict;
import io.schism.ratis.Ratis;
import io.schism.workloads.memory.Bug;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.FileListSnapshotInfo;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Seeds one violation of each rule. No server runs. */
class RatisContractTest {
    private static final class Violating extends Bank {
        private final String rule;

        Violating(String rule) {
            super(Bug.NONE);
            this.rule = rule;
        }

        @Override
        public synchronized CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            return rule.equals("null-future") ? null : super.applyTransaction(transaction);
        }

        @Override
        public LifeCycle.State getLifeCycleState() {
            return rule.equals("not-paused") ? LifeCycle.State.RUNNING : super.getLifeCycleState();
        }

        @Override
        public synchronized long takeSnapshot() throws IOException {
            long index = super.takeSnapshot();
            return switch (rule) {
                case "snapshot-failed" -> throw new IOException("not serializable");
                case "snapshot-ahead" -> index + 1;
                case "snapshot-regressed" -> 0;
                default -> index;
            };
        }

        @Override
        public SnapshotInfo getLatestSnapshot() {
            SnapshotInfo latest = super.getLatestSnapshot();
            if (latest == null) {
                return null;
            }
            FileInfo file = latest.getFiles().get(0);
            return switch (rule) {
                case "unreported-snapshot" -> null;
                case "snapshot-term" -> new SingleFileSnapshotInfo(file, TermIndex.valueOf(1, latest.getIndex()));
                case "snapshot-files" -> new FileListSnapshotInfo(List.of(), latest.getTermIndex());
                case "snapshot-digest" ->
                    new SingleFileSnapshotInfo(
                            new FileInfo(file.getPath(), MD5Hash.newInstance(new byte[16])), latest.getTermIndex());
                default -> latest;
            };
        }

        @Override
        public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) throws IOException {
            if (rule.equals("lost-snapshot")) {
                for (Path file : DirectoryTree.entries(
                        storage.getStorageDir().getStateMachineDir().toPath())) {
                    Files.delete(file);
                }
            }
            super.initialize(server, group, storage);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "null-future",
                "not-paused",
                "snapshot-failed",
                "snapshot-ahead",
                "snapshot-regressed",
                "unreported-snapshot",
                "snapshot-term",
                "snapshot-files",
                "snapshot-digest",
                "lost-snapshot"
            })
    void namesBrokenRule(String rule) {
        assertThat(StandaloneCheckTest.run(Bank.application(directory -> new Violating(rule)))
                        .failures())
                .extracting(ReplicaFailure::subject)
                .containsExactly(rule);
    }

    @Test
    void passesControl() {
        assertThat(StandaloneCheckTest.run(Bank.application(directory -> new Violating("none")))
                        .verdict())
                .isEqualTo(Verdict.VALID);
    }

    @Test
    void copiesServerProperties() {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, 7);
        assertThat(Ratis.application(directory -> new Bank(Bank.Bug.NONE), properties)
                        .settings())
                .containsExactly(Map.entry("raft.server.snapshot.retention.file.num", "7"));
    }
}
