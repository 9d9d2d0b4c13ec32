package io.schism.sofajraft.bank;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.schism.api.application.Application.StateMachineFactory;
import io.schism.api.application.ReplicaFailure;
import io.schism.api.application.ReplicaFailure.Category;
import io.schism.api.application.StandaloneCheck;
import io.schism.api.application.StandaloneReport;
import io.schism.checkers.Verdict;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Seeds one bug at a time into {@link JraftBank}, which is their control, and checks it without a cluster. */
@Tag("ci")
class JraftContractTest {
    private static final String MISSING_METHOD = "'void com.alipay.sofa.jraft.Status.clear()'";

    @Test
    void acceptsACorrectBank() {
        assertValid(directory -> new JraftBank());
    }

    @Test
    void doesNotCountALinkageErrorInAQuery() {
        assertUnlinked(directory -> new JraftBank() {
            @Override
            synchronized Long balance(String account) {
                throw new IllegalStateException(new NoSuchMethodError(MISSING_METHOD));
            }
        });
    }

    @Test
    void doesNotCountALinkageErrorThatDropsAClosure() {
        assertUnlinked(directory -> new JraftBank() {
            @Override
            void respond(Closure done, Status status) {
                new Thread(() -> {
                            throw new NoSuchMethodError(MISSING_METHOD);
                        })
                        .start();
            }
        });
    }

    @Test
    void doesNotCountALinkageErrorThatIsPassedOnAsAStatus() {
        assertUnlinked(directory -> new JraftBank() {
            @Override
            public void onApply(Iterator log) {
                log.setErrorAndRollback(1, new Status(-1, "%s", new NoSuchMethodError(MISSING_METHOD)));
            }
        });
    }

    @Test
    void detectsAConsumedBuffer() {
        assertBreaks("consumed-buffer", directory -> new JraftBank() {
            @Override
            String decode(ByteBuffer data) {
                return UTF_8.decode(data).toString();
            }
        });
    }

    @Test
    void detectsAModifiedBuffer() {
        assertBreaks("modified-buffer", directory -> new JraftBank() {
            @Override
            String decode(ByteBuffer data) {
                String command = super.decode(data);
                data.array()[0] = 0;
                return command;
            }
        });
    }

    @Test
    void acceptsReadingTheBackingArray() {
        assertValid(directory -> new JraftBank() {
            @Override
            String decode(ByteBuffer data) {
                return new String(data.array(), UTF_8);
            }
        });
    }

    @Test
    void detectsAnUnfinishedBatch() {
        assertBreaks("iterator-not-advanced", directory -> new JraftBank() {
            @Override
            public void onApply(Iterator log) {
                applyEntry(log);
                log.next();
            }
        });
    }

    @Test
    void detectsALoopWithoutNext() {
        assertBreaks("iterator-not-advanced", directory -> new JraftBank() {
            @Override
            public void onApply(Iterator log) {
                for (int i = 0; i < 20_000 && log.hasNext(); i++) {
                    execute(decode(log.getData()));
                }
            }
        });
    }

    @Test
    void detectsDoneAfterNext() {
        assertBreaks("iterator-past-end", directory -> new JraftBank() {
            @Override
            public void onApply(Iterator log) {
                while (log.hasNext()) {
                    execute(decode(log.next()));
                    Optional.ofNullable(log.done()).ifPresent(done -> done.run(Status.OK()));
                }
            }
        });
    }

    @Test
    void detectsAClosureThatNeverRuns() {
        assertDrops("closure-not-run", directory -> new JraftBank() {
            @Override
            void respond(Closure done, Status status) {}
        });
    }

    @Test
    void detectsAClosureThatRunsTwice() {
        assertBreaks("closure-run-twice", directory -> new JraftBank() {
            @Override
            void respond(Closure done, Status status) {
                done.run(status);
                done.run(Status.OK());
            }
        });
    }

    @Test
    void acceptsAClosureThatRunsOnAnotherThread() {
        assertValid(directory -> new JraftBank() {
            @Override
            void respond(Closure done, Status status) {
                new Thread(() -> done.run(status)).start();
            }
        });
    }

    @Test
    void detectsAMissingNullCheck() {
        assertBreaks("null-closure", directory -> new JraftBank() {
            @Override
            void applyEntry(Iterator log) {
                execute(decode(log.getData()));
                log.done().run(Status.OK());
            }
        });
    }

    @Test
    void detectsARollback() {
        assertBreaks("apply-error", directory -> new JraftBank() {
            @Override
            void applyEntry(Iterator log) {
                log.setErrorAndRollback(1, new Status(RaftError.EINVAL, "rejected"));
            }
        });
    }

    @Test
    void detectsAFollowerThatDecodesDifferently() {
        assertFinds(Category.STATE, directory -> new JraftBank() {
            @Override
            String decode(ByteBuffer data) {
                return super.decode(data).replace("close", "open");
            }
        });
    }

    @Test
    void detectsASnapshotClosureThatNeverRuns() {
        assertDrops("snapshot-closure-not-run", directory -> new JraftBank() {
            @Override
            public void onSnapshotSave(SnapshotWriter writer, Closure done) {
                save(writer, lines());
            }
        });
    }

    @Test
    void detectsASnapshotClosureThatRunsTwice() {
        assertBreaks("snapshot-closure-run-twice", directory -> new JraftBank() {
            @Override
            public void onSnapshotSave(SnapshotWriter writer, Closure done) {
                super.onSnapshotSave(writer, done);
                done.run(Status.OK());
            }
        });
    }

    @Test
    void detectsAFailedSave() {
        assertBreaks("snapshot-save-failed", directory -> new JraftBank() {
            @Override
            Status save(SnapshotWriter writer, List<String> lines) {
                return new Status(RaftError.EIO, "not now");
            }
        });
    }

    @Test
    void saysThatDeclinedSnapshotsWereNotChecked() {
        StandaloneCheck check = check(directory -> new JraftBank() {
            @Override
            Status save(SnapshotWriter writer, List<String> lines) {
                return new Status(RaftError.EBUSY, "not now");
            }
        });

        assertThat(check.verify().toString()).contains("not checked", "installing snapshots");
    }

    @Test
    void detectsAnAddedFileThatDoesNotExist() {
        assertBreaks("snapshot-file-missing", directory -> new JraftBank() {
            @Override
            Status save(SnapshotWriter writer, List<String> lines) {
                writer.addFile("index");
                return super.save(writer, lines);
            }
        });
    }

    @Test
    void detectsAFileThatWasNotAdded() {
        assertBreaks("snapshot-file-not-added", directory -> new JraftBank() {
            @Override
            Status save(SnapshotWriter writer, List<String> lines) {
                Status status = super.save(writer, lines);
                writer.removeFile(FILE);
                return status;
            }
        });
    }

    @Test
    void acceptsAScratchFileThatWasNotAdded() {
        assertValid(directory -> new JraftBank() {
            @Override
            Status save(SnapshotWriter writer, List<String> lines) {
                assertThatCode(() -> Files.createFile(Path.of(writer.getPath(), "scratch")))
                        .doesNotThrowAnyException();
                return super.save(writer, lines);
            }
        });
    }

    @Test
    void detectsAClosedWriter() {
        assertBreaks("snapshot-closed", directory -> new JraftBank() {
            @Override
            Status save(SnapshotWriter writer, List<String> lines) {
                Status status = super.save(writer, lines);
                writer.shutdown();
                return status;
            }
        });
    }

    @Test
    void detectsARejectedSnapshot() {
        assertBreaks("snapshot-load-failed", directory -> new JraftBank() {
            @Override
            public boolean onSnapshotLoad(SnapshotReader reader) {
                return accounts().isEmpty() && super.onSnapshotLoad(reader);
            }
        });
    }

    @Test
    void detectsALoadThatKeepsOldState() {
        assertFinds(Category.STATE, directory -> new JraftBank() {
            @Override
            synchronized void restore(Map<String, Long> loaded) {
                balances.putAll(loaded);
            }
        });
    }

    /** Modifies the file of a snapshot after loading it. */
    private abstract static class Rewriter extends JraftBank {
        abstract void rewrite(Path file, List<String> lines) throws IOException;

        @Override
        public boolean onSnapshotLoad(SnapshotReader reader) {
            boolean loaded = super.onSnapshotLoad(reader);
            try {
                rewrite(Path.of(reader.getPath(), FILE), new ArrayList<>(lines()));
            } catch (IOException e) {
                return false;
            }
            return loaded;
        }
    }

    @Test
    void detectsALoadThatDeletesItsSnapshot() {
        assertBreaks("snapshot-file-removed", directory -> new Rewriter() {
            @Override
            void rewrite(Path file, List<String> lines) throws IOException {
                Files.delete(file);
            }
        });
    }

    @Test
    void detectsALoadThatEmptiesItsSnapshot() {
        StandaloneCheck check = check(directory -> new Rewriter() {
            @Override
            void rewrite(Path file, List<String> lines) throws IOException {
                Files.write(file, List.of());
            }
        });
        assertThat(check.run().toString()).contains("whose file " + JraftBank.FILE + " a load had changed");
    }

    @Test
    void acceptsALoadThatRewritesItsSnapshotWithoutLoss() {
        assertValid(directory -> new Rewriter() {
            @Override
            void rewrite(Path file, List<String> lines) throws IOException {
                Collections.reverse(lines);
                Files.write(file, lines);
            }
        });
    }

    @Test
    void detectsABackgroundSaveOfTheLiveState() {
        assertThat(check(directory -> new BackgroundSaver(false)).run().toString())
                .startsWith("INVALID")
                .containsAnyOf(
                        "Wrong snapshot index", "a save in the background overlaps with index", "after a restart");
    }

    @Test
    void acceptsABackgroundSaveOfACopy() {
        assertValid(directory -> new BackgroundSaver(true));
    }

    @Test
    void detectsASnapshotBeforeTheEntryIsApplied() {
        assertFinds(Category.STATE, directory -> new JraftBank() {
            @Override
            void applyEntry(Iterator log) {
                if (log.getIndex() % 4 == 0) {
                    log.commitAndSnapshotSync(status -> {});
                }
                super.applyEntry(log);
            }
        });
    }

    @Test
    void acceptsASnapshotAfterTheEntryIsApplied() {
        assertValid(directory -> new JraftBank() {
            @Override
            void applyEntry(Iterator log) {
                super.applyEntry(log);
                if (log.getIndex() % 4 == 0) {
                    log.commitAndSnapshotSync(status -> {});
                }
            }
        });
    }

    @Test
    void emulatesTheRoleOfTheNode() {
        assertValid(directory -> new JraftBank() {
            private Node node;

            @Override
            void setNode(Node given) {
                node = given;
            }

            @Override
            public void onLeaderStart(long term) {
                assertThat(node.isLeader()).isTrue();
                assertThat(node.listPeers()).contains(node.getNodeId().getPeerId());
            }

            @Override
            public void onStartFollowing(LeaderChangeContext context) {
                assertThat(node.isLeader()).isFalse();
            }
        });
    }

    @Test
    void isUnknownIfTheStateMachineNeedsARealNode() {
        StandaloneReport report = check(directory -> new JraftBank() {
                    @Override
                    void setNode(Node node) {
                        node.snapshot(null);
                    }
                })
                .run();

        assertThat(report.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(report.toString()).contains("Node.snapshot");
    }

    /** Saves after the next batch, or a little later if there is none. */
    private static final class BackgroundSaver extends JraftBank {
        private final boolean copiesFirst;
        private CompletableFuture<Void> nextBatch = new CompletableFuture<>();

        BackgroundSaver(boolean copiesFirst) {
            this.copiesFirst = copiesFirst;
        }

        @Override
        public void onApply(Iterator log) {
            super.onApply(log);
            nextBatch.complete(null);
        }

        @Override
        public void onSnapshotSave(SnapshotWriter writer, Closure done) {
            List<String> copy = lines();
            nextBatch = new CompletableFuture<Void>().completeOnTimeout(null, 5, TimeUnit.MILLISECONDS);
            var unused = nextBatch.thenRun(() -> done.run(save(writer, copiesFirst ? copy : lines())));
        }
    }

    private static StandaloneCheck check(StateMachineFactory<JraftBank> factory) {
        return JraftBank.application(factory)
                .check()
                .seed(1)
                .cases(160)
                .timeLimit(Duration.ofMinutes(5))
                .clockOffset(Duration.ZERO);
    }

    private static void assertValid(StateMachineFactory<JraftBank> factory) {
        assertThat(check(factory).verify().toString()).doesNotContain("installing snapshots");
    }

    private static void assertUnlinked(StateMachineFactory<JraftBank> factory) {
        StandaloneReport report = check(factory).run();
        assertThat(report.verdict()).as("%s", report).isEqualTo(Verdict.UNKNOWN);
        assertThat(report.toString()).contains("is incompatible with com.alipay.sofa.jraft.Status in jraft-core-");
    }

    private static void assertBreaks(String rule, StateMachineFactory<JraftBank> factory) {
        assertReports(rule, check(factory).run());
    }

    /** Runs few cases, because each failing one waits for a garbage collection. */
    private static void assertDrops(String rule, StateMachineFactory<JraftBank> factory) {
        assertReports(rule, check(factory).cases(3).run());
    }

    private static void assertReports(String rule, StandaloneReport report) {
        assertThat(report.failures())
                .as("%s", report)
                .anyMatch(failure -> failure.category() == Category.CONTRACT
                        && failure.subject().equals(rule));
    }

    private static void assertFinds(Category category, StateMachineFactory<JraftBank> factory) {
        StandaloneReport report = check(factory).run();
        assertThat(report.failures())
                .as("%s", report)
                .extracting(ReplicaFailure::category)
                .contains(category);
    }
}
