package io.schism.it.bench;

import io.schism.cli.spi.console.ExitCode;
import io.schism.it.bench.HistoryGenerator.Simulation;
import io.schism.it.bench.Row.Input;
import io.schism.it.bench.Row.Trait;
import io.schism.it.bench.Row.Variant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/** The rows that time {@code schism check}: at least one for each model. */
final class CheckRows {
    private static final int OPERATIONS = 10_000;
    private static final int LIMIT_SECONDS = 5;

    private final Path directory;
    private final long seed;

    CheckRows(Path directory, long seed) {
        this.directory = directory;
        this.seed = seed;
    }

    /** A kind of history, which several models may check. */
    private record Kind(String name, Function<HistoryGenerator, Simulation> simulation) {}

    List<Row> all() {
        Kind register = new Kind("register", Simulations::register);
        Kind counter = new Kind("counter", Simulations::counter);
        Kind set = new Kind("growing-set", Simulations::growingSet);
        Kind queue = new Kind("queue", history -> Simulations.queue(history, 0.49));
        Kind shortQueue = new Kind("short-queue", history -> Simulations.queue(history, 0.2));
        Kind lock = new Kind("lock", history -> Simulations.lock(history, false));
        Kind fencing = new Kind("fencing", history -> Simulations.lock(history, true));
        return List.of(
                row("register", register).with(Trait.PEER),
                row("register, sequential", register, "--consistency=sequential"),
                row("cas-register", new Kind("cas", Simulations::casRegisters)).with(Trait.PEER),
                row("versioned-register", new Kind("versioned", Simulations::versionedRegister)),
                row("kv", new Kind("kv", Simulations::map)),
                row("counter", counter),
                row("counter-bounds", counter),
                row("monotonic", counter),
                row("monotonic-session", counter),
                row("set, read whole", set).with(Trait.PEER),
                row("set, by element", new Kind("changing-set", Simulations::changingSet))
                        .with(Trait.PEER),
                row("set-full", set),
                row("final-set", set),
                row("fifo-queue", queue).with(Trait.PEER),
                row("fifo-queue, mostly empty", shortQueue).with(Trait.PEER),
                row("unordered-queue", queue).with(Trait.PEER),
                row("total-queue", new Kind("total-queue", Simulations::queueThatReturnsAll)),
                row("mutex", lock),
                row("lock", lock),
                row("fencing-lock", fencing),
                row("fencing", fencing),
                row("multi-register", new Kind("multi", history -> Simulations.transactions(history, "w", 1 << 30))),
                row("rw-register", new Kind("rw", history -> Simulations.transactions(history, "w", 20))),
                row("list-append", new Kind("append", history -> Simulations.transactions(history, "append", 20))),
                row("long-fork", new Kind("fork", Simulations::forks)),
                row("bank", new Kind("bank", Simulations::bank), "--initial=800"),
                row("unique-ids", new Kind("ids", Simulations::ids)),
                row("election", new Kind("election", Simulations::election)),
                row("saga", new Kind("saga", Simulations::saga)),
                row("liveness", new Kind("stalling", Simulations::stallingRegister)));
    }

    /** The name starts with the model. The driver of Porcupine takes the same arguments as Schism. */
    private Row row(String name, Kind kind, String... options) {
        String model = name.replaceFirst(",.*", "");
        return Row.of("check " + name, "10,000 operations", "ops", LIMIT_SECONDS, (contender, input, stopwatch) -> {
                    ProcessBuilder command = contender.command("check", "--model", model, file(kind, input));
                    command.command().addAll(List.of(options));
                    ExitCode verdict = input.variant() == Variant.INVALID ? ExitCode.INVALID : ExitCode.VALID;
                    return stopwatch.time(command, verdict.number()).per(OPERATIONS * input.scale());
                })
                .with(Trait.SCALES, Trait.HISTORIES);
    }

    private Path file(Kind kind, Input input) throws IOException {
        int operations = OPERATIONS * input.scale();
        Path file = directory.resolve(
                kind.name() + "-" + operations + "-" + input.variant().label() + ".jsonl");
        if (!Files.exists(file)) {
            new HistoryGenerator(operations, input.variant(), seed).write(kind.simulation(), file);
        }
        return file;
    }
}
