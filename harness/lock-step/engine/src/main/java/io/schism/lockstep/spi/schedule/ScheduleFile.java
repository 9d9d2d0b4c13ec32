package io.schism.lockstep.spi.schedule;

import io.schism.base.InputException;
import io.schism.base.spi.input.InputValue;
import io.schism.base.spi.secret.Secrets;
import io.schism.checkers.Anomaly;
import io.schism.checkers.UsageException;
import io.schism.lockstep.internal.format.RetiredSteps;
import io.schism.results.spi.format.TextFormat;
import io.schism.results.spi.spec.TestFile;
import io.schism.results.spi.spec.TestKey;
import io.schism.results.spi.spec.TestSpec;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The content of a schedule file; {@code docs/reference/schedules.md} describes the format. It is data, and names no
 * program. Immutable.
 *
 * @param system the name of the system, as for {@code --system}
 * @param old the violations that the reference build had in these steps or that the baseline accepted, which do not
 *     fail a replay
 * @param shows the anomaly that a replay describes if it has several, with the step in which it was recorded
 * @param substitutions the steps that stand for others in the file
 */
public record ScheduleFile(
        String system,
        ClusterShape shape,
        List<Line> lines,
        List<Occurrence> old,
        Optional<Occurrence> shows,
        List<Substitution> substitutions) {
    private static final String ARROW = "->";
    private static final String INCOMPLETE =
            "a schedule needs a line \"system NAME\", a line \"cluster voters=3\", and at least one step";
    private static final int STEP_WIDTH = 36;
    private static final Pattern VERSION = Pattern.compile(TextFormat.KEY + " +(\\S+)");
    private static final Pattern SYSTEM = Pattern.compile("system +([\\w.-]+)");
    private static final Pattern CLUSTER =
            Pattern.compile("cluster +voters=(\\d{1,3})(?: +learners=(\\d{1,3}))?(?: +disks=(on|off))?"
                    + "(?: +workload=(store|append|application))?(?: +clock=(shared|independent))?");
    private static final Pattern VIOLATION = Pattern.compile("(?:old|shows) +(\\d{1,6}) +(.+)");
    private static final Pattern SETTING = Pattern.compile("set +([\\w.-]+)=(.*)");

    /**
     * A step with its recording.
     *
     * @param reaction what the cluster did in response; empty if the step was written by hand
     */
    public record Line(ScheduleStep step, Optional<String> reaction) {
        /** Returns the line as a file has it. */
        @Override
        public String toString() {
            return line(step.toString(), reaction);
        }
    }

    /**
     * A step of the file that Schism cannot take. The schedule has another in its place, without the checks of this one.
     *
     * @param number its position, counted from 1
     * @param reaction what the file has recorded for it
     */
    public record Substitution(int number, String original, Optional<String> reaction) {}

    public ScheduleFile {
        substitutions = List.copyOf(substitutions);
        lines = List.copyOf(lines);
        old = List.copyOf(old);
    }

    /** Creates a schedule without substitutions. */
    public ScheduleFile(
            String system, ClusterShape shape, List<Line> lines, List<Occurrence> old, Optional<Occurrence> shows) {
        this(system, shape, lines, old, shows, List.of());
    }

    /** Creates a schedule in which no violation is old. */
    public ScheduleFile(String system, ClusterShape shape, List<Line> lines) {
        this(system, shape, lines, List.of(), Optional.empty());
    }

    /** Returns the steps without their recordings. */
    public List<ScheduleStep> steps() {
        return lines.stream().map(Line::step).toList();
    }

    /**
     * Returns the first substitution without which the recorded failure may not occur: that for the failing step, or
     * for an earlier one that acted on the cluster.
     */
    public Optional<Substitution> essentialSubstitution() {
        int failing = shows.map(Occurrence::step).orElse(lines.size());
        return substitutions.stream()
                .filter(step -> shows.isPresent() || step.reaction.isPresent())
                .filter(step -> step.number == failing || (step.number < failing && RetiredSteps.acts(step.original)))
                .findFirst();
    }

    /** Returns the text of the file, which starts with the given comments. */
    public String format(List<String> comments) {
        List<String> text = new ArrayList<>();
        comments.stream().flatMap(String::lines).forEach(comment -> text.add("# " + comment));
        text.add(TextFormat.KEY + " " + TextFormat.SCHEDULE.version());
        text.add("system " + system);
        text.add("cluster voters=" + shape.voters() + " learners=" + shape.learners() + " disks="
                + (shape.disks() ? "on" : "off")
                + (shape.kind().workload() == EpisodeWorkload.APPEND
                        ? ""
                        : " workload=" + shape.kind().workload().id())
                + (shape.kind().sharedClock() ? " clock=shared" : ""));
        shape.settings().forEach((name, value) -> text.add("set " + name + "=" + value));
        old.forEach(violation -> text.add("old " + violation.step() + " " + violation.anomaly()));
        shows.ifPresent(violation -> text.add("shows " + violation.step() + " " + violation.anomaly()));
        text.add("");
        int header = text.size();
        lines.forEach(line -> text.add(line.toString()));
        // A copy keeps the retired steps, so that its replay claims no more than that of the original.
        substitutions.forEach(step -> text.set(header + step.number - 1, line(step.original, step.reaction)));
        return String.join("\n", text) + "\n";
    }

    private static String line(String step, Optional<String> reaction) {
        return reaction.map(text -> ("%-" + STEP_WIDTH + "s %s %s").formatted(step, ARROW, text))
                .orElse(step);
    }

    /**
     * Parses the text of a file.
     *
     * @throws UsageException if it is malformed; the message names the line, but does not quote it
     */
    public static ScheduleFile parse(String text) {
        ScheduleFile schedule = parsePrefix(text);
        if (schedule.lines().isEmpty()) {
            throw new UsageException(INCOMPLETE);
        }
        return schedule;
    }

    /** Like {@link #parse}, but the text need not have a step. */
    public static ScheduleFile parsePrefix(String text) {
        Parser parser = new Parser();
        List<String> all = text.lines().map(String::strip).toList();
        for (int i = 0; i < all.size(); i++) {
            try {
                parser.add(all.get(i));
            } catch (InputException e) {
                throw new UsageException("line " + (i + 1) + ": " + e.getMessage(), e);
            }
        }
        return parser.finish();
    }

    /**
     * Reads the steps of a test file. They may start with the lines that precede the steps in a schedule file.
     *
     * @throws UsageException if they are malformed; the message names the line
     */
    public static ScheduleFile of(InputValue test) {
        Parser parser = new Parser();
        parser.system = Optional.of(test.get(TestKey.SYSTEM.name()).text());
        parser.settings.putAll(TestFile.read(test).get(TestKey.SET));
        test.find(TestKey.NODES.name())
                .ifPresent(nodes -> nodes.check(() -> parser.add("cluster voters=" + nodes.text())));
        InputValue steps = test.get(TestKey.STEPS.name());
        for (InputValue step : steps.items()) {
            String line = step.text().strip();
            step.check(() -> parser.add(line));
        }
        if (parser.cluster.isEmpty() || parser.lines.isEmpty()) {
            throw steps.invalid("needs the size of the cluster, such as nodes: 3, and at least one step");
        }
        return parser.finish();
    }

    /** Returns the test from which {@link #of} reads an equal schedule. */
    public TestSpec toTest() {
        return TestSpec.EMPTY
                .with(TestKey.SYSTEM, system)
                .withSettings(shape.settings())
                .with(
                        TestKey.STEPS,
                        format(List.of())
                                .lines()
                                .filter(line -> !line.isEmpty()
                                        && !VERSION.matcher(line).matches()
                                        && !SYSTEM.matcher(line).matches()
                                        && !SETTING.matcher(line).matches())
                                .toList());
    }

    private static final class Parser {
        private final Map<String, String> settings = new LinkedHashMap<>();
        private final List<Line> lines = new ArrayList<>();
        private final List<Occurrence> old = new ArrayList<>();
        private final List<Substitution> substitutions = new ArrayList<>();
        private Optional<Occurrence> shows = Optional.empty();
        private Optional<String> system = Optional.empty();
        private Optional<ClusterShape> cluster = Optional.empty();

        void add(String line) {
            if (line.isEmpty() || line.startsWith("#")) {
                return;
            }
            switch (line.split("\\s", 2)[0]) {
                case TextFormat.KEY ->
                    TextFormat.SCHEDULE.require(header(VERSION, line, true, TextFormat.KEY + " NUMBER")
                            .group(1));
                case "system" ->
                    system = Optional.of(header(SYSTEM, line, system.isEmpty(), "system NAME")
                            .group(1));
                case "cluster" -> {
                    Matcher shape = header(
                            CLUSTER,
                            line,
                            cluster.isEmpty(),
                            "cluster voters=3 learners=0 disks=off workload=store clock=shared");
                    cluster = Optional.of(new ClusterShape(
                            Integer.parseInt(shape.group(1)),
                            shape.group(2) == null ? 0 : Integer.parseInt(shape.group(2)),
                            "on".equals(shape.group(3)),
                            Map.of(),
                            new EpisodeKind(
                                    shape.group(4) == null
                                            ? EpisodeWorkload.APPEND
                                            : EpisodeWorkload.named(shape.group(4)),
                                    "shared".equals(shape.group(5)))));
                }
                case "old" -> old.add(occurrence(header(VIOLATION, line, true, "old STEP ANOMALY")));
                case "shows" ->
                    shows = Optional.of(occurrence(header(VIOLATION, line, shows.isEmpty(), "shows STEP ANOMALY")));
                case "set" -> {
                    Matcher setting = header(SETTING, line, true, "set NAME=VALUE");
                    settings.put(setting.group(1), Secrets.seal(setting.group(1), setting.group(2)));
                }
                default ->
                    addStep((system.equals(Optional.of("etcd")) ? RetiredSteps.renamed(line) : line).split(ARROW, 2));
            }
        }

        private void addStep(String[] parts) {
            Optional<String> reaction = parts.length == 1 ? Optional.empty() : Optional.of(parts[1].strip());
            String words = parts[0].strip().replaceAll("\\s+", " ");
            RetiredSteps.successor(words)
                    .ifPresentOrElse(
                            successor -> {
                                lines.add(new Line(ScheduleStep.parse(successor), Optional.empty()));
                                substitutions.add(new Substitution(lines.size(), words, reaction));
                            },
                            () -> lines.add(new Line(ScheduleStep.parse(parts[0]), reaction)));
        }

        private static Occurrence occurrence(Matcher violation) {
            return new Occurrence(Integer.parseInt(violation.group(1)), Anomaly.of(violation.group(2)));
        }

        private Matcher header(Pattern pattern, String line, boolean first, String form) {
            Matcher matcher = pattern.matcher(line);
            if (!matcher.matches() || !first || !lines.isEmpty()) {
                throw new UsageException("expected \"" + form + "\", once and before the first step");
            }
            return matcher;
        }

        ScheduleFile finish() {
            if (system.isEmpty() || cluster.isEmpty()) {
                throw new UsageException(INCOMPLETE);
            }
            ClusterShape shape = cluster.get();
            return new ScheduleFile(system.get(), shape.withSettings(settings), lines, old, shows, substitutions);
        }
    }
}
