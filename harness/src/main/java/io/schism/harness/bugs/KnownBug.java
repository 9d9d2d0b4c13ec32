package io.schism.harness.bugs;

import io.schism.results.figures.Proportion;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A promise that released software breaks, or may break. Immutable.
 *
 * @param name as {@code ./schism bugs NAME} takes it
 * @param software the software and its version
 * @param etcd the versions of etcd that show the bug, one of which must be on the PATH; empty when any or none will do
 * @param fault the fault that triggers the bug, in a few words
 * @param promise the broken promise, in a few words
 * @param explanation how it is broken, in sentences
 * @param upstream where the bug is reported: {@code etcd-io/etcd#15271} or an address; empty when nowhere
 * @param expected what the guilty runs are expected to end with
 * @param attempts how many guilty runs to make at most
 * @param guilty arguments of {@code ./schism test} that trigger the bug
 * @param healthy arguments that differ only in what causes the bug; every such run must be valid
 * @param measured results of the guilty runs when they were last measured
 * @param signature by what a failed run is recognized as this bug; null when nothing tells it from others for certain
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

    /** What a row expects of its guilty runs. */
    public enum Expected {
        /** At least one of the attempts is convicted. */
        CONVICTED("invalid"),
        /** The bug may exist, but no run has shown it yet. Either outcome is fine, and a conviction is news. */
        HUNTED("hunted");

        private final String word;

        Expected(String word) {
            this.word = word;
        }

        /** The word in lists. */
        public String word() {
            return word;
        }
    }

    /**
     * Results of real runs; {@code ./schism bugs NAME --repeat N} measures them again.
     *
     * @param runs how many runs were made, with seeds from 1
     * @param convictions how many of them were convicted
     * @param seconds median time of a convicted run, from the start of the cluster to the verdict; 0 without convictions
     */
    public record Measured(int runs, int convictions, int seconds) {
        public Measured {
            if (runs < 1 || convictions < 0 || convictions > runs || (convictions == 0) != (seconds == 0)) {
                throw new IllegalArgumentException("convictions (" + convictions + ") in " + runs + " runs, after "
                        + seconds + " s, cannot have been measured");
            }
        }

        /** {@code 3 of 5 runs convicted, 26 s}. */
        public String words() {
            return convictions + " of " + runs + " runs convicted" + (convictions == 0 ? "" : ", " + seconds + " s");
        }

        /** The probability that one run convicts, with 95 % confidence: {@code 23 to 88 %}. Runs must not stop at a conviction. */
        public String bounds() {
            return new Proportion(convictions, runs).bounds();
        }
    }

    /** The workload of the guilty runs. */
    public String workload() {
        return argument(guilty, "--workload").orElse("register");
    }

    /** The same bug tried by another workload, at that one's own rate and concurrency. What was measured stays that of the first. */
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

    /** The system that is tested, as {@code --system} names it. */
    public String system() {
        return argument(guilty, "--system").orElse("ratis");
    }

    /** The folder of the example that brings the system; empty for systems that come with Schism. */
    public Optional<String> example() {
        return Optional.ofNullable(BugLedger.EXAMPLES.get(system()));
    }

    /** The command line that makes a run with these arguments. */
    public String command(List<String> arguments) {
        return "./schism "
                + example().map(folder -> "--plugin " + folder + "/target ").orElse("") + "test "
                + String.join(" ", arguments);
    }

    /** What must be there to try the bug, in words. */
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
                        .map(version -> ", and etcd " + version + " for the healthy twin")
                        .orElse("");
    }

    private static Optional<String> argument(List<String> arguments, String option) {
        int at = arguments.indexOf(option);
        return at < 0 ? Optional.empty() : Optional.of(arguments.get(at + 1));
    }

    /** How to avoid it, in words: what the healthy runs do otherwise. */
    String mend() {
        String more = difference(healthy, guilty);
        return more.isEmpty() ? "leave out " + difference(guilty, healthy) : "run with " + more;
    }

    /** The options of the first that the second does not have, each with its value. */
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

    /** Starts a row of the ledger. */
    static Builder row(String name, String software, String fault) {
        return new Builder(name, software, fault);
    }

    /** Builds a row; {@link #convicted} or {@link #hunted} comes last. */
    static final class Builder {
        /** If all attempts miss although the chance of that is below this, the row is broken. */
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

        /** Needs one of these versions of etcd. */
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

        /** What was measured; the number of attempts follows from it. */
        KnownBug convicted(int convictions, int runs, int seconds) {
            return build(Expected.CONVICTED, attempts(convictions, runs), new Measured(runs, convictions, seconds));
        }

        /** This many runs were made, and none was convicted. */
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
         * How many runs it takes until it is very unlikely that all of them miss. By the rule of succession, with {@code c} of {@code n} runs
         * convicted, the next run misses with probability {@code (n - c + 1) / (n + 2)}.
         */
        private static int attempts(int convictions, int runs) {
            double miss = (runs - convictions + 1.0) / (runs + 2.0);
            return Math.min(MOST_ATTEMPTS, (int) Math.ceil(Math.log(TOLERATED) / Math.log(miss)));
        }
    }
}
