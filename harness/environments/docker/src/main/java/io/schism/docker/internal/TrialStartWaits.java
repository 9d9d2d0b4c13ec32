package io.schism.docker.internal;

import io.schism.base.spi.thread.DaemonThread;
import io.schism.base.spi.thread.Deadline;
import io.schism.base.spi.thread.Sleep;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Says what a {@link TrialStart} is waiting for, and finds out whether a wait that ran out has proved anything. A
 * container that sleeps through most of a wait would not have got much further on an idle machine. One that computes,
 * or queues for a processor or a disk, might have. Only {@link #close} is thread-safe.
 */
final class TrialStartWaits implements AutoCloseable {
    static final String PREFIX = "trial start: ";

    private static final Duration FIRST_REPORT = Duration.ofSeconds(3);
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(10);
    private static final Duration SAMPLE_INTERVAL = Duration.ofSeconds(1);

    /** A container that works at one look in this many is held up by the machine. */
    private static final int WORKING_ONE_IN = 4;

    private final Consumer<String> console;
    private final Predicate<String> isWorking;
    private final Thread reporter;

    private volatile Optional<Wait> current = Optional.empty();
    private List<String> others = List.of();
    private boolean conclusive = true;

    /** Starts to report. The predicate returns whether a container, given by its ID, has a thread that is not asleep. */
    TrialStartWaits(Consumer<String> console, Predicate<String> isWorking) {
        this.console = console;
        this.isWorking = isWorking;
        this.reporter = DaemonThread.start("schism-trial-progress", this::report);
    }

    /** One step of the trial. It lasts until the next begins. */
    final class Wait {
        private final long start = System.nanoTime();
        private final Map<String, Integer> looks = new HashMap<>();
        private final Map<String, Integer> working = new HashMap<>();
        private Deadline nextSample = Deadline.after(SAMPLE_INTERVAL);
        private volatile String activity;
        private volatile Duration limit;

        private Wait(String activity, Duration limit) {
            this.activity = activity;
            this.limit = limit;
        }

        /** Changes what is reported, such as {@code waiting for a to serve}, and how long that may yet take. */
        void describe(String next, Duration remaining) {
            activity = next;
            limit = elapsed().plus(remaining);
        }

        /** Looks at the containers that are awaited, and at the others, unless it has just done so. */
        void sample(Collection<String> containers) {
            if (nextSample.passed()) {
                withOthers(containers).forEach(this::look);
                nextSample = Deadline.after(SAMPLE_INTERVAL);
            }
        }

        private void look(String container) {
            looks.merge(container, 1, Integer::sum);
            working.merge(container, isWorking.test(container) ? 1 : 0, Integer::sum);
        }

        /** Records that the trial goes on without what it has awaited of some containers. */
        void giveUp(Collection<String> containers) {
            withOthers(containers).forEach(this::look);
            conclusive &= withOthers(containers)
                    .allMatch(id -> WORKING_ONE_IN * working.getOrDefault(id, 0) < looks.getOrDefault(id, 0));
        }

        private Stream<String> withOthers(Collection<String> awaited) {
            return awaited.isEmpty()
                    ? Stream.empty()
                    : Stream.concat(awaited.stream(), others.stream()).distinct();
        }

        private Duration elapsed() {
            return Duration.ofNanos(System.nanoTime() - start);
        }

        String status() {
            return PREFIX + activity + " (" + elapsed().toSeconds() + " s of at most "
                    + limit.plusMillis(500).toSeconds() + " s)";
        }
    }

    /** Names the running containers. One that is awaited may sleep only because another is held up. */
    void watch(Collection<String> containers) {
        others = List.copyOf(containers);
    }

    /** Begins a step, such as {@code building the image of a}. */
    Wait begin(String activity, Duration limit) {
        Wait wait = new Wait(activity, limit);
        current = Optional.of(wait);
        return wait;
    }

    /** Ends the current step. */
    void end() {
        current = Optional.empty();
    }

    /** Returns whether no container was held up by the machine when a wait for it ran out. */
    boolean areConclusive() {
        return conclusive;
    }

    private void report() {
        Deadline next = Deadline.after(Duration.ZERO);
        while (Sleep.forTime(SAMPLE_INTERVAL)) {
            Optional<Wait> wait = current.filter(it -> it.elapsed().compareTo(FIRST_REPORT) >= 0);
            if (wait.isPresent() && next.passed()) {
                console.accept(wait.get().status());
                next = Deadline.after(REPORT_INTERVAL.minus(SAMPLE_INTERVAL.dividedBy(2)));
            }
        }
    }

    @Override
    public void close() {
        end();
        reporter.interrupt();
    }
}
