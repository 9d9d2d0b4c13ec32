package io.schism.core.internal.cause;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.api.spi.bugs.KnownBugs;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Evidence;
import io.schism.checkers.catalog.Models;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.linear.Linearizable;
import io.schism.checkers.spi.format.StoredEffects;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.nemesis.control.Link;
import io.schism.results.RoleChange;
import io.schism.results.RoleChange.Role;
import io.schism.results.spi.run.Cause;
import io.schism.results.spi.run.RunInfo;
import io.schism.results.spi.run.RunRecord;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiPredicate;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Verifies every clause of a {@link Cause}'s description against the roles, faults and history of random runs with a
 * stale leader, local reads or a power failure. Processes 0, 1 and 2 use n1, n2 and n3.
 */
@Tag("slow")
class CauseAccuracyTest {
    private static final List<String> NODES = List.of("n1", "n2", "n3");
    private static final long TICK = 100_000_000;
    private static final int TICKS = 120;
    private static final String AT = "(\\d+\\.\\d) s";
    private static final Map<Pattern, BiPredicate<RunRecord, Matcher>> CLAIMS = new LinkedHashMap<>();

    static {
        claim(
                "(n\\d) was partitioned(?: from (.*))? at " + AT,
                (run, match) -> begun(run, time(match, 3))
                        .anyMatch(fault -> others(match.group(1))
                                .allMatch(other -> (match.group(2) != null
                                                && !match.group(2).contains(other))
                                        || fault.cuts(other, match.group(1)))));
        claim(
                "(n\\d) was (paused|partitioned) from " + AT + " to " + AT,
                (run, match) -> begun(run, time(match, 3))
                        .anyMatch(fault -> Objects.equals(fault.healed(), time(match, 4))
                                && (match.group(2).equals("paused")
                                        ? fault.family().equals("pause")
                                                && fault.down().contains(match.group(1))
                                        : others(match.group(1))
                                                .allMatch(other -> fault.cuts(other, match.group(1))))));
        claim(
                "(n\\d) received nothing from (n\\d) since " + AT,
                (run, match) ->
                        begun(run, time(match, 3)).anyMatch(fault -> fault.cuts(match.group(2), match.group(1))));
        claim(
                "(n\\d) led term (\\d+) from " + AT,
                (run, match) ->
                        leads(run, match, 1, 2, time(match, 3)) && !leads(run, match, 1, 2, time(match, 3) - 1));
        claim(
                "(n\\d) still believed that it led term (\\d+) when the read was sent at " + AT,
                (run, match) -> leads(run, match, 1, 2, time(match, 3) - 1)
                        && replaced(run, match, 2, time(match, 3))
                        && reads(run, match.group(1)).anyMatch(read -> read[0].time() == time(match, 3)));
        claim(
                "(n\\d) served the read as leader of term (\\d+) at " + AT,
                (run, match) -> leads(run, match, 1, 2, time(match, 3) - 1)
                        && replaced(run, match, 2, time(match, 3))
                        && served(run, match, 1, 3));
        claim(
                "(n\\d) still served reads as leader of term (\\d+) until " + AT,
                (run, match) -> leads(run, match, 1, 2, time(match, 3) - 1)
                        && replaced(run, match, 2, time(match, 3))
                        && served(run, match, 1, 3)
                        && reads(run, match.group(1))
                                        .filter(read -> replaced(run, match, 2, read[0].time())
                                                && read[1].time() <= time(match, 3))
                                        .count()
                                > 1
                        && reads(run, match.group(1))
                                .noneMatch(read ->
                                        read[1].time() > time(match, 3) && leads(run, match, 1, 2, read[1].time())));
        claim(
                "(n\\d) served the read at " + AT
                        + " (?:with the response from (n\\d), the leader of term (\\d+)|after consulting (n\\d), which still believed that it led term (\\d+))",
                (run, match) -> {
                    int leader = match.group(3) == null ? 5 : 3;
                    return served(run, match, 1, 2)
                            && leads(run, match, leader, leader + 1, time(match, 2) - 1)
                            && replaced(run, match, leader + 1, time(match, 2));
                });
        claim(
                "(n\\d) served the read at " + AT + " from stale local state: (\\S+) reads do not consult a quorum",
                (run, match) -> served(run, match, 1, 2)
                        && match.group(3).equals(run.info().versions().get("read")));
        claim(
                "(n\\d, n\\d and n\\d) lost power at " + AT + " and lost their unsynced writes",
                (run, match) -> begun(run, time(match, 2))
                        .anyMatch(fault -> fault.family().equals("power")));
        claim("write (\\d+), acknowledged at " + AT + ", was never seen again", (run, match) -> {
            long lost = run.faults().stream()
                    .filter(fault -> fault.family().equals("power"))
                    .mapToLong(FaultPeriod::start)
                    .findFirst()
                    .orElseThrow();
            return run.history().operations().stream()
                            .anyMatch(operation -> operation.type() == Type.OK
                                    && operation.f().equals("write")
                                    && operation.time() == time(match, 2)
                                    && match.group(1).equals(String.valueOf(operation.value())))
                    && NODES.stream()
                            .flatMap(node -> reads(run, node))
                            .noneMatch(read ->
                                    read[1].time() > lost && match.group(1).equals(String.valueOf(read[1].value())));
        });
    }

    private static void claim(String pattern, BiPredicate<RunRecord, Matcher> truth) {
        CLAIMS.put(Pattern.compile(pattern), truth);
    }

    @ParameterizedTest
    @ValueSource(strings = {"linearizable", "default", "serializable", "power"})
    void everyClauseMatchesTheRun(String read) {
        Set<String> kinds = new TreeSet<>();
        for (long seed = 0; seed < 400; seed++) {
            RunRecord run =
                    new Cluster(RandomGeneratorFactory.of("L64X128MixRandom").create(seed), read).run();
            for (Evidence violation : run.result().allEvidence().toList()) {
                Causes.of(run, violation, new KnownBugs() {}).ifPresent(each -> {
                    for (String clause :
                            each.description().replaceFirst("\\.$", "").split("; |, (?=n\\d (?!and))| and then(?= )")) {
                        verifyClause(
                                run,
                                clause.strip().startsWith("served")
                                        ? each.description().substring(0, 2) + clause
                                        : clause);
                    }
                    kinds.add(each.description().replaceAll("\\d", ""));
                });
            }
        }
        assertThat(kinds).isNotEmpty();
    }

    private static void verifyClause(RunRecord run, String clause) {
        Map.Entry<Pattern, BiPredicate<RunRecord, Matcher>> claim = CLAIMS.entrySet().stream()
                .filter(each -> each.getKey().matcher(clause).matches())
                .findFirst()
                .orElseThrow(() -> new AssertionError("no rule verifies this clause: " + clause));
        Matcher match = claim.getKey().matcher(clause);
        assertThat(match.matches() && claim.getValue().test(run, match))
                .as(
                        "%s\nin %s\n%s\n%s",
                        clause, run.faults(), run.roles(), run.history().operations())
                .isTrue();
    }

    private static long time(Matcher match, int group) {
        return Math.round(Double.parseDouble(match.group(group)) * 10) * TICK;
    }

    private static Stream<String> others(String node) {
        return NODES.stream().filter(other -> !other.equals(node));
    }

    /** Returns the verified faults that began at this time. */
    private static Stream<FaultPeriod> begun(RunRecord run, long moment) {
        return run.faults().stream().filter(fault -> fault.verified() && fault.start() == moment);
    }

    /**
     * Returns whether a node considered itself leader of a term at the given time. {@code node} and {@code term} are
     * group numbers in {@code match}.
     */
    private static boolean leads(RunRecord run, Matcher match, int node, int term, long moment) {
        return run.roles().stream()
                .filter(change -> change.node().equals(match.group(node)) && change.time() <= moment)
                .reduce((first, last) -> last)
                .filter(change -> change.role() == Role.LEADER && change.term() == Long.parseLong(match.group(term)))
                .isPresent();
    }

    /**
     * Returns whether, by the given time, a node had led a later term than the one in the match's {@code term} group.
     */
    private static boolean replaced(RunRecord run, Matcher match, int term, long moment) {
        return run.roles().stream()
                .anyMatch(change -> change.role() == Role.LEADER
                        && change.time() <= moment
                        && change.term() > Long.parseLong(match.group(term)));
    }

    /** Returns the invocation and completion of each read that a node served. */
    private static Stream<Operation[]> reads(RunRecord run, String node) {
        History history = run.history();
        return history.operations().stream()
                .filter(operation -> operation.type() == Type.OK
                        && operation.f().equals("read")
                        && run.info().nodeOf(operation.process()).equals(node))
                .map(response -> new Operation[] {history.get(history.pairOf((int) response.index())), response});
    }

    private static boolean served(RunRecord run, Matcher match, int node, int moment) {
        return reads(run, match.group(node)).anyMatch(read -> read[1].time() == time(match, moment));
    }

    /** A simulated three-node register. n3 leads term 2 until n1 or n2 wins term 3; the others learn of it later. */
    private static final class Cluster {
        private final RandomGenerator random;
        private final String read;
        private final List<Operation> operations = new ArrayList<>();
        private final List<FaultPeriod> faults = new ArrayList<>();
        private final List<RoleChange> roles = new ArrayList<>();
        private final Operation[] open = new Operation[3];
        private final @Nullable Object[] copies = new Object[3];
        private @Nullable Object newest;

        Cluster(RandomGenerator random, String read) {
            this.random = random;
            this.read = read;
        }

        RunRecord run() {
            boolean power = read.equals("power");
            int elected = 30 + random.nextInt(30);
            int[] learnedAt = {elected, elected + random.nextInt(30), elected + 1 + random.nextInt(40)};
            int leader = power ? TICKS : random.nextInt(2);
            if (leader == 1) {
                learnedAt = new int[] {learnedAt[1], elected, learnedAt[2]};
            }
            for (int node = 0; node < 3; node++) {
                role(node, 1, node == 2 ? Role.LEADER : Role.FOLLOWER, 2);
                if (!power) {
                    role(node, learnedAt[node], node == leader ? Role.LEADER : Role.FOLLOWER, 3);
                }
            }
            if (power) {
                fault("power", elected, elected + 1, NODES, List.of());
            } else {
                for (int i = random.nextInt(3); i > 0; i--) {
                    anyFault(elected);
                }
            }
            Object old = null;
            for (int tick = 2; tick < TICKS; tick++) {
                if (tick == elected) {
                    newest = power ? old : newest;
                    copies[2] = newest;
                } else if (tick == elected - 10) {
                    old = newest;
                }
                step(tick, tick < elected || power ? new int[3] : learnedAt);
            }
            History history = History.of(operations);
            CheckResult result = Linearizable.of(Models.named("register")).check(history, Budget.ofDefaults());
            RunInfo info = new RunInfo(
                    "w",
                    "s",
                    "local",
                    NODES,
                    3,
                    1,
                    Instant.EPOCH,
                    null,
                    null,
                    List.of(),
                    Map.of(),
                    Map.of("read", read));
            return new RunRecord(info, history, faults, result, List.of(), roles);
        }

        /** Invokes or completes one operation. */
        private void step(int tick, int[] learnedAt) {
            int process = random.nextInt(3);
            Operation request = open[process];
            if (request == null) {
                boolean write = process != 2 && random.nextInt(3) == 0;
                open[process] = new Operation(
                        operations.size(),
                        tick * TICK,
                        process,
                        Type.INVOKE,
                        write ? "write" : "read",
                        null,
                        write ? (Object) (long) tick : null,
                        null);
                operations.add(open[process]);
                return;
            }
            Object value = request.value();
            if (request.f().equals("write")) {
                newest = value;
            } else {
                boolean behind = learnedAt[process] > tick; // this node has not learned of the new leader
                value = behind && learnedAt[2] > tick ? copies[2] : newest;
                if (read.equals("serializable")) {
                    value = random.nextInt(4) == 0 ? copies[process] : newest;
                    copies[process] = value;
                }
            }
            open[process] = null;
            operations.add(
                    new Operation(operations.size(), tick * TICK, process, Type.OK, request.f(), null, value, null));
        }

        private void role(int node, int tick, Role role, long term) {
            roles.add(new RoleChange(NODES.get(node), tick * TICK, tick * TICK, role, term));
        }

        private void anyFault(int elected) {
            int from = elected - random.nextInt(20);
            int to = from + 1 + random.nextInt(50);
            String node = NODES.get(random.nextInt(4) == 0 ? random.nextInt(3) : 2);
            if (random.nextInt(3) == 0) {
                fault("pause", from, to, List.of(node), List.of());
                return;
            }
            List<Link> cut = new ArrayList<>();
            others(node).filter(other -> random.nextInt(4) > 0).forEach(other -> {
                cut.add(new Link(node, other));
                if (random.nextInt(4) > 0) {
                    cut.add(new Link(other, node));
                }
            });
            fault("partition", from, to, List.of(), cut);
        }

        private void fault(String family, int from, int to, List<String> down, List<Link> cut) {
            faults.add(new FaultPeriod(
                    faults.size() + 1,
                    family,
                    "",
                    StoredEffects.byName(family, ""),
                    family,
                    new FaultPeriod.Reach(
                            NODES, down, cut.stream().map(Link::ends).toList()),
                    new FaultPeriod.Timing(null, from * TICK, to * TICK, null, 0),
                    new FaultPeriod.MeasuredEffect(
                            family.equals("power") || random.nextInt(5) > 0,
                            "unsynced bytes lost: 63 of n1, 50 of n2, 9 of n3",
                            Map.of("n1", 63L, "n2", 50L, "n3", 9L)),
                    ""));
        }
    }
}
