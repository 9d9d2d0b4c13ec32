package io.schism.checkers.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.base.spi.text.Formats;
import io.schism.checkers.BaselineVerdicts;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.IncrementalCheck;
import io.schism.checkers.Lines;
import io.schism.checkers.Trials;
import io.schism.checkers.Unchecked;
import io.schism.checkers.Verdict;
import io.schism.checkers.history.History;
import io.schism.checkers.history.HistoryArchive;
import io.schism.checkers.history.Operation;
import io.schism.checkers.store.SimulatedStore.Bug;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Differential test: tiny windows must give the verdict of an unbounded one, or unknown without an archive. */
class StoreWindowTest {
    private static final int SCALE = Integer.getInteger("schism.fuzz", 1);
    private static final Retention UNBOUNDED = new Retention(1L << 40, Duration.ofDays(1), Duration.ofDays(1));
    private static final Retention SMALL = new Retention(40, Duration.ZERO, Duration.ZERO);
    private static final HistoryArchive DELETED = (from, to, consumer) -> {};

    /** Checks a history with several tiny windows, and returns the verdict of an unbounded one. */
    static Verdict assertSameVerdict(History history, String label) {
        CheckResult expected = new StoreChecker(UNBOUNDED).check(history, Budget.ofDefaults());
        for (int revisions : new int[] {1, 6, 40}) {
            StoreChecker replay =
                    new StoreChecker(new Retention(revisions, Duration.ZERO, Duration.ofMillis(revisions / 2)));
            String description = label + ", window " + revisions + ", expected: " + expected.reason();
            CheckResult result = replay.check(history, Budget.ofDefaults());
            assertThat(result.verdict())
                    .as("%s, got: %s", description, result.reason())
                    .isEqualTo(expected.verdict());

            IncrementalCheck alone = replay.start(Budget.ofDefaults(), DELETED);
            history.operations().forEach(alone::accept);
            Set<Verdict> allowed =
                    alone.violated() ? EnumSet.of(Verdict.INVALID) : EnumSet.of(expected.verdict(), Verdict.UNKNOWN);
            result = alone.finish();
            assertThat(result.verdict())
                    .as("%s, got without an archive: %s", description, result.reason())
                    .isIn(allowed)
                    .isIn(expected.verdict(), Verdict.UNKNOWN);
        }
        return expected.verdict();
    }

    @ParameterizedTest
    @EnumSource
    void verdictOfSimulatedStoreDoesNotDependOnWindow(Bug bug) {
        for (long seed = 0; seed < Trials.ofSlow(2 * SCALE); seed++) {
            assertSameVerdict(Simulation.run(bug, seed, 500), bug + ", seed " + seed);
        }
    }

    @Test
    @Tag("slow")
    void verdictOfMutatedHistoryDoesNotDependOnWindow() {
        Set<Verdict> seen = EnumSet.noneOf(Verdict.class);
        for (long seed = 0; seed < Trials.ofSlow(100 * SCALE); seed++) {
            History correct = seed % 2 == 0 ? Simulation.run(Bug.NONE, seed, 500) : EndlessStore.history(seed, 400);
            seen.add(assertSameVerdict(Mutations.mutate(correct, new Random(seed)), "seed " + seed));
        }
        assertThat(seen).contains(Verdict.VALID, Verdict.INVALID);
    }

    @Test
    @Tag("slow")
    void agreesWithBaseline() {
        BaselineVerdicts.assertSame(
                "store",
                200,
                seed -> seed % 2 == 0
                        ? Simulation.run(Bug.values()[(int) (seed / 2 % Bug.values().length)], seed, 500)
                        : Mutations.mutate(EndlessStore.history(seed, 400), new Random(seed)),
                history -> new StoreChecker(SMALL)
                        .check(history, Budget.ofDefaults())
                        .verdict());
    }

    @ParameterizedTest
    @EnumSource
    void verdictOfScriptedHistoryDoesNotDependOnWindow(StoreCheckerTest.Row row) {
        assertSameVerdict(row.parsed(), row.name());
    }

    @Test
    void checksLongHistoryWithLittleMemoryAndNoArchive() {
        StoreCheck check = new StoreCheck(
                SMALL,
                StoreChecker.LEASE_SLACK,
                Formats::at,
                Budget.ofDefaults().withBytes(300_000),
                DELETED);
        new EndlessStore(1, check::accept).run(40_000);

        assertThat(check.violated()).isFalse();
        CheckResult result = check.finish();
        assertThat(result.verdict()).as(result.reason()).isEqualTo(Verdict.VALID);
    }

    @Test
    void reportsUnknownWhenALargerWindowExceedsTheBudget() {
        History history = longAfter("", """
                -1 invoke get {"key":"k0","at":1}
                -1 ok get {"at":NOW,"count":0}
                """);

        assertThat(new StoreChecker(SMALL).check(history, Budget.ofDefaults()).verdict())
                .isEqualTo(Verdict.VALID);
        CheckResult result =
                new StoreChecker(SMALL).check(history, Budget.ofDefaults().withBytes(300_000));
        assertThat(result.verdict()).isEqualTo(Verdict.UNKNOWN);
        assertThat(result.reason()).contains("read again", "memory limit");
    }

    @Test
    void anotherViolationDoesNotHideOneBehindTheWindow() {
        History history = longAfter("", """
                -1 invoke get {"key":"z"}
                -1 ok get {"at":1,"count":0}
                -1 invoke get {"key":"z","serializable":true}
                -1 ok get {"at":2,"count":1,"entries":[["z",2,"garbage",1,2]]}
                """);

        CheckResult whole = new StoreChecker(SMALL).check(history, Budget.ofDefaults());
        CheckResult limited =
                new StoreChecker(SMALL).check(history, Budget.ofDefaults().withBytes(300_000));

        assertThat(whole.evidence())
                .extracting(found -> found.anomaly().id())
                .containsExactly("stale-read", "wrong-response");
        assertThat(whole.unchecked()).isEmpty();
        assertThat(limited.evidence()).extracting(found -> found.anomaly().id()).containsExactly("stale-read");
        assertThat(limited.unchecked()).anyMatch(reason -> reason.contains("memory limit"));
    }

    /** The write left the window long ago, but the violation is still certain at once and fully explained. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            -1 invoke put {"key":"z","value":"old"} ~ -1 fail put null | failed-write-applied | 4
            -1 invoke put {"key":"z","value":"other"} ~ -1 info put null | unexpected-write | 2
            """)
    void reportsOldWriteThatAppearsLateBeforeTheHistoryEnds(String early, String anomaly, int operations) {
        History history = longAfter(early.replace('~', '\n'), """
                -2 invoke changes {"from":NEXT}
                -2 ok changes {"at":NEXT,"changes":[["z",NEXT,"old",1,NEXT]]}
                nemesis info pause null @99999999
                """);
        IncrementalCheck check = new StoreChecker(SMALL).start(Budget.ofDefaults(), HistoryArchive.of(history));
        history.operations().forEach(check::accept);

        assertThat(check.violated()).isTrue();
        assertThat(check.finish().evidence()).singleElement().satisfies(evidence -> {
            assertThat(evidence.anomaly().id()).isEqualTo(anomaly);
            assertThat(evidence.operations()).hasSize(operations).allMatch(Operation::ofClient);
        });
    }

    @Test
    void doesNotClaimThatNoClientWroteAValueIfItsWriterMayBeDeleted() {
        History history = longAfter("""
                -1 invoke put {"key":"z","value":"old"}
                -1 fail put null
                """, """
                -2 invoke changes {"from":NEXT}
                -2 ok changes {"at":NEXT,"changes":[["z",NEXT,"old",1,NEXT]]}
                """);
        IncrementalCheck check = new StoreChecker(SMALL)
                .start(
                        Budget.ofDefaults(),
                        (from, to, consumer) -> HistoryArchive.of(history).read(Math.max(from, 100), to, consumer));
        history.operations().forEach(check::accept);

        CheckResult result = check.finish();
        assertThat(result.verdict()).isEqualTo(Verdict.INVALID);
        assertThat(result.reason()).contains("deleted part of the history").doesNotContain("no client wrote");
    }

    @Test
    void saysThatItHasStoppedWhenTheBudgetIsExhausted() {
        StoreCheck check = new StoreCheck(
                SMALL,
                StoreChecker.LEASE_SLACK,
                Formats::at,
                Budget.ofDefaults().withBytes(1_000),
                DELETED);
        assertThat(check.unchecked()).isEqualTo(Unchecked.NOTHING);
        new EndlessStore(1, check::accept).run(500);

        assertThat(check.unchecked()).isEqualTo(Unchecked.ABANDONED);
        assertThat(check.finish().verdict()).isEqualTo(Verdict.UNKNOWN);
    }

    @Test
    void defersTheHistoryWhileTheLogStallsAndCanStillBeValid() {
        StringBuilder script = new StringBuilder();
        for (int i = 0; i < 100; i++) {
            script.append("0 invoke get {\"key\":\"a\"}\n0 ok get {\"at\":1,\"count\":0}\n");
        }
        History history = Lines.history(script + """
                9 invoke changes {"from":1}
                9 ok changes {"at":1,"changes":[]}
                """);
        StoreCheck check = new StoreCheck(
                SMALL, StoreChecker.LEASE_SLACK, Formats::at, Budget.ofDefaults(), HistoryArchive.of(history));
        history.operations().forEach(check::accept);

        assertThat(check.unchecked()).isEqualTo(new Unchecked(false, List.of(new Unchecked.Range(0, Long.MAX_VALUE))));
        assertThat(check.finish().verdict()).isEqualTo(Verdict.VALID);
    }

    /** The lease of 2 s expires at the given time. The last operation is the given fault, at 40 s. */
    @ParameterizedTest
    @CsvSource({
        "1500, pause, false, INVALID",
        "2500, pause, false, VALID",
        "1500, clock, false, INVALID",
        "1500, pause, true, INVALID",
        "1500, clock, true, INVALID"
    })
    void announcesEarlyExpiryOnceAClockFaultWouldBeKnown(long expiry, String fault, boolean exhaust, Verdict verdict) {
        History history = Lines.history("""
                0 invoke grant {"seconds":2} @0
                0 ok grant {"at":1,"lease":7,"seconds":2,"term":1} @10
                0 invoke put {"key":"a","value":"x","lease":7} @11
                0 ok put {"at":2} @12
                9 invoke changes {"from":1} @13
                9 ok changes {"at":3,"changes":[["a",2,"x",1,2,7],["a",3]]} @%d
                9 invoke changes {"from":4} @30000
                9 ok changes {"at":%d,"changes":[]} @30001
                nemesis info %s {"id":1,"phase":"begun"} @40000
                """.formatted(expiry, exhaust ? 1_000_000 : 3, fault));
        IncrementalCheck check =
                new StoreChecker().start(Budget.ofDefaults().withBytes(10_000_000), HistoryArchive.of(history));
        history.operations().subList(0, 6).forEach(check::accept);
        assertThat(check.violated()).isFalse();
        history.operations().subList(6, 8).forEach(check::accept);
        assertThat(check.violated()).as("before the final decision").isEqualTo(verdict == Verdict.INVALID);
        assertThat(check.unchecked().abandoned()).isEqualTo(exhaust);

        check.accept(history.get(8));

        assertThat(check.violated()).isEqualTo(verdict == Verdict.INVALID);
        CheckResult result = check.finish();
        assertThat(result.verdict()).as(result.reason()).isEqualTo(verdict);
        assertThat(result.evidence()).hasSize(verdict == Verdict.INVALID ? 1 : 0);
    }

    @Test
    void acceptsIndeterminateWriteThatIsAppliedAfterItHasLeftTheWindow() {
        History history = longAfter("""
                -1 invoke put {"key":"z","value":"old"}
                -1 info put null
                """, """
                -2 invoke changes {"from":NEXT}
                -2 ok changes {"at":NEXT,"changes":[["z",NEXT,"old",1,NEXT]]}
                """);

        assertThat(assertSameVerdict(history, "late write")).isEqualTo(Verdict.VALID);
    }

    @Test
    void showsTheFirstGrantOfAForgottenLeaseThatIsGrantedAgain() {
        String grant = """
                -1 invoke grant {"seconds":2}
                -1 ok grant {"at":NOW,"lease":7,"seconds":2}
                """;
        CheckResult result =
                new StoreChecker(SMALL).check(longAfter(grant.replace("NOW", "1"), grant), Budget.ofDefaults());

        assertThat(result.evidence()).singleElement().satisfies(evidence -> {
            assertThat(evidence.anomaly().id()).isEqualTo("lease-granted-twice");
            assertThat(evidence.operations()).hasSize(4);
        });
    }

    /**
     * Returns a long correct history between two scripts, whose processes are negative. In the second one, {@code NOW}
     * stands for the last revision and {@code NEXT} for the one after it.
     */
    private static History longAfter(String before, String after) {
        List<Operation> operations = new ArrayList<>();
        append(before, operations);
        long revision = new EndlessStore(1, operations::add).run(3_000);
        append(after.replace("NOW", "" + revision).replace("NEXT", "" + (revision + 1)), operations);
        for (int i = 0; i < operations.size(); i++) {
            operations.set(i, operations.get(i).withIndex(i));
        }
        return History.of(operations);
    }

    private static void append(String script, List<Operation> operations) {
        if (script.isEmpty()) {
            return;
        }
        long now =
                operations.isEmpty() ? 0 : operations.get(operations.size() - 1).time();
        for (Operation operation :
                Lines.history(script.replaceAll("(?m)^ *-", "900000")).operations()) {
            operations.add(operation.withTime(Math.max(now, operation.time())));
        }
    }
}
