package io.schism.sofajraft.spi;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Iterator;
import com.alipay.sofa.jraft.StateMachine;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.entity.LogEntry;
import io.schism.api.application.CommittedEntry;
import io.schism.api.application.ContractViolation;
import io.schism.api.application.Payload;
import io.schism.checkers.UsageException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One call of {@link StateMachine#onApply}, checked against the {@linkplain JraftRule rules}. The state machine gets
 * the library's own buffers, so a violation has its real consequences. Not thread-safe.
 */
final class CheckedIterator implements Iterator {
    /** No loop that makes progress asks this often about one entry. */
    private static final int MAX_CALLS_PER_ENTRY = 10_000;

    /** Matches the JVM's description of a null closure. */
    private static final Pattern NULL_CLOSURE =
            Pattern.compile("Iterator\\.done\\(\\)|Closure\\.|\\.run\\([\\w.]+\\.Status\\)");

    private final Iterator log;
    private final BiConsumer<CommittedEntry, Optional<Proposal>> observer;
    private final Consumer<? super RuntimeException> failures;
    private final List<Lent> buffers = new ArrayList<>();
    private int calls;
    private boolean returnedNullClosure;
    private Optional<String> closureClass = Optional.empty();
    private boolean rolledBack;

    /** A buffer of the library, with the content that it had before the state machine saw it. */
    private record Lent(ByteBuffer buffer, Payload content) {}

    /**
     * Wraps a batch.
     *
     * @param observer receives each entry before the state machine can see it, with its proposal on the proposing node
     */
    CheckedIterator(
            Iterator log,
            BiConsumer<CommittedEntry, Optional<Proposal>> observer,
            Consumer<? super RuntimeException> failures) {
        this.log = log;
        this.observer = observer;
        this.failures = failures;
    }

    /** Applies the batch. Rethrows the state machine's exceptions. */
    void applyTo(StateMachine stateMachine) {
        enterEntry();
        try {
            stateMachine.onApply(this);
        } catch (NullPointerException e) {
            if (returnedNullClosure
                    && NULL_CLOSURE.matcher(String.valueOf(e.getMessage())).find()) {
                failures.accept(JraftRule.NULL_CLOSURE.violation("onApply used done(), which was null"));
            }
            throw e;
        } catch (ClassCastException e) {
            checkClosureClass(String.valueOf(e.getMessage()));
            throw e;
        }
        if (log.hasNext()) {
            failures.accept(JraftRule.ITERATOR_NOT_ADVANCED.violation(
                    "onApply returned before the end of its batch, so SOFAJRaft skips the current entry"));
        }
        buffers.forEach(this::checkUnchanged);
    }

    /** Returns whether the state machine declared a part of the batch as not applied. */
    boolean rolledBack() {
        return rolledBack;
    }

    private void enterEntry() {
        calls = 0;
        if (log.hasNext()) {
            ByteBuffer buffer = Objects.requireNonNullElse(log.getData(), LogEntry.EMPTY_DATA);
            Payload content = Payload.of(JraftLibrary.remaining(buffer));
            buffers.add(new Lent(buffer, content));
            observer.accept(
                    new CommittedEntry(log.getTerm(), log.getIndex(), Optional.of(content)),
                    log.done() instanceof Proposal proposal ? Optional.of(proposal) : Optional.empty());
        }
    }

    /** Blames the test for an error that says that its closure cannot be cast. */
    private void checkClosureClass(String error) {
        if (closureClass.isPresent() && error.contains(closureClass.get() + " cannot be cast")) {
            failures.accept(new UsageException("onApply casts done() to another class than that of the test's closure;"
                    + " create your own closure with closures(factory)"));
        }
    }

    private void checkUnchanged(Lent lent) {
        byte[] before = lent.content().bytes();
        byte[] after = JraftLibrary.remaining(lent.buffer());
        if (after.length != before.length) {
            failures.accept(
                    JraftRule.CONSUMED_BUFFER.violation("onApply moved the position or limit of an entry's buffer"));
        } else if (!Arrays.equals(after, before)) {
            failures.accept(JraftRule.MODIFIED_BUFFER.violation("onApply changed the bytes of an entry's buffer"));
        }
    }

    @Override
    public boolean hasNext() {
        if (log.hasNext() && ++calls > MAX_CALLS_PER_ENTRY) {
            ContractViolation violation =
                    JraftRule.ITERATOR_NOT_ADVANCED.violation("onApply keeps looping over one entry");
            failures.accept(violation);
            throw violation;
        }
        return log.hasNext();
    }

    @Override
    public ByteBuffer next() {
        ByteBuffer data = log.next();
        enterEntry();
        return data;
    }

    @Override
    public @Nullable Closure done() {
        Closure done = log.done();
        returnedNullClosure = done == null;
        if (!(done instanceof Proposal proposal)) {
            return done;
        }
        Closure own = proposal.closure();
        closureClass =
                Optional.ofNullable(own).map(closure -> closure.getClass().getName());
        return own;
    }

    @Override
    public void setErrorAndRollback(long entries, @Nullable Status status) {
        checkClosureClass(String.valueOf(status));
        String reason = String.valueOf(status).lines().findFirst().orElse("");
        failures.accept(JraftRule.APPLY_ERROR.violation("onApply called setErrorAndRollback with " + reason));
        rolledBack = true;
        log.setErrorAndRollback(entries, status);
    }

    @Override
    public ByteBuffer getData() {
        return log.getData();
    }

    @Override
    public long getIndex() {
        return log.getIndex();
    }

    @Override
    public long getTerm() {
        return log.getTerm();
    }

    @Override
    public void setAutoCommitPerLog(boolean enabled) {
        log.setAutoCommitPerLog(enabled);
    }

    @Override
    public boolean commit() {
        return log.commit();
    }

    @Override
    public void commitAndSnapshotSync(Closure done) {
        log.commitAndSnapshotSync(done);
    }
}
