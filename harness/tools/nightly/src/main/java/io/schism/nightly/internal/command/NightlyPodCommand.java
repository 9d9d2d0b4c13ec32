package io.schism.nightly.internal.command;

import io.schism.cli.Main;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.Interrupts;
import io.schism.cli.spi.console.Subcommand;
import io.schism.nightly.internal.kubernetes.PodAgent;
import io.schism.nightly.internal.kubernetes.PodSession;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code schism nightly pod}: the processes that {@code nightly --on kubernetes} starts in a shard's pod. */
@Command(name = "pod", hidden = true, description = "Run a shard in a pod of nightly --on kubernetes.")
final class NightlyPodCommand extends Subcommand {
    @Option(names = "--connect", description = "Serve the caller on standard input and output.")
    private boolean connect;

    @Option(names = "--processors", paramLabel = "N", description = "Number of processors that the shard uses.")
    private Optional<Integer> processors = Optional.empty();

    @Override
    public Integer call() {
        Path directory = Path.of("").toAbsolutePath();
        List<String> schism = new ArrayList<>(((Main) spec.root().userObject()).relaunchCommand());
        // A pod has no CPU limit, so a JVM would count the processors of the node. The runs inherit this option.
        processors.ifPresent(count -> schism.add(1, "-XX:ActiveProcessorCount=" + count));
        if (connect) {
            // Unlike System.out, this stream reports write errors.
            new PodSession(directory, schism, System.in, new FileOutputStream(FileDescriptor.out)).serve();
            return ExitCode.VALID.number();
        }
        PodAgent agent = new PodAgent(directory, schism, out()::println);
        try (Interrupts interrupts = Interrupts.handledBy(agent::stop)) {
            return agent.run();
        }
    }
}
