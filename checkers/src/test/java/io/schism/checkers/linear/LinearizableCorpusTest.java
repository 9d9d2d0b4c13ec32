package io.schism.checkers.linear;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.ExternalCorpus;
import io.schism.checkers.catalog.Models;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryReader;
import io.schism.checkers.history.Operation;
import io.schism.checkers.model.NullRead;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Verifies that the checker reproduces the known verdict of every history from Porcupine and Knossos. */
@Tag(ExternalCorpus.TAG)
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class LinearizableCorpusTest {
    @Test
    void agreesWithEveryRecordedVerdict() throws IOException {
        List<String> disagreements = new ArrayList<>();
        List<Corpus.Row> rows = Corpus.rows();
        for (Corpus.Row row : rows) {
            Linearizable checker = Linearizable.builder(Models.named(row.model()))
                    .initial(row.initial())
                    .nullRead(row.nullReadIsAny() ? NullRead.ANY : NullRead.UNSET)
                    .build();
            History history = HistoryReader.read(row.file());
            CheckResult result = checker.check(history, Budget.ofDefaults());
            // Knossos reports valid if every operation failed. Schism reports unknown, because nothing was checked.
            boolean succeeded =
                    history.operations().stream().anyMatch(operation -> operation.type() == Operation.Type.OK);
            String expected = succeeded ? row.expected() : "unknown";
            if (!result.verdict().id().equals(expected)) {
                disagreements.add(row.file() + ": expected " + expected + ", was "
                        + result.verdict().id() + " (" + result.reason() + ")");
            }
        }

        assertThat(rows).hasSizeGreaterThan(100);
        assertThat(disagreements).isEmpty();
    }
}
