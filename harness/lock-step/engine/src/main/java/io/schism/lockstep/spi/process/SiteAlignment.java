package io.schism.lockstep.spi.process;

import io.schism.lockstep.spi.process.ClassAlignment.Side;
import io.schism.lockstep.spi.process.Preemption.Arrival;
import io.schism.lockstep.spi.process.Preemption.Stop;
import io.schism.lockstep.spi.process.Preemption.Trap;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the place in a target build at which a thread of a source build has parked. Thread-safe.
 *
 * <p>An edit changes the meaning of a {@code park} step in two ways. It renumbers the sites of its own class, which a
 * {@link ClassAlignment} undoes. And an added call, such as a getter in a log statement, adds arrivals at sites of
 * unchanged classes. Arrivals within calls that only one build makes are therefore not counted.
 */
public final class SiteAlignment implements SiteMapping {
    /** How many of the innermost callers must match for two threads to count as parked at the same place. */
    private static final int COMPARED_CALLERS = 3;

    private final BuildCode source;
    private final BuildCode target;
    private final Map<String, ClassAlignment> classes = new HashMap<>();

    /** A stack frame, with the calls that it can be in; not empty. */
    private record Caller(Side side, List<Instruction> calls) {

        boolean isAdded() {
            return calls.stream().allMatch(side::isAdded);
        }

        boolean isTransparent() {
            return calls.stream().allMatch(side::isTransparent);
        }

        boolean matches(Caller other) {
            return calls.stream().anyMatch(call -> !Collections.disjoint(side.partnersOf(call), other.calls));
        }
    }

    /** Creates an alignment, which reads the class files of both builds on demand. */
    public SiteAlignment(RewritingLoader source, RewritingLoader target) {
        this.source = new BuildCode(source);
        this.target = new BuildCode(target);
    }

    @Override
    public synchronized Trap translate(String site, int skip) {
        return trap(
                source.instructionAt(site)
                        .map(found -> counterpartsOf(found, site))
                        .orElse(List.of(site)),
                skip);
    }

    @Override
    public synchronized Trap translate(Stop stop) {
        Arrival arrival = stop.arrival();
        Optional<Caller> outermostAdded =
                callersInSource(arrival).filter(Caller::isAdded).reduce((inner, outer) -> outer);
        if (outermostAdded.isPresent()) {
            return trap(
                    nearestSite(outermostAdded.get().calls().get(0)), Collections.frequency(stop.skipped(), arrival));
        }
        long added = stop.skipped().stream()
                .filter(earlier -> callersInSource(earlier).anyMatch(Caller::isAdded))
                .count();
        List<String> counterparts = counterpartsOf(arrival);
        return trap(
                counterparts.isEmpty()
                        ? instructionAt(arrival).map(this::nearestSite).orElse(List.of())
                        : counterparts,
                stop.skip() - (int) added);
    }

    @Override
    public synchronized boolean isSamePlace(Arrival inSource, Arrival inTarget) {

        List<Caller> expected = innermost(callersInSource(inSource));
        List<Caller> actual = innermost(callersInTarget(inTarget));
        return counterpartsOf(inSource).contains(inTarget.site())
                && callersInSource(inSource).noneMatch(Caller::isAdded)
                && expected.size() == actual.size()
                && IntStream.range(0, expected.size())
                        .allMatch(i -> expected.get(i).matches(actual.get(i)));
    }

    private Trap trap(List<String> sites, int skip) {
        return new Trap(sites::contains, skip, this::isCommon);
    }

    private synchronized boolean isCommon(Arrival inTarget) {
        return callersInTarget(inTarget).noneMatch(Caller::isAdded);
    }

    private List<String> counterpartsOf(Arrival arrival) {
        return instructionAt(arrival)
                .map(found -> counterpartsOf(found, arrival.site()))
                .orElse(List.of());
    }

    /** Returns the target's names of a site; none unless its instruction corresponds to exactly one, and vice versa. */
    private List<String> counterpartsOf(Instruction instruction, String site) {
        ClassAlignment alignment = alignmentOf(instruction.className);
        Set<Instruction> partners = alignment.source.partnersOf(instruction);
        List<String> copies = partners.stream()
                .filter(partner -> partners.size() == 1
                        && alignment.target.partnersOf(partner).size() == 1)
                .flatMap(partner -> partner.sites.stream())
                .toList();
        return copies.size() == instruction.sites.size()
                ? List.of(copies.get(instruction.sites.indexOf(site)))
                : copies;
    }

    private List<String> nearestSite(Instruction instruction) {
        return alignmentOf(instruction.className).source.nearestSite(instruction);
    }

    private Optional<Instruction> instructionAt(Arrival arrival) {
        return source.instructionAt(arrival.stack().get(0).getClassName().replace('.', '/'), arrival.site());
    }

    private static List<Caller> innermost(Stream<Caller> callers) {
        return callers.filter(caller -> !caller.isTransparent())
                .limit(COMPARED_CALLERS)
                .toList();
    }

    private Stream<Caller> callersInSource(Arrival arrival) {
        return callers(arrival.stack(), alignment -> alignment.source);
    }

    private Stream<Caller> callersInTarget(Arrival arrival) {
        return callers(arrival.stack(), alignment -> alignment.target);
    }

    /** Returns the frames below the top that belong to aligned methods, innermost first. */
    private Stream<Caller> callers(List<StackTraceElement> stack, Function<ClassAlignment, Side> build) {
        return IntStream.range(1, stack.size())
                .mapToObj(depth -> {
                    StackTraceElement frame = stack.get(depth);
                    Side side = build.apply(alignmentOf(frame.getClassName().replace('.', '/')));
                    return new Caller(
                            side, side.callsAt(frame, stack.get(depth - 1).getMethodName()));
                })
                .filter(caller -> !caller.calls().isEmpty());
    }

    private ClassAlignment alignmentOf(String className) {
        return classes.computeIfAbsent(
                BuildCode.namedClassOf(className), name -> new ClassAlignment(name, source, target));
    }
}
