package io.schism.api.application;

import io.schism.api.application.CasePlayer.Outcome;
import io.schism.api.spi.file.ScratchFiles;
import io.schism.api.spi.jvm.ChildJvm;
import io.schism.api.spi.jvm.InstanceJvm;
import io.schism.api.spi.jvm.ObjectLine;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.Serializable;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TimeZone;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Screens cases in a child JVM, which has its own static fields, working directory and temporary files. It returns only
 * outcomes without a failure, so every failure in a report has happened in the test's JVM. Not thread-safe.
 */
final class CaseWorker implements AutoCloseable {
    /** The time for a case beyond the timeout of one call, which the worker enforces itself. */
    private static final Duration CASE_TIME = Duration.ofMinutes(1);

    /** The system properties that a worker does not take from the test's JVM. */
    private static final Set<String> OWN_PROPERTIES = Set.of("user.dir", "java.io.tmpdir", "java.class.path");

    private final List<Path> directories = new ArrayList<>();
    private final BlockingQueue<Response> responses = new LinkedBlockingQueue<>();
    private final ChildJvm jvm;
    private final Duration timeout;
    private final Set<String> excluded;

    /** Reports that a case did not pass in a worker, whether because of the state machine or of the process. */
    static final class NotPassed extends RuntimeException {
        private static final long serialVersionUID = 1L;

        /** Whether the worker died or a call hung there, so that what the state machine did is unknown. */
        final boolean lost;

        NotPassed(String reason, boolean lost) {
            super(reason);
            this.lost = lost;
        }
    }

    private record Request(ReplicaPath path, @Nullable Long focus, List<CaseStep> steps, boolean withState)
            implements Serializable {}

    private record SetUp(String name, String description, String payload) implements Serializable {
        SetUp(ApplicationRequest command) {
            this(command.name(), command.description(), command.payload().toString());
        }

        ApplicationRequest command() {
            return new ApplicationRequest(name, description, Payload.parse(payload));
        }
    }

    private sealed interface Response extends Serializable {}

    /** An outcome, whose state is in the form of {@link StateFields#toJson}. */
    private record Passed(
            List<CaseStep> successful,
            CheckCounts counts,
            @Nullable Object state) implements Response {}

    private record Failed(String reason, boolean lost) implements Response {}

    /**
     * Starts a JVM, without waiting for it.
     *
     * @param excluded the paths in the state that are not compared
     */
    CaseWorker(CasePlayer.Rules rules, Instances instances, Set<String> excluded) throws IOException {
        this.timeout = rules.callTimeout().plus(CASE_TIME);
        this.excluded = excluded;
        Application<?> application = instances.application();
        String encoded = ApplicationCodec.encode(application);
        try {
            directories.add(ScratchFiles.directoryInMemory("worker"));
            // Libraries unpack native code to the temporary directory, and a tmpfs may forbid running it.
            directories.add(ScratchFiles.directory("worker"));
            Program program = new Program(
                    encoded,
                    System.getProperties().stringPropertyNames().stream()
                            .filter(name -> !OWN_PROPERTIES.contains(name))
                            .collect(Collectors.toMap(name -> name, name -> System.getProperty(name, ""))),
                    Locale.getDefault(),
                    TimeZone.getDefault(),
                    instances.clockOffset(),
                    instances.isolated(),
                    rules.setUp().stream().map(SetUp::new).toList(),
                    rules.callTimeout(),
                    Set.copyOf(excluded),
                    directories.get(0).toString());
            List<String> options = List.of(
                    "-Xmx" + Runtime.getRuntime().maxMemory(),
                    application.hasAssertions() ? "-ea" : "-da",
                    // A JVM reads these two only when it starts.
                    "-Dfile.encoding=" + Charset.defaultCharset().name(),
                    "-Djava.library.path=" + System.getProperty("java.library.path", ""),
                    "-Djava.io.tmpdir=" + directories.get(1),
                    InstanceJvm.removing(directories));
            jvm = new ChildJvm(
                    ChildJvm.command(application.classLoader(), options, List.of("worker"))
                            .directory(Files.createDirectory(directories.get(0).resolve("work"))
                                    .toFile()),
                    ObjectLine.encode(program),
                    new Output());
        } catch (IOException | RuntimeException e) {
            directories.forEach(ScratchFiles::removeQuietly);
            throw e;
        }
    }

    /**
     * Plays a trial, and returns how the worker differs from the test's JVM. One that lacks a file of the working
     * directory, or some setup of the test, could be checking another state machine, so give it no case then.
     *
     * @param expected the outcome in the test's JVM, which has no failure
     */
    Optional<String> difference(TestCase trial, Outcome expected) {
        Optional<String> difference;
        try {
            difference = difference(expected, screen(trial, true));
        } catch (NotPassed e) {
            difference = Optional.of(String.valueOf(e.getMessage()));
        }
        return difference.map(text -> "with an empty working directory, " + text);
    }

    private Optional<String> difference(Outcome expected, Outcome actual) {
        if (!expected.successful().equals(actual.successful())) {
            return Optional.of("other commands succeeded");
        }
        return expected
                .finalState()
                .orElseThrow()
                .allDifferences(actual.finalState().orElseThrow())
                .stream()
                .filter(difference -> !excluded.contains(difference.path()))
                .findFirst()
                .map(FieldDifference::describe);
    }

    /**
     * Plays a case.
     *
     * @param withState whether the outcome needs its final state
     * @throws NotPassed if the case fails or cannot run, or if the JVM exits or does not respond in time. Give the
     *     worker no further case, for which a late response would be taken.
     */
    Outcome screen(TestCase testCase, boolean withState) {
        Long focus = testCase.focus().isPresent() ? testCase.focus().getAsLong() : null;
        jvm.send(ObjectLine.encode(new Request(testCase.path(), focus, testCase.steps(), withState)));
        Response response;
        try {
            response = responses.poll(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            response = new Failed("the wait for a worker JVM was interrupted", true);
        }
        if (!(response instanceof Passed passed)) {
            throw response instanceof Failed failed
                    ? new NotPassed(failed.reason(), failed.lost())
                    : new NotPassed("a worker JVM did not respond within " + timeout.toMillis() + " ms", false);
        }
        return new Outcome(
                List.of(),
                testCase.with(passed.successful()),
                Optional.ofNullable(passed.state()).map(StateFields::fromJson),
                List.of(),
                passed.counts());
    }

    /** Kills the JVM, ends the wait for it, and removes its files. Idempotent and thread-safe. */
    @Override
    public void close() {
        jvm.kill();
        responses.add(new Failed("a worker JVM was ended", true));
        directories.forEach(ScratchFiles::removeQuietly);
    }

    private final class Output implements ChildJvm.Listener {
        @Override
        public void reported(long nanoTime, String text) {
            try {
                responses.add(ObjectLine.decode(text, Response.class));
            } catch (IOException | ClassNotFoundException | IllegalArgumentException e) {
                responses.add(new Failed("the response of a worker JVM is unreadable (" + e + ")", false));
            }
        }

        @Override
        public void exited(String reason) {
            responses.add(new Failed("a worker JVM " + Excerpts.abbreviate(reason), true));
        }
    }

    /**
     * What the child runs.
     *
     * @param application encoded, because its static initializers may read the properties
     * @param properties the system properties of the test
     */
    private record Program(
            String application,
            Map<String, String> properties,
            Locale locale,
            TimeZone zone,
            Duration clockOffset,
            boolean isolated,
            List<SetUp> setUp,
            Duration callTimeout,
            Set<String> excluded,
            String scratch)
            implements InstanceJvm.Program {

        @Override
        public void run(InstanceJvm jvm) throws IOException, ClassNotFoundException, InterruptedException {
            System.getProperties().putAll(properties);
            Locale.setDefault(locale);
            TimeZone.setDefault(zone);
            // A case that fails is played again in the test's JVM, and logs there.
            System.setOut(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
            System.setErr(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
            Instances instances = new Instances(
                    ApplicationCodec.decode(application, ClassLoader.getSystemClassLoader()), clockOffset);
            instances.setIsolated(isolated);
            CasePlayer.Rules rules =
                    new CasePlayer.Rules(setUp.stream().map(SetUp::command).toList(), callTimeout);
            try (CasePlayer player = new CasePlayer(instances, rules, Path.of(scratch))) {
                while (true) {
                    jvm.report(ObjectLine.encode(screen(player, ObjectLine.decode(jvm.receive(), Request.class))));
                }
            }
        }

        private Response screen(CasePlayer player, Request request) {
            OptionalLong focus = request.focus() == null ? OptionalLong.empty() : OptionalLong.of(request.focus());
            Outcome outcome;
            try {
                outcome = player.play(new TestCase(request.path(), focus, request.steps()), CaseDepth.SCREEN, excluded);
            } catch (RuntimeException e) {
                return new Failed(String.valueOf(e.getMessage()), player.abandoned());
            }
            if (!outcome.failures().isEmpty()) {
                return new Failed(outcome.failures().get(0).failure().message(), false);
            }
            return new Passed(
                    outcome.successful().steps(),
                    outcome.counts(),
                    outcome.finalState()
                            .filter(state -> request.withState())
                            .map(StateFields::toJson)
                            .orElse(null));
        }
    }
}
