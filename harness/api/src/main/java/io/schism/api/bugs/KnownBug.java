package io.schism.api.bugs;

import io.schism.results.spec.TestKey;
import io.schism.results.spec.TestSpec;
import io.schism.results.spi.report.CommandLine;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A known or suspected bug in released software, or documented behavior that fails a run. Immutable.
 *
 * @param name the name for {@code ./schism replay builtin:NAME}
 * @param software the software and its version
 * @param requirement what must be installed to reproduce the bug
 * @param fault a short description of the triggering fault
 * @param guarantee the violated guarantee
 * @param explanation the mechanism of the bug
 * @param upstream the upstream reports, as {@code owner/repository#123} or URLs; empty if unreported
 * @param expected the expected outcome of the reproduction
 * @param attempts the maximum number of reproduction attempts
 * @param reproduction the test that triggers the bug
 * @param control the test of the control run, which lacks only the cause of the bug and must be valid
 * @param measured the last measured reproduction rate
 * @param signature identifies the bug in a failed run; null if it cannot be identified reliably
 * @param documented whether this is no bug, but the documented effect of a setting or of a misuse
 */
public record KnownBug(
        String name,
        String software,
        Requirement requirement,
        String fault,
        String guarantee,
        String explanation,
        List<String> upstream,
        Expected expected,
        int attempts,
        TestSpec reproduction,
        TestSpec control,
        Measured measured,
        @Nullable Signature signature,
        boolean documented) {
    public KnownBug {
        if (attempts < 1) {
            throw new IllegalArgumentException("attempts (" + attempts + ") of " + name + " must be at least 1");
        }

        upstream = List.copyOf(upstream);
    }

    /**
     * What must be installed to reproduce a bug.
     *
     * @param description the required software; empty to derive it from the versions and the command lines
     * @param versions the affected versions, one of which the system's default binary must have; empty for any
     * @param hint how to install the first of these versions
     */
    public record Requirement(String description, List<String> versions, String hint) {
        /** Requires only the system, and the binaries that the command lines name. */
        public static final Requirement SYSTEM = described("");

        public Requirement {
            versions = List.copyOf(versions);
        }

        /** Returns a requirement that is only described, because it needs no check. */
        public static Requirement described(String description) {
            return new Requirement(description, List.of(), "");
        }

        /** Requires that the system's default binary has one of these versions. */
        public static Requirement defaultBinary(String hint, String... versions) {
            return new Requirement("", List.of(versions), hint);
        }
    }

    /** The expected outcome of the reproduction attempts. */
    public enum Expected {
        /** At least one attempt is invalid. */
        REPRODUCED("invalid"),
        /** The bug is suspected but has never been reproduced. Either outcome is accepted. */
        SUSPECTED("either");

        private final String label;

        Expected(String label) {
            this.label = label;
        }

        /** Returns the label shown in listings. */
        public String label() {
            return label;
        }
    }

    /**
     * A measured reproduction rate. {@code ./schism replay builtin:NAME --repeat N} repeats the measurement.
     *
     * @param runs the number of runs, with seeds starting at 1
     * @param reproductions the number of invalid runs
     * @param seconds the median time from cluster start to an invalid verdict; 0 if no run was invalid
     */
    public record Measured(int runs, int reproductions, int seconds) {
        public Measured {
            if (runs < 1 || reproductions < 0 || reproductions > runs || (reproductions == 0) != (seconds == 0)) {
                throw new IllegalArgumentException("inconsistent measurement: " + reproductions + " of " + runs
                        + " runs invalid, median " + seconds + " s");
            }
        }

        /** Describes how many runs reproduced the bug, and the median time to do so. */
        public String describe() {
            return reproductions + " of " + runs + " runs invalid" + (reproductions == 0 ? "" : ", " + seconds + " s");
        }
    }

    /** Returns the workload that reproduces the bug. */
    public String workload() {
        return reproduction.find(TestKey.WORKLOAD).orElse("register");
    }

    /**
     * Returns a copy that uses another workload at that workload's default rate and concurrency. The copy keeps the
     * reproduction rate that was measured with the original workload.
     */
    public KnownBug withWorkload(String workloadName) {
        return new KnownBug(
                name,
                software,
                requirement,
                fault,
                guarantee,
                explanation,
                upstream,
                expected,
                attempts,
                withWorkload(workloadName, reproduction),
                withWorkload(workloadName, control),
                measured,
                signature,
                documented);
    }

    private static TestSpec withWorkload(String workloadName, TestSpec test) {
        return test.without(TestKey.RATE, TestKey.CONCURRENCY).with(TestKey.WORKLOAD, workloadName);
    }

    /** Returns the value of {@code --system}. */
    public String system() {
        return reproduction
                .find(TestKey.SYSTEM)
                .orElseThrow(() -> new IllegalStateException("the reproduction of " + name + " has no --system"));
    }

    /** Returns the command line that runs a test. */
    public String command(TestSpec test) {
        return CommandLine.schism(List.of()) + "test " + CommandLine.of(test.arguments());
    }

    /** Describes the software required to reproduce the bug. */
    public String requirements() {
        if (!requirement.description().isEmpty()) {
            return requirement.description();
        }
        List<String> versions = requirement.versions();
        Optional<String> binary = reproduction.find(TestKey.BINARY);
        return binary.map(version -> system() + " " + version)
                        .orElse(versions.isEmpty() ? "any " + system() : system() + " " + String.join(" or ", versions))
                + control.find(TestKey.BINARY)
                        .filter(version -> !binary.equals(Optional.of(version)))
                        .map(version -> ", and " + system() + " " + version + " for the control run")
                        .orElse("");
    }

    /** Returns a one-line reason and hint if the default binary, which has this version, cannot reproduce the bug. */
    public Optional<String> unsupportedReason(String version) {
        List<String> versions = requirement.versions();
        return versions.isEmpty() || versions.contains(version)
                ? Optional.empty()
                : Optional.of(name + " needs " + system() + " " + String.join(" or ", versions)
                        + " on the PATH, but found " + version + "; put the directory of " + versions.get(0)
                        + " first on the PATH (" + requirement.hint() + ")");
    }

    /** Returns how to identify the bug in a failed run; empty if it has no signature. */
    Optional<KnownBugs.Recognizable> recognizable() {
        return Optional.ofNullable(signature)
                .map(known -> new KnownBugs.Recognizable(name, known, workaround(), documented));
    }

    /** Describes a workaround, derived from the options in which the control run differs from the reproduction. */
    private String workaround() {
        String addedOptions = difference(control, reproduction);
        return addedOptions.isEmpty() ? "leave out " + difference(reproduction, control) : "run with " + addedOptions;
    }

    /** Returns the options and values that are in {@code some} but not in {@code others}. */
    private static String difference(TestSpec some, TestSpec others) {
        return String.join(" ", some.differenceFrom(others).arguments());
    }

    /** Starts building a bug; the parameters are those of the record. */
    public static Builder entry(String name, String software, String fault) {
        return new Builder(name, software, fault);
    }

    /** Builds a known bug. Finish with {@link #reproduced} or {@link #suspected}. */
    public static final class Builder {
        /** The accepted probability that all attempts miss the bug by chance. */
        private static final double MISS_PROBABILITY = 0.01;

        private static final int MAX_ATTEMPTS = 10;

        private final String name;
        private final String software;
        private final String fault;
        private Requirement requirement = Requirement.SYSTEM;
        private String guarantee = "";
        private String explanation = "";
        private List<String> upstream = List.of();
        private TestSpec reproduction = TestSpec.EMPTY;
        private TestSpec control = TestSpec.EMPTY;
        private @Nullable Signature signature;
        private boolean documented;

        private Builder(String name, String software, String fault) {
            this.name = name;
            this.software = software;
            this.fault = fault;
        }

        /** Sets what must be installed. */
        public Builder requires(Requirement installed) {
            requirement = installed;
            return this;
        }

        /** Sets the violated guarantee and the mechanism of the bug, without a final period. */
        public Builder breaks(String violatedGuarantee, String mechanism) {
            guarantee = violatedGuarantee;
            explanation = mechanism;
            return this;
        }

        /** Marks the entry as documented behavior, which is listed apart from the bugs. */
        public Builder documented() {
            documented = true;
            return this;
        }

        /** Sets the upstream reports. */
        public Builder reported(String... reports) {
            upstream = List.of(reports);
            return this;
        }

        /** Lets failed runs that meet these conditions be labeled with the bug. */
        public Builder recognizedBy(Signature conditions) {
            signature = conditions;
            return this;
        }

        /** Sets the test that triggers the bug, as options that {@link TestSpec#parse} accepts. */
        public Builder reproduction(String arguments) {
            reproduction = TestSpec.parse(arguments);
            return this;
        }

        /** Sets the arguments of the control run, in the form of {@link #reproduction}. */
        public Builder control(String arguments) {
            control = TestSpec.parse(arguments);
            return this;
        }

        /** Builds a reproduced bug, and derives the number of attempts from the measurement. */
        public KnownBug reproduced(int reproductions, int runs, int seconds) {
            return build(
                    Expected.REPRODUCED, attempts(reproductions, runs), new Measured(runs, reproductions, seconds));
        }

        /** Builds a suspected bug that none of {@code runs} runs reproduced. */
        public KnownBug suspected(int runs) {
            return build(Expected.SUSPECTED, 1, new Measured(runs, 0, 0));
        }

        private KnownBug build(Expected expected, int attempts, Measured measured) {
            return new KnownBug(
                    name,
                    software,
                    requirement,
                    fault,
                    guarantee,
                    explanation,
                    upstream,
                    expected,
                    attempts,
                    reproduction,
                    control,
                    measured,
                    signature,
                    documented);
        }

        /**
         * Returns how many attempts make it unlikely that all miss the bug. By the rule of succession, after {@code c}
         * reproductions in {@code n} runs the next run misses with probability {@code (n - c + 1) / (n + 2)}.
         */
        private static int attempts(int reproductions, int runs) {
            double miss = (runs - reproductions + 1.0) / (runs + 2.0);
            return Math.min(MAX_ATTEMPTS, (int) Math.ceil(Math.log(MISS_PROBABILITY) / Math.log(miss)));
        }
    }
}
