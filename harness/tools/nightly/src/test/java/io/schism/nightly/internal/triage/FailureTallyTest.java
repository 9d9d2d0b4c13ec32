package io.schism.nightly.internal.triage;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.json.Json;
import io.schism.nightly.internal.format.OtherShards;
import io.schism.results.spi.verdict.ReferenceEvidence.NoReference;
import io.schism.results.spi.verdict.ReferenceEvidence.Sampled;
import io.schism.results.spi.verdict.Status;
import io.schism.results.spi.verdict.Trials;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class FailureTallyTest {
    private static final String STORED = """
            {"tallies":[{"target":"t","id":"a","bug":"b","first":{"old":"1970-01-01T00:00:00Z"},"onReference":true,\
            "verdicts":{"old":{"basis":"sampled","build":{"failed":2,"played":5},"reference":{"failed":3,"played":4},\
            "seenOnReference":false,"ordinal":7}},"pool":{"series":1,"build":{"failed":2,"played":5},\
            "reference":{"failed":3,"played":4},"unpaired":1,"began":"1970-01-01T00:00:00Z","ordinal":7}},\
            {"target":"t","id":"c","bug":"","first":{"new":"1970-01-01T00:00:00Z"},"onReference":false,\
            "verdicts":{},"pool":null}],"episodes":{"t":0.5}}""";

    @Test
    void keepsTheKeysThatShardsExchange() {
        Sampled trials = new Sampled(new Trials(2, 5), new Trials(3, 4), false, 7);
        List<FailureTally> tallies = List.of(
                FailureTally.of("t", "a", "b", Status.OLD, trials, Instant.EPOCH),
                FailureTally.of("t", "c", "", Status.NEW, new NoReference(), Instant.EPOCH));
        OtherShards stored =
                new OtherShards(tallies.stream().map(FailureTally::stored).toList(), Map.of("t", 0.5));

        assertThat(Json.line(OtherShards.FORMAT.members(stored))).isEqualTo(STORED);
        assertThat(OtherShards.FORMAT.read(STORED).tallies())
                .map(FailureTally::read)
                .isEqualTo(tallies);
    }
}
