package io.schism.explore;

import io.schism.api.application.Application;
import io.schism.api.system.DatabaseProvider;
import io.schism.base.InputException;
import io.schism.base.spi.text.ConsoleText;
import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.TextFiles;
import io.schism.checkers.UsageException;
import io.schism.checkers.Verdict;
import io.schism.core.spi.options.Jobs;
import io.schism.core.spi.verdict.Baseline;
import io.schism.core.spi.verdict.PassedTest;
import io.schism.core.spi.verdict.RunOutcome;
import io.schism.explore.internal.run.Exploration;
import io.schism.explore.internal.run.FailureStory;
import io.schism.explore.internal.run.LockStepTarget;
import io.schism.explore.internal.run.ReferenceOptions;
import io.schism.explore.internal.run.SavedSchedule;
import io.schism.explore.internal.run.ScheduleReplay;
import io.schism.explore.internal.run.SearchOutcome;
import io.schism.explore.internal.search.SearchFocus;
import io.schism.lockstep.LockStep;
import io.schism.lockstep.spi.schedule.ClusterShape;
import io.schism.lockstep.spi.schedule.ScheduleFile;
import io.schism.results.spi.report.OpeningText;
import io.schism.results.spi.result.Finding;
import io.schism.results.spi.run.RunInfo;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Runs {@code schism explore} and {@code schism replay} from a test, with JUnit or any other framework.
 *
 * <pre>{@code
 * Explorer.of(new MyStore()).nodes(3).timeLimit(Duration.ofSeconds(30)).explore();
 * Explorer.of(new MyStore()).replay(Path.of("src/test/resources/lost-write.schedule"));
 * }</pre>
 *
 * <p>By default, it searches clusters of one to five voters with a random seed, for 60 s or until it has enough
 * episodes. It shrinks for up to 60 s, and writes its runs under {@code target/schism}. A passing run prints its
 * notes and old failures to standard output. Not thread-safe.
 */
public final class Explorer {
    private static final int SEED_BOUND = 1_000_000;

    private final DatabaseProvider system;
    private final Map<String, String> settings = new LinkedHashMap<>();
    private Optional<String> binary = Optional.empty();
    private Optional<String> against = Optional.empty();
    private SearchFocus focus = SearchFocus.NONE;
    private OptionalInt nodes = OptionalInt.empty();
    private Optional<Duration> timeLimit = Optional.empty();
    private Duration shrinkLimit = Duration.ofSeconds(60);
    private long seed = new SecureRandom().nextInt(SEED_BOUND);
    private Jobs jobs = Jobs.of(Optional.empty());
    private Path runs = Path.of("target", "schism");

    private Explorer(DatabaseProvider system) {
        var _ = LockStep.require(system);
        this.system = system;
    }

    /**
     * Returns an explorer of a system, such as an {@link io.schism.lockstep.EmbeddedLibrary}.
     *
     * @throws UsageException if the system cannot run in lock-step
     */
    public static Explorer of(DatabaseProvider system) {
        return new Explorer(system);
    }

    /**
     * Returns an explorer of your own state machine, on three voters by default. Failures of its Raft library are
     * listed in the report, and do not fail the test. {@link #workload} and {@link #against} do not apply.
     *
     * @throws UsageException if the application has no command, or the driver of its library is not on the class path
     */
    public static Explorer of(Application<?> application) {
        return new Explorer(application.system());
    }

    /**
     * Sets the number of voters that each episode starts with.
     *
     * @throws UsageException unless it is from 1 to 5
     */
    public Explorer nodes(int voters) {
        if (voters < 1 || voters > ClusterShape.MAX_VOTERS) {
            throw new UsageException("nodes (" + voters + ") must be from 1 to " + ClusterShape.MAX_VOTERS);
        }
        nodes = OptionalInt.of(voters);
        return this;
    }

    /**
     * Runs only one workload, as {@code --workload} does.
     *
     * @throws UsageException unless it is {@code store} or {@code append}
     */
    public Explorer workload(String name) {
        focus = SearchFocus.of(Optional.of(name));
        return this;
    }

    /** Fixes a setting of the system in every episode, as {@code --set} does. */
    public Explorer set(String name, String value) {
        settings.put(name, value);
        return this;
    }

    /** Selects the tested build, as {@code --binary} does. By default, a library is taken from the class path. */
    public Explorer binary(String build) {
        binary = Optional.of(build);
        return this;
    }

    /**
     * Sets the reference build, as {@code --against} does. It runs without the {@linkplain #set settings}, and the
     * failures that it has too do not fail the search.
     *
     * @param build a version or a path; for a library, a jar or a directory of jars or classes
     */
    public Explorer against(String build) {
        against = Optional.of(build);
        return this;
    }

    /** Sets the duration of the search. At least one episode runs, and a changed build needs 10 to pass. */
    public Explorer timeLimit(Duration limit) {
        timeLimit = Optional.of(limit);
        return this;
    }

    /** Sets the further time for comparing and shrinking failures, and for extending one to harm. */
    public Explorer shrinkLimit(Duration limit) {
        shrinkLimit = limit;
        return this;
    }

    /** Sets the seed, which determines every episode. */
    public Explorer seed(long newSeed) {
        seed = newSeed;
        return this;
    }

    /**
     * Sets how many episodes run at once, as {@code --jobs} does. The default is one per core, if the heap allows. The
     * episodes of a {@linkplain #seed seed} do not depend on it.
     *
     * @throws UsageException unless it is from 1 to 256
     */
    public Explorer jobs(int count) {
        jobs = Jobs.of(Optional.of(count));
        return this;
    }

    /** Sets the directory for runs. */
    public Explorer runs(Path directory) {
        runs = directory;
        return this;
    }

    /**
     * Searches for a failure, and returns the run directory if there is none, or only {@linkplain #against old} ones.
     *
     * @throws AssertionError if a failure is new or undecided, or the verdict is unknown; the message has the story and
     *     the path of the schedule
     * @throws UsageException if the system rejects the settings, or a generator of an application throws
     * @throws UncheckedIOException if the run cannot be stored
     */
    public Path explore() {
        try {
            Exploration exploration = new Exploration(
                    target(),
                    new Exploration.Options(
                            nodes,
                            timeLimit.orElse(Exploration.DEFAULT_TIME_LIMIT),
                            shrinkLimit,
                            seed,
                            focus,
                            ReferenceOptions.of(against, against.isPresent()),
                            Optional.empty()),
                    line -> {});
            exploration.useJobs(jobs);
            if (timeLimit.isEmpty()) {
                exploration.playNeededEpisodes();
            }
            SearchOutcome result = exploration.execute();
            Optional<SavedSchedule> saved = result.reproducer();
            return requireValid(
                    result.run(),
                    describeOld(result),
                    ", seed " + seed,
                    saved.map(SavedSchedule::story),
                    Optional.empty(),
                    saved.map(SavedSchedule::file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /**
     * Plays a schedule, and returns the run directory if every step applies as recorded, without a violation.
     *
     * @throws AssertionError unless the verdict is valid
     * @throws UsageException if the file is not a schedule of this system
     * @throws UncheckedIOException if it cannot be read, or the run cannot be stored
     */
    public Path replay(Path schedule) {
        String text;
        try {
            text = TextFiles.read(schedule);
        } catch (InputException e) {
            throw new UncheckedIOException(e.getMessage(), new IOException(e));
        }
        try {
            ScheduleFile steps = ScheduleFile.parse(text);
            if (!steps.system().equals(system.name())) {
                throw new UsageException(
                        schedule + " is a schedule of " + steps.system() + ", not of " + system.name());
            }
            ScheduleReplay.Outcome result = new ScheduleReplay(target(), steps).execute();
            List<String> old = result.run().result().passing().stream()
                    .map(Finding::describe)
                    .toList();
            return requireValid(result.run(), old, "", result.story(), result.also(), Optional.of(schedule));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private LockStepTarget target() {
        return new LockStepTarget(
                system, binary, Map.copyOf(settings), Optional.empty(), Baseline.EMPTY, runs, List.of());
    }

    private static List<String> describeOld(SearchOutcome result) {
        return result.comparison().stream()
                .flatMap(comparison -> comparison.old().stream())
                .map(old -> old.describeAnomalies() + " in " + Formats.count(old.episodes(), "episode") + " ("
                        + old.describeCause() + "; " + old.reproducerName() + ")")
                .toList();
    }

    private static Path requireValid(
            RunOutcome outcome,
            List<String> old,
            String suffix,
            Optional<FailureStory> story,
            Optional<String> also,
            Optional<Path> schedule) {
        if (outcome.result().verdict() == Verdict.VALID) {
            PassedTest.print(outcome.record(), outcome.result(), old, outcome.directory());
            return outcome.directory();
        }
        RunInfo info = outcome.record().info();
        List<String> lines = new ArrayList<>();
        OpeningText.junit(
                        FailureStory.opening(outcome.result(), story),
                        info.workload() + " on " + info.software() + suffix)
                .lines()
                .forEach(lines::add);
        story.ifPresent(found -> lines.add("story: " + String.join(" ", found.events())));
        also.ifPresent(violation -> lines.add("also: " + violation));
        schedule.ifPresent(file -> lines.add("schedule: " + file));
        lines.add("report: " + outcome.directory().resolve("report.html"));
        throw new AssertionError(ConsoleText.lines(lines.stream()));
    }
}
