package io.schism.checkers.spi.availability;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.Budget;
import io.schism.checkers.MessageVerifier;
import io.schism.checkers.history.History;
import io.schism.checkers.history.Operation;
import io.schism.checkers.history.Operation.Type;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.checkers.spi.history.FaultTimeline;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongPredicate;
import java.util.random.RandomGenerator;
import java.util.random.RandomGeneratorFactory;
import java.util.regex.Matcher;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Compares the reported unavailability with a brute-force count over every millisecond of a random run. */
@Tag("slow")
class AvailabilityPropertyTest {
    private static final long MILLI = 1_000_000;

    @Test
    void matchesBruteForceMeasurement() {
        Set<String> reasonShapes = new HashSet<>();
        for (long seed = 0; seed < 300; seed++) {
            History history =
                    history(RandomGeneratorFactory.of("L64X128MixRandom").create(seed));
            MessageVerifier claims = new MessageVerifier()
                    .add(
                            "longest (read|write) unavailability: (?:([\\d,]+) ms around (.+), )?([\\d,]+) ms without any fault",
                            (facts, match) -> matchesBruteForce(history, match))
                    .add(
                            "no operation succeeded at all",
                            (facts, match) -> successes(history, "").isEmpty());
            String reason =
                    Availability.ofCluster().check(history, Budget.ofDefaults()).reason();
            for (String clause : reason.split("; ", -1)) {
                claims.assertTrue(history, clause);
            }
            reasonShapes.add(reason.replaceAll("[\\d,]+ ms", ""));
        }
        assertThat(reasonShapes).hasSizeGreaterThan(4);
    }

    private static boolean matchesBruteForce(History history, Matcher match) {
        List<FaultPeriod> faults = FaultTimeline.of(history).periods();
        String f = match.group(1);
        long faultFreeGap =
                longest(history, f, time -> faults.stream().anyMatch(fault -> isActiveAt(fault, time)), gap -> true);
        if (faultFreeGap != number(match.group(4))) {
            return false;
        }
        if (match.group(2) == null) {
            return faults.isEmpty();
        }
        long worst = longest(
                history, f, time -> false, gap -> faults.stream().anyMatch(fault -> overlaps(history, f, fault, gap)));
        String names = faults.stream()
                .filter(fault -> longest(history, f, time -> false, gap -> overlaps(history, f, fault, gap)) == worst)
                .map(FaultPeriod::name)
                .collect(Collectors.joining(" and "));
        return worst == number(match.group(2)) && names.equals(match.group(3));
    }

    private static long number(String text) {
        return Long.parseLong(text.replace(",", ""));
    }

    private static boolean isActiveAt(FaultPeriod fault, long millis) {
        return fault.from() < millis * MILLI && fault.to() >= millis * MILLI;
    }

    /** Returns whether the fault overlaps the period without a success of {@code f} that ends at {@code end} ms. */
    private static boolean overlaps(History history, String f, FaultPeriod fault, long end) {
        Set<Long> successes = successes(history, f);
        for (long time = end; time > 0; time--) {
            if (isActiveAt(fault, time) || fault.from() == time * MILLI) {
                return true;
            }
            if (successes.contains(time - 1)) {
                return false;
            }
        }
        return false;
    }

    /**
     * Returns the longest gap between two successes of {@code f}, counting millisecond by millisecond. A millisecond
     * that matches {@code isExcluded} ends a gap, and an idle millisecond is not counted.
     */
    private static long longest(History history, String f, LongPredicate isExcluded, LongPredicate acceptsGapEnd) {
        Set<Long> successes = successes(history, f);
        Set<Long> idle = idle(history);
        idle.addAll(notInvoked(history, f));
        long first = clients(history).get(0).time() / MILLI;
        long last = clients(history).get(clients(history).size() - 1).time() / MILLI;
        long longest = 0;
        long length = 0;
        for (long time = first + 1; time <= last; time++) {
            length = isExcluded.test(time) ? 0 : length + (idle.contains(time) ? 0 : 1);
            if (length > longest && (successes.contains(time) || time == last || isExcluded.test(time + 1))) {
                longest = acceptsGapEnd.test(time) ? length : longest;
            }
            length = successes.contains(time) ? 0 : length;
        }
        return longest;
    }

    private static List<Operation> clients(History history) {
        return history.operations().stream().filter(Operation::ofClient).toList();
    }

    private static Set<Long> successes(History history, String f) {
        return clients(history).stream()
                .filter(operation ->
                        operation.type() == Type.OK && operation.f().startsWith(f))
                .map(operation -> operation.time() / MILLI)
                .collect(Collectors.toSet());
    }

    /**
     * Returns the milliseconds of every period of at least one second in which no call of {@code f} was pending while
     * the other function (read or write) succeeded.
     */
    private static Set<Long> notInvoked(History history, String f) {
        List<Operation> clients = clients(history);
        List<Operation> sameKind =
                clients.stream().filter(event -> event.f().equals(f)).toList();
        Set<Long> others = successes(history, f.equals("read") ? "write" : "read");
        Set<Long> idle = new HashSet<>();
        int open = 0;
        for (int i = 0; i <= sameKind.size(); i++) {
            long from = (i == 0 ? clients.get(0) : sameKind.get(i - 1)).time() / MILLI;
            long to = (i == sameKind.size() ? clients.get(clients.size() - 1) : sameKind.get(i)).time() / MILLI;
            if (open == 0 && to - from >= 1_000 && others.stream().anyMatch(time -> time > from && time <= to)) {
                LongStream.rangeClosed(from + 1, to).forEach(idle::add);
            }
            open += i < sameKind.size() && sameKind.get(i).type() == Type.INVOKE ? 1 : -1;
        }
        return idle;
    }

    /** Returns the milliseconds of every period of at least one second with no request in flight. */
    private static Set<Long> idle(History history) {
        Set<Long> idle = new HashSet<>();
        Set<Integer> open = new HashSet<>();
        long before = 0;
        for (Operation operation : clients(history)) {
            long time = operation.time() / MILLI;
            for (long millis = before + 1; open.isEmpty() && time - before >= 1_000 && millis <= time; millis++) {
                idle.add(millis);
            }
            boolean begins =
                    operation.type() == Type.INVOKE ? open.add(operation.process()) : open.remove(operation.process());
            assertThat(begins).isTrue();
            before = time;
        }
        return idle;
    }

    /** Generates a run with three clients, up to three faults, outages and idle periods. */
    private static History history(RandomGenerator random) {
        List<Operation> operations = new ArrayList<>();
        Set<Integer> open = new HashSet<>();
        String[] calls = {"read", "read", "read"};
        long time = 10;
        long down = 0;
        int faults = 0;
        int healed = 0;
        for (int step = 0; step < 120; step++) {
            time += 1 + random.nextInt(60);
            if (random.nextInt(25) == 0) {
                down = time + random.nextInt(1_500);
            }
            int draw = random.nextInt(40);
            if (draw == 0 && faults < 3) {
                operations.add(fault(operations.size(), time, ++faults, "begun"));
                continue;
            }
            if (draw <= 2 && healed < faults) {
                operations.add(fault(operations.size(), time, ++healed, "healed"));
                continue;
            }
            if (draw == 3 && open.isEmpty()) {
                time += 2_000;
            }
            int process = random.nextInt(3);
            boolean begins = open.add(process);
            if (begins) {
                calls[process] = random.nextInt(4) == 0 ? "write" : "read";
            } else {
                open.remove(process);
            }
            Type type = begins ? Type.INVOKE : time < down ? Type.FAIL : Type.OK;
            operations.add(
                    new Operation(operations.size(), time * MILLI, process, type, calls[process], null, null, null));
        }
        return History.of(operations);
    }

    private static Operation fault(long index, long time, long id, String phase) {
        Map<String, Object> value = Map.of("id", id, "phase", phase, "name", "fault " + id, "targets", List.of("n1"));
        return new Operation(index, time * MILLI, Operation.NEMESIS, Type.INFO, "kill", null, value, null);
    }
}
