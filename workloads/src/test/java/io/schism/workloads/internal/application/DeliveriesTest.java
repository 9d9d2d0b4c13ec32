package io.schism.workloads.internal.application;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Evidence;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Process 0 has put k=vN at the revisions 2, 3 and 4. Process 1 watches. */
class DeliveriesTest {
    private static final String ERROR = "'type':'error'";

    private final Script script = new Script();

    @BeforeEach
    void write() {
        for (int revision = 2; revision <= 4; revision++) {
            put(0, revision);
        }
    }

    @Test
    void acceptsWatchThatResumesWhereItWas() {
        watch(",'from':2").hear(1, created(4), ERROR, created(4), events(2, 3), ERROR, created(4), events(4));

        assertThat(outcome()).containsExactly("valid");
        assertThat(script.check(new Deliveries()).details()).containsEntry("resumptions", 2L);
    }

    @Test
    void reportsBacklogThatIsLostOnResuming() {
        watch(",'from':2").hear(1, created(4), ERROR, created(4), events(4));

        assertThat(outcome()).containsExactly("missed-event");
        assertThat(evidence().details()).containsEntry("resumedAt", "created");
        assertThat(evidence().message()).contains("skipped PUT k=v2 at revision 2 and 1 later event");
    }

    @Test
    void doesNotBlameResumingForAnotherGap() {
        watch(",'from':2").hear(1, created(4), ERROR, created(4), events(2, 4));

        assertThat(outcome()).containsExactly("missed-event");
        assertThat(evidence().details()).doesNotContainKey("resumedAt");
    }

    @Test
    void reportsProgressThatOvertakesAnEvent() {
        watch(",'from':2").hear(1, events(2, 3), "'type':'progress','revision':4");

        assertThat(outcome()).containsExactly("missed-event");
    }

    @Test
    void acceptsProgressBeforeTheConfirmationOfAWatchWithoutStartRevision() {
        watch("").hear(1, "'type':'progress','revision':3", created(3), events(4));

        assertThat(outcome()).containsExactly("valid");
    }

    @Test
    void reportsGapAtAWriteThatIsAcknowledgedLater() {
        script.invoke(2, "put", "{'key':'k','value':'v5'}");
        watch(",'from':4").hear(1, events(4, 6)).complete(2, "put", "{'at':5}");

        assertThat(outcome()).containsExactly("missed-event");
    }

    @Test
    void requiresIndeterminateWriteOnlyOnceAnotherWatchDeliveredIt() {
        script.info(2, "put", "{'key':'k','value':'v5'}");
        watch(",'from':4").hear(1, events(4, 5, 6));
        assertThat(outcome()).containsExactly("valid");

        script.subscribe(3, "{'id':1,'to':'keys','key':'k','from':4}").hear(3, events(4, 6));
        assertThat(outcome()).containsExactly("missed-event");
    }

    @Test
    void reportsEventThatIsRepeatedAfterProgress() {
        watch(",'from':4").hear(1, events(4), "'type':'progress','revision':4", ERROR, created(4), events(4));

        assertThat(outcome()).containsExactly("repeated-event");
        assertThat(evidence().details()).containsEntry("resumedAt", "progress");
    }

    @Test
    void reportsEventFromBeforeTheWatchOnlyAfterResuming() {
        watch("").hear(1, created(4), events(4));
        assertThat(outcome()).containsExactly("valid");

        script.subscribe(2, "{'id':1,'to':'keys','key':'k'}").hear(2, created(4), ERROR, created(4), events(4));
        assertThat(outcome()).containsExactly("early-event");
    }

    @Test
    void reportsEventBeforeTheStartRevision() {
        watch(",'from':4").hear(1, events(3, 4));

        assertThat(outcome()).containsExactly("early-event");
    }

    @ParameterizedTest
    @CsvSource({"puts, valid", "deletes, wrong-event"})
    void appliesFilters(String only, String expected) {
        script.ok(0, "delete", "{'key':'k'}", "{'at':5,'deleted':1}");
        watch(",'from':4,'only':'" + only + "'").hear(1, events(4), "'type':'progress','revision':4");
        put(0, 6);
        if (only.equals("puts")) {
            script.hear(1, events(6));
        }

        assertThat(outcome()).containsExactly(expected);
    }

    @Test
    void reportsEventThatDiffersFromItsWrite() {
        watch(",'from':4").hear(1, events(4).replace("v4", "other"));

        assertThat(outcome()).containsExactly("wrong-event");
    }

    @Test
    void reportsWriteThatIsAppliedTwice() {
        watch(",'from':4").hear(1, events(4, 5).replace("v5", "v4"));

        assertThat(outcome()).containsExactly("duplicate-write");
    }

    @ParameterizedTest
    @CsvSource({"4, valid", "3, stale-read"})
    void checksReads(int revision, String expected) {
        watch(",'from':4").hear(1, events(4));
        script.invoke(2, "get", "{'key':'k'}");
        put(0, 5); // concurrent
        script.complete(2, "get", "{'at':" + revision + ",'entries':[" + entry(revision) + "]}");

        assertThat(outcome()).containsExactly(expected);
    }

    @ParameterizedTest
    @CsvSource({"nothing, stalled-watch", "fault, valid", "ended, valid", "suspended, valid"})
    void reportsStalledWatchOnlyWithoutExcuse(String excuse, String expected) {
        watch(",'from':4").hear(1, events(4));
        put(1, 5);
        switch (excuse) {
            case "fault" -> script.fault("pause", "begun").fault("pause", "healed");
            case "ended" -> script.hear(1, "'type':'ended'");
            default -> {}
        }
        script.pass(excuse.equals("suspended") ? 60_000 : 0).silence(1, excuse.equals("suspended") ? 1 : 11);

        assertThat(outcome()).containsExactly(expected);
        assertThat(script.check(new Deliveries()).notTested().contains("no-stalled-watch"))
                .isEqualTo(excuse.equals("fault") || excuse.equals("ended"));
    }

    @Test
    void isUnknownWithoutEventsOrAfterARestore() {
        assertThat(outcome()).containsExactly("unknown");

        script.fault("restore", "begun");
        watch(",'from':2").hear(1, events(4));
        assertThat(outcome()).containsExactly("unknown");
    }

    private List<String> outcome() {
        return script.outcome(new Deliveries());
    }

    private Evidence evidence() {
        return script.check(new Deliveries()).evidence().get(0);
    }

    private void put(int process, int revision) {
        script.ok(process, "put", "{'key':'k','value':'v" + revision + "'}", "{'at':" + revision + "}");
    }

    private Script watch(String options) {
        return script.subscribe(1, "{'id':1,'to':'keys','key':'k'" + options + "}");
    }

    private static String created(int revision) {
        return "'type':'created','revision':" + revision;
    }

    private static String events(int... revisions) {
        return "'type':'events','events':"
                + Arrays.stream(revisions).mapToObj(DeliveriesTest::entry).toList();
    }

    private static String entry(int revision) {
        return "['k',%d,'v%d',1,2]".formatted(revision, revision);
    }
}
