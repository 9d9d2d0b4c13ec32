package io.schism.harness.nights;

import io.schism.results.figures.Proportion;
import io.schism.results.store.JsonLines;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Repeats a setup until it is clear whether it still fails as the first run did: a sequential probability ratio test (Wald, "Sequential tests of
 * statistical hypotheses", Annals of Mathematical Statistics 16(2), 1945). Every try is written down, so that a search that was interrupted goes through
 * them again without a run. Used by one thread.
 */
final class FailureCheck {
    /** How often a smaller plan may be accepted although it has lost most of its power. */
    static final double WRONGLY_ACCEPTED = 0.05;
    /** How often a smaller plan may be refused although it fails nearly as often. */
    static final double WRONGLY_REFUSED = 0.2;

    /** A plan is as good as the first when it fails at least this often, compared with it. */
    private static final double KEPT = 0.8;

    private static final double LOST = 0.25;

    private final Path file;
    private final Map<String, List<Boolean>> known = new HashMap<>();
    private final Map<String, List<Boolean>> made = new HashMap<>();

    /** A line of the file. */
    private record Try(String setup, boolean failed) {}

    /** Goes on with the tries that this file holds, if there is one. */
    FailureCheck(Path file) {
        this.file = file;
        JsonLines.read(file, Try.class)
                .forEach(done -> known.computeIfAbsent(done.setup, key -> new ArrayList<>())
                        .add(done.failed));
    }

    /** One more try, by a run or from the file; returns whether it failed as the first run did. */
    boolean once(Setup setup, BooleanSupplier run) {
        List<Boolean> mine = made.computeIfAbsent(setup.key(), key -> new ArrayList<>());
        List<Boolean> before = known.getOrDefault(setup.key(), List.of());
        if (mine.size() < before.size()) {
            mine.add(before.get(mine.size()));
        } else {
            mine.add(run.getAsBoolean());
            JsonLines.add(file, new Try(setup.key(), mine.get(mine.size() - 1)));
        }
        return mine.get(mine.size() - 1);
    }

    /**
     * Whether the setup fails about as often as the first did.
     *
     * @param rate how often that one fails
     * @param run one run of the setup
     */
    boolean stillFails(Setup setup, double rate, BooleanSupplier run) {
        double good = KEPT * rate;
        double bad = LOST * rate;
        double accept = Math.log((1 - WRONGLY_REFUSED) / WRONGLY_ACCEPTED);
        double refuse = Math.log(WRONGLY_REFUSED / (1 - WRONGLY_ACCEPTED));
        double evidence = 0;
        while (evidence > refuse && evidence < accept) {
            evidence += once(setup, run) ? Math.log(good / bad) : Math.log((1 - good) / (1 - bad));
        }
        return evidence >= accept;
    }

    /** Returns whether the setup was run at least once. */
    boolean tried(Setup setup) {
        return !made.getOrDefault(setup.key(), List.of()).isEmpty();
    }

    /** How often the setup failed so far, in words with the bounds of the true rate. */
    String odds(Setup setup) {
        List<Boolean> mine = made.getOrDefault(setup.key(), List.of());
        if (mine.isEmpty()) {
            return "not tried";
        }
        long failed = mine.stream().filter(each -> each).count();
        return failed + " of " + mine.size() + " runs (" + new Proportion(failed, mine.size()).bounds() + ")";
    }

    /** How often a setup was run, and how often it failed as the first run did. */
    record Count(int failed, int runs) {}

    Count count(Setup setup) {
        List<Boolean> mine = made.getOrDefault(setup.key(), List.of());
        return new Count((int) mine.stream().filter(each -> each).count(), mine.size());
    }

    /** By the rule of succession, so that a few tries never say "always" or "never". */
    double rate(Setup setup) {
        List<Boolean> mine = made.getOrDefault(setup.key(), List.of());
        return (mine.stream().filter(each -> each).count() + 1.0) / (mine.size() + 2.0);
    }

    /** The rate that the setup surely has, with 95 % confidence. */
    double surely(Setup setup) {
        Count count = count(setup);
        return count.runs == 0 ? 0 : new Proportion(count.failed, count.runs).lower();
    }
}
