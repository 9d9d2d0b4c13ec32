package io.schism.sofajraft.spi;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import com.alipay.sofa.jraft.entity.LeaderChangeContext;
import com.alipay.sofa.jraft.error.RaftException;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotReader;
import com.alipay.sofa.jraft.storage.snapshot.SnapshotWriter;
import io.schism.api.application.ContractViolation;
import io.schism.api.spi.application.ApplicationRecorder;
import io.schism.base.spi.linkage.Linkage;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** Passes SOFAJRaft's calls to an unmodified state machine, reports them to a recorder, and logs role changes. */
final class ObservedStateMachine implements StateMachine {
    private final StateMachine delegate;
    private final Optional<? extends ApplicationRecorder<?>> recorder;
    private volatile boolean reportedViolation;
    private boolean started;
    private long leaderTerm;

    ObservedStateMachine(StateMachine delegate, Optional<? extends ApplicationRecorder<?>> recorder) {
        this.delegate = delegate;
        this.recorder = recorder;
    }

    /** Reports a start without a snapshot, for which SOFAJRaft has no callback. Idempotent and thread-safe. */
    synchronized void started() {
        if (!started) {
            restored(0);
        }
    }

    private synchronized void restored(long index) {
        started = true;
        recorder.ifPresent(present -> present.restored(index));
    }

    /** Logs a failure, and records it if it is a violation. The harness meets a usage error itself. Thread-safe. */
    void report(RuntimeException failure) {
        System.out.println("state machine error: " + failure.getMessage());
        if (failure instanceof ContractViolation violation && recorder.isPresent()) {
            reportedViolation = true;
            recorder.get().violated(violation);
        }
    }

    boolean reportedViolation() {
        return reportedViolation;
    }

    @Override
    public void onApply(Iterator log) {
        started();
        Map<Long, Optional<Proposal>> batch = new LinkedHashMap<>();
        CheckedIterator checked = new CheckedIterator(
                log,
                (entry, proposal) -> {
                    batch.put(entry.index(), proposal);
                    proposal.ifPresent(own -> own.committedAt(entry.index()));
                    recorder.ifPresent(present -> present.applying(entry, entry.data()));
                },
                this::report);
        call("onApply", () -> checked.applyTo(delegate));
        // A state machine may collect the whole batch first, but must have applied it by now: SOFAJRaft's reads and
        // snapshots rely on that. Only the closures may run later.
        if (recorder.isPresent() && !checked.rolledBack()) {
            batch.forEach((index, proposal) -> applied(recorder.get(), index, proposal));
            recorder.get().betweenEntries();
        }
    }

    private static void applied(ApplicationRecorder<?> recorder, long index, Optional<Proposal> proposal) {
        recorder.applied(index, Optional.empty());
        if (proposal.isPresent()) {
            var _ = proposal.get().response().thenAccept(response -> recorder.applied(index, Optional.of(response)));
        }
    }

    @Override
    public void onSnapshotSave(SnapshotWriter writer, Closure done) {
        started();
        recorder.ifPresent(
                present -> present.snapshotting(writer.getCurrentMeta().getLastIncludedIndex()));
        call("onSnapshotSave", () -> delegate.onSnapshotSave(writer, new CheckedSave(writer, done, this::report)));
    }

    @Override
    public boolean onSnapshotLoad(SnapshotReader reader) {
        recorder.ifPresent(ApplicationRecorder::restoring);
        try {
            if (!delegate.onSnapshotLoad(reader)) {
                report(JraftRule.SNAPSHOT_LOAD_FAILED.violation("onSnapshotLoad returned false"));
                return false;
            }
        } catch (RuntimeException | AssertionError | LinkageError | StackOverflowError e) {
            report(JraftRule.SNAPSHOT_LOAD_FAILED.violation(threw("onSnapshotLoad", e)));
            return false;
        }
        restored(reader.load().getLastIncludedIndex());
        return true;
    }

    @Override
    public void onLeaderStart(long term) {
        leaderTerm = term;
        System.out.println("leads in term " + term);
        call("onLeaderStart", () -> delegate.onLeaderStart(term));
    }

    @Override
    public void onLeaderStop(Status status) {
        System.out.println("follows in term " + leaderTerm);
        call("onLeaderStop", () -> delegate.onLeaderStop(status));
    }

    @Override
    public void onStartFollowing(LeaderChangeContext leader) {
        System.out.println("follows in term " + leader.getTerm());
        call("onStartFollowing", () -> delegate.onStartFollowing(leader));
    }

    @Override
    public void onStopFollowing(LeaderChangeContext leader) {
        call("onStopFollowing", () -> delegate.onStopFollowing(leader));
    }

    @Override
    public void onConfigurationCommitted(Configuration configuration) {
        call("onConfigurationCommitted", () -> delegate.onConfigurationCommitted(configuration));
    }

    @Override
    public void onError(RaftException error) {
        System.out.println("SOFAJRaft stopped applying entries: " + error.getStatus());
        delegate.onError(error);
    }

    @Override
    public void onShutdown() {
        call("onShutdown", delegate::onShutdown);
    }

    private void call(String method, Runnable callback) {
        try {
            callback.run();
        } catch (ContractViolation reported) {
            throw reported;
        } catch (RuntimeException | AssertionError | LinkageError | StackOverflowError e) {
            report(JraftRule.EXCEPTION.violation(threw(method, e)));
            throw e;
        }
    }

    private static String threw(String method, Throwable thrown) {
        logIfUnlinked(thrown);
        thrown.printStackTrace(System.out);
        return method + " threw " + thrown.toString().lines().findFirst().orElse("");
    }

    /** Logs a failure if a linkage error caused it, so that the harness disregards whatever follows from it. */
    static void logIfUnlinked(Throwable failure) {
        Linkage.log(failure, System.out);
    }
}
