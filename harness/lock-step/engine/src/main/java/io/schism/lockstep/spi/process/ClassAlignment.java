package io.schism.lockstep.spi.process;

import io.schism.lockstep.spi.process.Instruction.Kind;
import io.schism.lockstep.spi.process.Instruction.Member;
import io.schism.lockstep.spi.process.InstructionDiff.Token;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Matches the instructions of one class in two builds. Not thread-safe.
 *
 * <p>Methods are paired by signature, then by name, then by body. Lambdas, anonymous classes and methods without a
 * partner are inlined where they are used, so that renumbering, renaming or extracting them changes nothing. The pairs
 * are then compared by an {@link InstructionDiff}.
 */
final class ClassAlignment {

    /** Stops inlining, which can grow exponentially. */
    private static final int MAX_INSTRUCTIONS = 5_000;

    final Side source;
    final Side target;

    ClassAlignment(String className, BuildCode sourceCode, BuildCode targetCode) {
        source = new Side(className, sourceCode, targetCode);
        target = new Side(className, targetCode, sourceCode);
        Map<Member, Member> pairs = new LinkedHashMap<>();
        pair(pairs, ClassAlignment::isNumbered, (side, method) -> method);
        pair(pairs, ClassAlignment::isNumbered, (side, method) -> method.name());
        pair(
                pairs,
                ClassAlignment::isLambda,
                (side, method) ->
                        side.code.bodyOf(method).stream().map(side::textOf).toList());
        pairs.forEach((ofSource, ofTarget) -> {
            List<Instruction> left = source.flatten(ofSource);
            List<Instruction> right = target.flatten(ofTarget);
            Map<Integer, Integer> matches = InstructionDiff.match(source.tokens(left), target.tokens(right));
            Map<Integer, Integer> inverse = new HashMap<>();
            matches.forEach((i, j) -> inverse.put(j, i));
            source.add(left, right, new TreeMap<>(matches));
            target.add(right, left, new TreeMap<>(inverse));
        });
    }

    /** Returns whether the compiler has generated a method, and numbered it in the order of the source. */
    private static boolean isNumbered(Member method) {
        return isLambda(method) || method.name().startsWith("access$");
    }

    private static boolean isLambda(Member method) {
        return method.name().startsWith("lambda$");
    }

    /** Pairs the remaining methods whose key is unique on both sides. */
    private void pair(Map<Member, Member> pairs, Predicate<Member> excluded, BiFunction<Side, Member, Object> key) {
        Map<Object, List<Member>> ofTarget = target.unpairedBy(excluded, key);
        source.unpairedBy(excluded, key).forEach((value, methods) -> {
            List<Member> candidates = ofTarget.getOrDefault(value, List.of());
            if (methods.size() == 1 && candidates.size() == 1) {
                pairs.put(methods.get(0), candidates.get(0));
                source.paired.add(methods.get(0));
                target.paired.add(candidates.get(0));
            }
        });
    }

    /** The class in one of the builds. */
    static final class Side {

        private final String className;
        private final BuildCode code;
        private final BuildCode otherCode;
        private final Set<Member> paired = new HashSet<>();
        private final Map<Instruction, Set<Instruction>> partners = new HashMap<>();
        private final Map<Instruction, List<String>> nearestSites = new HashMap<>();
        private final Map<StackTraceElement, Set<Instruction>> calls = new HashMap<>();

        /** The instructions in whose place the other build makes no call. */
        private final Set<Instruction> inserted = new HashSet<>();

        private Side(String className, BuildCode code, BuildCode otherCode) {
            this.className = className;
            this.code = code;
            this.otherCode = otherCode;
        }

        /** Returns the same instruction in the other build. It can have several if its method was inlined. */
        Set<Instruction> partnersOf(Instruction instruction) {
            return partners.getOrDefault(instruction, Set.of());
        }

        /** Returns the other build's names of the first common site from an instruction on, or else of the last one. */
        List<String> nearestSite(Instruction instruction) {
            return nearestSites.getOrDefault(instruction, List.of());
        }

        /** Returns whether a call leads to work that the other build does not do here. */
        boolean isAdded(Instruction call) {
            return inserted.contains(call) && partnersOf(call).isEmpty() && !isTransparent(call);
        }

        /** Returns whether a call may merely reflect how this build divides its code into methods. */
        boolean isTransparent(Instruction call) {
            return !inlinedAt(call).isEmpty() || hasOwnName(call.target);
        }

        /** Returns the calls that a stack frame can be in, given the name of the method above it. */
        List<Instruction> callsAt(StackTraceElement frame, String callee) {
            Set<Instruction> onLine = calls.getOrDefault(Instruction.positionOf(frame), Set.of());
            List<Instruction> named = onLine.stream()
                    .filter(call -> call.target.name().equals(callee))
                    .toList();
            // The name differs if the call went through a functional interface.
            return named.isEmpty() ? List.copyOf(onLine) : named;
        }

        private boolean hasOwnName(Member method) {
            return isNumbered(method) || (code.declaresName(method) && !otherCode.declaresName(method));
        }

        private Map<Object, List<Member>> unpairedBy(Predicate<Member> excluded, BiFunction<Side, Member, Object> key) {
            return code.methodsOf(className).keySet().stream()
                    .filter(method -> !paired.contains(method) && !excluded.test(method))
                    .collect(Collectors.groupingBy(
                            method -> key.apply(this, method), LinkedHashMap::new, Collectors.toList()));
        }

        private List<Instruction> flatten(Member method) {
            List<Instruction> flat = new ArrayList<>();
            append(method, new HashSet<>(), flat);
            return flat;
        }

        private void append(Member method, Set<Member> enclosing, List<Instruction> flat) {
            if (flat.size() < MAX_INSTRUCTIONS && enclosing.add(method)) {
                for (Instruction instruction : code.bodyOf(method)) {
                    flat.add(instruction);
                    inlinedAt(instruction).forEach(callee -> append(callee, enclosing, flat));
                }
                enclosing.remove(method);
            }
        }

        private List<Member> inlinedAt(Instruction instruction) {
            Member callee = instruction.target;
            if (!BuildCode.namedClassOf(callee.owner()).equals(className)) {
                return List.of();
            }
            boolean anonymous = !callee.owner().equals(className);
            Set<Member> declared = code.methodsOf(callee.owner()).keySet();
            if (instruction.kind == Kind.NEW && anonymous) {
                return declared.stream().filter(method -> !isLambda(method)).toList();
            }
            boolean inlined = anonymous ? isLambda(callee) : declared.contains(callee) && !paired.contains(callee);
            return inlined ? List.of(callee) : List.of();
        }

        private String textOf(Instruction instruction) {
            boolean namesMethod = instruction.kind == Kind.CALL || instruction.kind == Kind.LAMBDA;
            Member callee = instruction.target;
            boolean anonymous = !BuildCode.namedClassOf(callee.owner()).equals(callee.owner());
            boolean unstable = namesMethod && (anonymous ? isNumbered(callee) : hasOwnName(callee));
            return instruction.kind + (unstable ? "" : " " + callee.name());
        }

        /** Includes the body of a lambda, which may be all that tells two calls of {@code forEach} apart. */
        private Stream<String> textWithBody(Instruction instruction) {
            Stream<Instruction> body = inlinedAt(instruction).stream().flatMap(method -> code.bodyOf(method).stream());
            return Stream.concat(Stream.of(instruction), body).map(this::textOf);
        }

        private List<Token> tokens(List<Instruction> body) {
            Map<StackTraceElement, List<String>> lines = body.stream()
                    .distinct()
                    .collect(Collectors.groupingBy(
                            Instruction::position, Collectors.flatMapping(this::textWithBody, Collectors.toList())));
            return body.stream()
                    .map(instruction ->
                            new Token(textOf(instruction), lines.getOrDefault(instruction.position(), List.of())))
                    .toList();
        }

        /** Adds a method, whose instructions match those of the other build at the given indexes. */
        private void add(List<Instruction> own, List<Instruction> other, NavigableMap<Integer, Integer> matches) {
            NavigableMap<Integer, List<String>> sites = new TreeMap<>();
            matches.forEach((i, j) -> {
                partners.computeIfAbsent(own.get(i), _ -> new HashSet<>()).add(other.get(j));
                if (!other.get(j).sites.isEmpty()) {
                    sites.put(i, other.get(j).sites);
                }
            });
            for (int i = 0; i < own.size(); i++) {
                Instruction instruction = own.get(i);
                Optional.ofNullable(sites.ceilingEntry(i))
                        .or(() -> Optional.ofNullable(sites.lastEntry()))
                        .ifPresent(site -> nearestSites.putIfAbsent(instruction, site.getValue()));
                if (instruction.kind == Kind.CALL) {
                    calls.computeIfAbsent(instruction.position(), _ -> new LinkedHashSet<>())
                            .add(instruction);
                    if (!matches.containsKey(i) && !replacesCall(i, other, matches)) {
                        inserted.add(instruction);
                    }
                }
            }
        }

        /** Returns whether the other build makes a call between the matches that surround an index. */
        private static boolean replacesCall(
                int index, List<Instruction> other, NavigableMap<Integer, Integer> matches) {
            Map.Entry<Integer, Integer> before = matches.lowerEntry(index);
            Map.Entry<Integer, Integer> after = matches.higherEntry(index);
            return IntStream.range(
                            before == null ? 0 : before.getValue() + 1, after == null ? other.size() : after.getValue())
                    .anyMatch(between -> other.get(between).kind == Kind.CALL);
        }
    }
}
