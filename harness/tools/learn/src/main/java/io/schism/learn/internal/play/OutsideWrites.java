package io.schism.learn.internal.play;

import io.schism.api.system.CompositeSession;
import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.Texts;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.history.ErrorKind;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.workloads.client.Client;
import io.schism.workloads.client.KeyValue;
import io.schism.workloads.client.Outcome;
import io.schism.workloads.client.Session;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Keeps the check honest while other clients can write to the cluster. Thread-safe.
 *
 * <p>Schism stores each value with a tag that depends on the run and the value, so a value from another
 * client is recognized even if it is the same number. A read of such a value is recorded as failed, which leaves it out
 * of the check. That is sound: a linearizable history stays linearizable without a write and the reads that saw it. A
 * read that finds the user's key missing after Schism wrote it is left out too, because another client may have deleted
 * it. The keys of the background load are not advertised, so a missing one counts as a violation.
 *
 * <p>As a checker, this class makes the verdict unknown if any read was left out: a corrupt value or a lost key would
 * look the same.
 */
final class OutsideWrites implements IncrementalChecker {
    private static final String NAME = "outside-writes";
    private static final int MAX_QUOTED_LENGTH = 40;

    private final int salt = ThreadLocalRandom.current().nextInt();
    private volatile boolean userKeyWritten;

    /** Ends a read whose result says nothing about Schism's own writes. */
    private static final class OutsideWriteException extends RuntimeException {
        private static final long serialVersionUID = 1;

        OutsideWriteException(String message) {
            super(message);
        }
    }

    /** Returns whether the operation completes a read that was left out of the check. */
    static boolean observedBy(Operation operation) {
        return operation.f().equals(PlayWorkload.READ) && operation.errorKind() == ErrorKind.CONFLICT;
    }

    /** Returns a stored value without what looks like a tag, and abbreviated. */
    static String display(String stored) {
        return Texts.truncate(stored.replaceFirst("#\\p{XDigit}{4}$", ""), MAX_QUOTED_LENGTH);
    }

    /** Returns a client that tags what it writes to the session's {@link KeyValue}, and tests what it reads. */
    Client guard(Session session, Function<Session, Client> clients) {
        Client client = clients.apply(new CompositeSession(() -> {}, new Tagged(session.require(KeyValue.class))));
        return new Client() {
            @Override
            public Outcome invoke(Operation invocation) {
                try {
                    Outcome outcome = client.invoke(invocation);
                    // A compare-and-set may have found another client's value, so its failure is left out as well.
                    return outcome.errorKind() == ErrorKind.PRECONDITION_FAILED
                            ? Outcome.conflict(String.valueOf(outcome.error()))
                            : outcome;
                } catch (OutsideWriteException e) {
                    return Outcome.conflict(String.valueOf(e.getMessage()));
                }
            }

            @Override
            public boolean readOnly(Operation invocation) {
                return client.readOnly(invocation);
            }

            @Override
            public void close() {
                client.close();
            }
        };
    }

    private final class Tagged implements KeyValue {
        private final KeyValue store;

        Tagged(KeyValue store) {
            this.store = store;
        }

        @Override
        public Optional<Versioned> get(String key) {
            boolean written = userKeyWritten && key.equals(PlayWorkload.USER_KEY_NAME);
            Optional<Versioned> read = store.get(key);
            if (read.isEmpty() && written) {
                throw new OutsideWriteException("the key is missing; another client may have deleted it");
            }
            return read.map(found -> new Versioned(untagged(found.value()), found.version(), found.revision()));
        }

        private String tagged(String value) {
            return value + "#" + HexFormat.of().toHexDigits((short) (salt + 40_503 * value.hashCode()));
        }

        private String untagged(String value) {
            String plain = value.substring(0, Math.max(0, value.lastIndexOf('#')));
            if (!value.equals(tagged(plain))) {
                throw new OutsideWriteException(
                        "returned \"" + Texts.truncate(value, MAX_QUOTED_LENGTH) + "\", which Schism did not write");
            }
            return plain;
        }

        @Override
        public long put(String key, String value) {
            long revision = store.put(key, tagged(value));
            if (key.equals(PlayWorkload.USER_KEY_NAME)) {
                userKeyWritten = true;
            }
            return revision;
        }

        @Override
        public boolean compareAndSet(String key, String expected, String replacement) {
            return store.compareAndSet(key, tagged(expected), tagged(replacement));
        }
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public IncrementalCheck start(Budget budget, HistoryArchive archive) {
        AtomicLong reads = new AtomicLong();
        return IncrementalCheck.decidedAtEnd(
                operation -> reads.addAndGet(observedBy(operation) ? 1 : 0),
                () -> reads.get() == 0
                        ? CheckResult.valid(NAME, "no read saw a write of another client")
                        : CheckResult.unknown(
                                NAME,
                                Formats.count(reads.get(), "read")
                                        + " saw a change that Schism did not make, and could not be checked"));
    }
}
