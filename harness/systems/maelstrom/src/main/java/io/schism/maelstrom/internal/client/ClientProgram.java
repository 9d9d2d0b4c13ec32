package io.schism.maelstrom.internal.client;

import io.schism.api.system.SystemOptions;
import io.schism.base.spi.text.Formats;
import io.schism.base.spi.text.InputLimit;
import io.schism.checkers.Budget;
import io.schism.checkers.CheckResult;
import io.schism.checkers.Checker;
import io.schism.checkers.history.History;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The client program of a run, with its log and its failures. A failure makes the run unknown. Thread-safe. */
final class ClientProgram implements Checker {

    /** After this many failures without a served request, waiting for a node is pointless. */
    private static final int MAX_CONSECUTIVE_FAILURES = 10;

    private record Breach(long nanoTime, String message) {}

    private final List<String> command;
    private final SystemOptions options;
    private final Duration grace;
    private final Map<Node, Breach> latest = new HashMap<>();
    private @Nullable String first;
    private @Nullable Path logFile;
    private long logged;
    private long failures;
    private long consecutiveFailures;
    private boolean everServed;
    private volatile Optional<List<?>> optionalRequests = Optional.empty();

    /** Creates a program that counts as hung once a response is overdue by {@code grace}. */
    ClientProgram(List<String> command, SystemOptions options, Duration grace) {
        this.command = command;
        this.options = options;
        this.grace = grace;
    }

    String workload() {
        return options.workload();
    }

    Duration grace() {
        return grace;
    }

    ProgramProcess start(Node node) throws ProgramException {
        return new ProgramProcess(command, line -> log(node, line));
    }

    /** Returns whether the program has declared an optional request. False until a process has responded to init. */
    boolean supports(String type) {
        return optionalRequests.filter(types -> types.contains(type)).isPresent();
    }

    boolean hasDeclared() {
        return optionalRequests.isPresent();
    }

    void declared(List<?> types) {
        optionalRequests = Optional.of(types);
    }

    synchronized void logTo(Path file) {
        logFile = file;
        options.progress().accept("the client's errors go to " + file);
    }

    synchronized void log(Node node, String line) {
        if (logFile == null || logged > InputLimit.CLIENT_LOG.value()) {
            return;
        }
        String entry = Instant.now() + " " + node + " " + line + "\n";
        logged += entry.length();
        try {
            Files.write(
                    logFile,
                    entry.getBytes(StandardCharsets.UTF_8),
                    StandardOpenOption.CREATE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            options.progress().accept("cannot write " + logFile + ": " + e.getMessage());
            logFile = null;
        }
    }

    synchronized void served() {
        everServed = true;
        consecutiveFailures = 0;
    }

    synchronized void failed(Node node, ProgramException cause) {
        String message = "the client of " + node + " " + cause.getMessage();
        latest.put(node, new Breach(System.nanoTime(), message));
        first = Objects.requireNonNullElse(first, message);
        failures++;
        consecutiveFailures++;
    }

    synchronized Optional<String> failure(Node node, Duration period) {
        return Optional.ofNullable(latest.get(node))
                .filter(breach -> System.nanoTime() - breach.nanoTime() <= period.toNanos())
                .map(Breach::message);
    }

    /** Returns the latest failure at a node if the program has never worked, or has stopped working. */
    synchronized Optional<String> fatalError(Node node) {
        return Optional.ofNullable(latest.get(node))
                .filter(breach -> !everServed || consecutiveFailures >= MAX_CONSECUTIVE_FAILURES)
                .map(Breach::message);
    }

    @Override
    public String name() {
        return "client";
    }

    @Override
    public synchronized CheckResult check(History history, Budget budget) {
        return first == null
                ? CheckResult.valid(name(), "the client followed the protocol")
                : CheckResult.unknown(name(), first + " (" + Formats.count(failures, "failure") + " in client.log)");
    }
}
