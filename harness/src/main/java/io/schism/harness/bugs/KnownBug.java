package io.schism.harness.bugs;

import io.schism.results.figures.Proportion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A known or suspected bug in released software. Immutable.
 *
 * @param name the name for {@code ./schism bugs NAME}
 * @param software the software and its version
 * @param etcd the affected etcd versions, one of which must be on the PATH; empty if there is no such requirement
 * @param fault a short description of the triggering fault
 * @param promise the violated guarantee
 * @param explanation the mechanism of the bug
 * @param upstream the upstream reports, as {@code etcd-io/etcd#15271} or URLs; empty if unreported
 * @param expected the expected outcome of the reproduction
 * @param attempts the maximum number of reproduction attempts
 * @param guilty the arguments of {@code ./schism test} that trigger the bug
 * @param healthy the arguments of the control run, which lacks only the cause of the bug and must be valid
 * @param measured the last measured reproduction rate
 * @param signature identifies the bug in a failed run; null if it cannot be identified reliably
 */
public record KnownBug(
        String name,
        String software,
        List<String> etcd,
        String fault,
        String promise,
        String explanation,
        List<String> upstream,
        Expected expected,
        int attempts,
        List<String> guilty,
        List<String> healthy,
        Measured measured,
        @Nullable Signature signature) {
    public KnownBug {
        if (attempts < 1) {
            throw new IllegalArgumentException("attempts (" + attempts + ") of " + name + " must be at least 1");
        }
        etcd = List.copyOf(etcd);
        upstream = List.copyOf(upstream);
        guilty = List.copyOf(guilty);
        healthy = List.copyOf(healthy);
    }

    /** The expected outcome of the reproduction attempts. */
    public enum Expected {
        /** At least one attempt is invalid. */
        CONVICTED("invalid"),
        /** The bug is suspected but has never been reproduced. Either outcome is accepted. */
        HUNTED("hunted");

        private final String word;

        Expected(String word) {
            this.word = word;
        }

        /** Returns the label shown in listings. */
        public String word() {
            return word;
        }
    }

    /**
     * A measured reproduction rate. {@code ./schism bugs NAME --repeat N} repeats the measurement.
     *
     * @param runs the number of runs, with seeds starting at 1
     * @param convictions the number of invalid runs
     * @param seconds the median time from cluster start to an invalid verdict; 0 if no run was invalid
     */
    public record Measured(int runs, int convictions, int seconds) {
        public Measured {
            if (runs < 1 || convictions < 0 || convictions > runs || (convictions == 0) != (seconds == 0)) {
                throw new IllegalArgumentException("convictions (" + convictions + ") in " + runs + " runs, after "
                        + seconds + " s, cannot have been measured");
            }
        }

        /** Describes the counts and the median time. */
        public String words() {
            return convictions + " of " + runs + " runs invalid" + (convictions == 0 ? "" : ", " + seconds + " s");
        }

        /**
         * Returns the 95% confidence interval of the rate. Valid only if the series did not stop at the first failure.
         */
        public String bounds() {
            return new Proportion(convictions, runs).bounds();
        }
    }

    /** Returns the workload that reproduces the bug. */
    public String workload() {
        return argument(guilty, "--workload").orElse("register");
    }

    /** Returns a copy that uses another workload at its default rate and concurrency. Keeps {@code measured}. */
    public KnownBug triedBy(String other) {
        return new KnownBug(
                name,
                software,
                etcd,
                fault,
                promise,
                explanation,
                upstream,
                expected,
                attempts,
                triedBy(other, guilty),
                triedBy(other, healthy),
                measured,
                signature);
    }

    private static List<String> triedBy(String other, List<String> arguments) {
        List<String> words = new ArrayList<>();
        for (int i = 0; i < arguments.size(); i += 2) {
            if (!List.of("--workload", "--rate", "--concurrency").contains(arguments.get(i))) {
                words.addAll(arguments.subList(i, i + 2));
            }
        }
        words.addAll(List.of("--workload", other));
        return words;
    }

    /** Returns the value of {@code --system}. */
    public String system() {
        return argument(guilty, "--system").orElse("ratis");
    }

    /** Returns the directory of the example that provides the system; empty for built-in systems. */
    public Optional<String> example() {
        return Optional.ofNullable(BugLedger.EXAMPLES.get(system()));
    }

    /** Returns the command line for a run with these arguments. */
    public String command(List<String> arguments) {
        return "./schism "
                + example().map(folder -> "--plugin " + folder + "/target ").orElse("") + "test "
                + String.join(" ", arguments);
    }

    /** Describes the software required to reproduce the bug. */
    public String needs() {
        if (example().isPresent()) {
            return "an example: build it as %s/README.md says, then run ./schism --plugin %s/target bugs %s"
                    .formatted(example().get(), example().get(), name);
        }
        if (!system().equals("etcd")) {
            return "Apache Ratis, which comes with Schism";
        }
        Optional<String> program = argument(guilty, "--binary");
        return program.map(version -> "etcd " + version)
                        .orElse(etcd.isEmpty() ? "any etcd" : "etcd " + String.join(" or ", etcd))
                + argument(healthy, "--binary")
                        .filter(version -> !program.equals(Optional.of(version)))
                        .map(version -> ", and etcd " + version + " for the control run")
                        .orElse("");
    }

    private static Optional<String> argument(List<String> arguments, String option) {
        int at = arguments.indexOf(option);
        return at < 0 ? Optional.empty() : Optional.of(arguments.get(at + 1));
    }

    /** Describes a workaround, derived from the options in which the control run differs. */
    String mend() {
        String more = difference(healthy, guilty);
        return more.isEmpty() ? "leave out " + difference(guilty, healthy) : "run with " + more;
    }

    /** Returns the options and values that are in {@code some} but not in {@code others}. */
    private static String difference(List<String> some, List<String> others) {
        List<String> options = new ArrayList<>();
        for (int i = 0; i < some.size(); i += 2) {
            String option = some.get(i) + " " + some.get(i + 1);
            if (!String.join(" ", others).contains(option)) {
                options.add(option);
            }
        }
        return String.join(" ", options);
    }

    /** Starts building an entry. */
    static Builder row(String name, String software, String fault) {
        return new Builder(name, software, fault);
    }

    /** Builds an entry. Finish with {@link #convicted} or {@link #hunted}. */
    static final class Builder {
        /** The accepted probability that all attempts miss the bug by chance. */
        private static final double TOLERATED = 0.01;

        private static final int MOST_ATTEMPTS = 10;

        private final String name;
        private final String software;
        private final String fault;
        private List<String> etcd = List.of();
        private String promise = "";
        private String explanation = "";
        private List<String> upstream = List.of();
        private List<String> guilty = List.of();
        private List<String> healthy = List.of();
        private @Nullable Signature signature;

        private Builder(String name, String software, String fault) {
            this.name = name;
            this.software = software;
            this.fault = fault;
        }

        /** Requires one of these etcd versions. */
        Builder onlyEtcd(String... versions) {
            etcd = List.of(versions);
            return this;
        }

        Builder breaks(String what, String how) {
            promise = what;
            explanation = how;
            return this;
        }

        Builder reported(String... where) {
            upstream = List.of(where);
            return this;
        }

        Builder recognizedBy(Signature facts) {
            signature = facts;
            return this;
        }

        Builder guilty(String arguments) {
            guilty = List.of(arguments.split(" "));
            return this;
        }

        Builder healthy(String arguments) {
            healthy = List.of(arguments.split(" "));
            return this;
        }

        /** Builds a reproduced bug, and derives the number of attempts from the measurement. */
        KnownBug convicted(int convictions, int runs, int seconds) {
            return build(Expected.CONVICTED, attempts(convictions, runs), new Measured(runs, convictions, seconds));
        }

        /** Builds a suspected bug that none of {@code runs} runs reproduced. */
        KnownBug hunted(int runs) {
            return build(Expected.HUNTED, 1, new Measured(runs, 0, 0));
        }

        private KnownBug build(Expected expected, int attempts, Measured measured) {
            return new KnownBug(
                    name,
                    software,
                    etcd,
                    fault,
                    promise,
                    explanation,
                    upstream,
                    expected,
                    attempts,
                    guilty,
                    healthy,
                    measured,
                    signature);
        }

        /**
         * Returns how many attempts make it unlikely that all miss the bug. By the rule of succession, after {@code c}
         * reproductions in {@code n} runs the next run misses with probability {@code (n - c + 1) / (n + 2)}.
         */
        private static int attempts(int convictions, int runs) {
            double miss = (runs - convictions + 1.0) / (runs + 2.0);
            return Math.min(MOST_ATTEMPTS, (int) Math.ceil(Math.log(TOLERATED) / Math.log(miss)));
        }
    }
}
