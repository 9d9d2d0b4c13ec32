package io.schism.maelstrom.internal.client;

import io.schism.api.cluster.ClusterClient;
import io.schism.api.cluster.Guarantees;
import io.schism.api.environment.Endpoint;
import io.schism.api.spi.client.ClientProgramProvider;
import io.schism.api.spi.client.ClientWorkloads;
import io.schism.api.spi.system.Attachable;
import io.schism.api.spi.system.Settings;
import io.schism.api.system.Binaries;
import io.schism.api.system.Database;
import io.schism.api.system.SystemOptions;
import io.schism.api.system.SystemWorkloads;
import io.schism.api.system.TestDefaults;
import io.schism.base.spi.process.SearchPath;
import io.schism.base.spi.secret.Secrets;
import io.schism.checkers.UsageException;
import io.schism.maelstrom.internal.Scripts;
import io.schism.nemesis.plan.Parameter;
import io.schism.workloads.SessionWorkload;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The {@code custom} system: any store, reached through the program that {@code --client} names. */
public final class CustomProvider
        implements ClientProgramProvider, Attachable, Binaries, SystemWorkloads, TestDefaults {
    private static final Parameter<String> PROGRAM = Parameter.text(SETTING, "", "the value of `--client`");
    private static final Duration HANG_GRACE = Duration.ofSeconds(10);

    private final Map<String, ProgramDeclaration> declarations = new ConcurrentHashMap<>();

    @Override
    public String name() {
        return CustomSystem.NAME;
    }

    @Override
    public List<Parameter<?>> parameters() {
        return List.of(PROGRAM, ClientWorkloads.CONSISTENCY);
    }

    /** Returns every workload that a program can implement. */
    @Override
    public List<SessionWorkload> workloads() {
        return ClientWorkloads.operations(ClientWorkloads.newPrefix());
    }

    /** Returns the workloads that the program declares. Runs the program, unless that was done before. */
    @Override
    public SystemWorkloads withSettings(Map<String, String> settings) {
        String program =
                SystemOptions.local(settings, Optional.empty()).settings().getOrDefault(SETTING, "");
        return new ClientWorkloads(
                Set.of(ClusterClient.class),
                program.isBlank() ? Guarantees.UNDECLARED : declaration(program).guarantees());
    }

    private ProgramDeclaration declaration(String program) {
        return declarations.computeIfAbsent(program, text -> ProgramDeclaration.of(command(text), HANG_GRACE));
    }

    @Override
    public boolean inDefaultCampaign() {
        return false;
    }

    @Override
    public boolean needsProgram() {
        return true;
    }

    @Override
    public Database create(SystemOptions options) {
        throw new UsageException("--client needs a cluster; add --compose FILE or --endpoints LIST");
    }

    @Override
    public Database createForCompose(SystemOptions options) {
        Settings settings = Settings.of(parameters(), options.settings());
        declaration(settings.get(PROGRAM))
                .failure()
                .ifPresent(
                        reason -> options.progress().accept("the client declares no workloads, because it " + reason));
        return new CustomSystem(
                new ClientProgram(command(settings.get(PROGRAM)), options, HANG_GRACE),
                options.image().orElse("your own system"));
    }

    @Override
    public Database attach(SystemOptions options, List<Endpoint> endpoints, double rate) {
        Database system = createForCompose(options);
        options.progress().accept("this run's keys start with schism- and stay in the cluster; delete them afterwards");
        return system;
    }

    /** Splits the text at whitespace, unless it names a file, and checks that the program can be executed. */
    private static List<String> command(String text) {
        if (text.isBlank()) {
            throw new UsageException("--system custom needs a client; add --client PROGRAM");
        }
        Secrets.watch(System.getenv()); // the program inherits them
        List<String> command = new ArrayList<>(
                Files.isRegularFile(Path.of(text))
                        ? List.of(text)
                        : List.of(text.strip().split("\\s+")));
        String name = Scripts.resolve(command.get(0), Path.of("."));
        Path file = (name.contains("/") ? Optional.of(Path.of(name)) : SearchPath.find(name))
                .filter(Files::isRegularFile)
                .orElseThrow(() ->
                        new UsageException("--client (" + name + ") was not found; give a path such as ./client.py"));
        Scripts.launchError(file, "--client 'python3 " + file + "'").ifPresent(reason -> {
            throw new UsageException(reason);
        });
        command.set(0, name);
        return command;
    }
}
