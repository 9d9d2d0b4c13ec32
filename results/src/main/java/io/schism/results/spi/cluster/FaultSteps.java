package io.schism.results.spi.cluster;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** Finds the faults among the stored steps of a run in lock-step, and the steps that end them. Single-use. */
final class FaultSteps {
    /** The steps that arm a trigger, which a restart of the node keeps until it has fired. */
    private static final Set<String> TRIGGERS = Set.of("crash-at", "fail-at");

    private final List<Step> lasting = new ArrayList<>();
    private final List<FaultSpan> spans = new ArrayList<>();

    /** A step without its recording. Its words are its kind, then its nodes, then its options. */
    private record Step(int number, List<String> words) {
        String kind() {
            return words.getFirst();
        }

        /** Returns whether it is of a kind, and begins with the same arguments as the step that ends it. */
        boolean matches(String kind, List<String> arguments) {
            return kind().equals(kind)
                    && words.stream().skip(1).limit(arguments.size()).toList().equals(arguments);
        }

        FaultSpan until(long end) {
            return new FaultSpan("\"" + String.join(" ", words) + "\"", TimeUnit.SECONDS.toNanos(number), end);
        }
    }

    private FaultSteps() {}

    /** Returns the faults in the order of their steps. Each line is a step that has applied. */
    static List<FaultSpan> in(List<String> lines) {
        FaultSteps faults = new FaultSteps();
        for (int i = 0; i < lines.size(); i++) {
            faults.apply(new Step(
                    i + 1, List.of(lines.get(i).split(" -> ", 2)[0].strip().split(" +"))));
        }
        faults.lasting.forEach(fault -> faults.spans.add(fault.until(FaultSpan.UNHEALED)));
        return faults.spans.stream()
                .sorted(Comparator.comparingLong(FaultSpan::from))
                .toList();
    }

    private void apply(Step step) {
        List<String> arguments = step.words.stream().skip(1).toList();
        List<String> node = arguments.stream().limit(1).toList();
        switch (step.kind()) {
            case "cut", "hold-sync", "park", "crash-at", "fail-at" -> lasting.add(step);
            case "stop" -> {
                endWithProcess(step, node);
                lasting.add(step);
            }
            case "heal-link" -> end(step, fault -> fault.matches("cut", arguments));
            case "sync" -> end(step, fault -> fault.matches("hold-sync", node));
            case "unpark" -> end(step, fault -> fault.matches("park", arguments));
            case "start" -> restart(step, node);
            case "crash", "power", "restart", "restore" -> {
                restart(step, node);
                momentary(step);
            }
            case "drop", "break", "pause", "jump" -> momentary(step);
            case "settle", "heal", "serve", "administer", "check-stability", "check-election" -> end(step, _ -> true);
            case "check-failover" -> {
                end(step, _ -> true);
                momentary(step); // it isolates the leader
            }
            default -> {} // a request, a delivery or a tick
        }
    }

    /** A trigger survives if the node was down for another reason, or if it is meant for this restart. */
    private void restart(Step step, List<String> node) {
        if (lasting.stream().noneMatch(fault -> fault.matches("stop", node))) {
            end(
                    step,
                    fault -> fault.number < step.number - 1
                            && TRIGGERS.stream().anyMatch(kind -> fault.matches(kind, node)));
        }
        end(step, fault -> fault.matches("stop", node));
        endWithProcess(step, node);
    }

    private void endWithProcess(Step step, List<String> node) {
        end(step, fault -> fault.matches("hold-sync", node) || fault.matches("park", node));
    }

    private void momentary(Step step) {
        spans.add(step.until(TimeUnit.SECONDS.toNanos(step.number + 1L) - 1));
    }

    /** A fault ends at the start of a step, so it is not active at a violation in that step. */
    private void end(Step step, Predicate<Step> ended) {
        lasting.stream().filter(ended).forEach(fault -> spans.add(fault.until(TimeUnit.SECONDS.toNanos(step.number))));
        lasting.removeIf(ended);
    }
}
