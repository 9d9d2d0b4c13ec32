package io.schism.checkers.internal.ids;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.Anomaly;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.IncrementalChecker;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.spi.check.OperationLabel;
import io.schism.checkers.spi.check.ViolationCollector;
import io.schism.checkers.spi.history.Literal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import shaded.schism.com.carrotsearch.hppc.LongHashSet;

/**
 * Checks that generated IDs are unique.
 *
 * <p>Operations: {@code generate} is invoked with null and returns a non-null ID. Failed and indeterminate operations
 * are ignored, because no client received their ID. If operations have keys, IDs must be unique per key.
 *
 * <p>Anomaly: {@code duplicate-id}. Incremental; retains one long per ID if IDs are integers without a key, and
 * otherwise the completion that returned each ID. Ignores the time budget.
 */
public final class UniqueIds implements IncrementalChecker {
    private static final String NAME = "unique-ids";

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public IncrementalCheck start(Budget budget, HistoryArchive archive) {
        return new Check(budget, archive);
    }

    private static final class Check implements IncrementalCheck {
        private static final Anomaly DUPLICATE = Anomaly.of("duplicate-id");

        private final ViolationCollector findings;
        private final int evidence;
        private final HistoryArchive archive;
        private final LongHashSet integers = new LongHashSet();
        private final Map<KeyedId, @Nullable Operation> first = new HashMap<>();
        private final List<Operation> duplicates = new ArrayList<>();
        private long invoked;
        private long acknowledged;
        private long distinct;
        private long omitted;
        private boolean keyed;

        Check(Budget budget, HistoryArchive archive) {
            this.findings = new ViolationCollector(NAME, budget);
            this.evidence = budget.evidence();
            this.archive = archive;
        }

        @Override
        public void accept(Operation operation) {
            if (!operation.ofClient() || !operation.f().equals("generate")) {
                return;
            }
            invoked += operation.type() == Operation.Type.INVOKE ? 1 : 0;
            if (operation.type() != Operation.Type.OK) {
                return;
            }
            acknowledged++;
            if (operation.value() == null) {
                findings.malformed(operation, "the value is missing; record the generated ID");
                return;
            }
            keyed |= operation.key() != null;
            boolean unique = (operation.key() == null && operation.value() instanceof Long id)
                    ? integers.add(id)
                    : first.putIfAbsent(KeyedId.of(operation), operation) == null;
            if (unique) {
                distinct++;
            } else if (duplicates.size() < evidence) {
                duplicates.add(operation);
            } else {
                omitted++;
            }
        }

        @Override
        public boolean violated() {
            return !duplicates.isEmpty();
        }

        @Override
        public CheckResult finish() {
            findOriginals();
            duplicates.forEach(this::report);
            for (long i = 0; i < omitted; i++) {
                findings.increment(DUPLICATE);
            }
            record Details(long attempted, long acknowledged, long distinct) {}
            findings.guarantee("unique-ids").checked(acknowledged);
            return findings.result(
                    new Details(invoked, acknowledged, distinct),
                    acknowledged == 0 ? "no ID was generated" : null,
                    "no duplicates in " + Formats.count(acknowledged, "generated ID")
                            + (keyed ? ", checked per key" : ""));
        }

        /** Reads the completions that first returned the duplicated integers from the archive. */
        private void findOriginals() {
            duplicates.forEach(duplicate -> first.putIfAbsent(KeyedId.of(duplicate), null));
            if (!first.containsValue(null)) {
                return;
            }
            archive.read(0, duplicates.getLast().index(), operation -> {
                if (operation.ofClient()
                        && operation.type() == Operation.Type.OK
                        && operation.f().equals("generate")) {
                    first.replace(KeyedId.of(operation), null, operation);
                }
            });
        }

        private void report(Operation duplicate) {
            Operation before = first.get(KeyedId.of(duplicate));
            boolean found = before != null && before.index() < duplicate.index();
            List<Operation> operations = before != null && found ? List.of(before, duplicate) : List.of(duplicate);
            findings.add(
                    DUPLICATE,
                    "Duplicate ID: " + OperationLabel.of(duplicate) + " returned " + Literal.of(duplicate.value())
                            + ", which " + (found ? OperationLabel.of(operations.get(0)) : "an earlier request")
                            + " had already returned",
                    operations,
                    Collections.singletonMap("id", duplicate.value()));
        }
    }

    private record KeyedId(@Nullable Object key, @Nullable Object id) {
        static KeyedId of(Operation completion) {
            return new KeyedId(completion.key(), completion.value());
        }
    }
}
