package io.schism.maelstrom.internal.client;

import io.schism.api.environment.Endpoint;
import io.schism.api.spi.client.ClientProgramProvider;
import io.schism.api.spi.client.ClientWorkloads;
import io.schism.api.spi.process.SearchPath;
import io.schism.api.spi.system.Attachable;
import io.schism.api.spi.system.Settings;
import io.schism.api.system.Binaries;
import io.schism.api.system.Database;
import io.schism.api.system.SystemOptions;
import io.schism.api.system.SystemWorkloads;
import io.schism.api.system.TestDefaults;
import io.schism.checkers.UsageException;
import io.schism.checkers.catalog.CheckerOptions;
import io.schism.maelstrom.internal.Scripts;
import io.schism.nemesis.plan.Parameter;
import io.schism.workloads.SessionWorkload;
import io.schism.workloads.Workload;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The {@code custom} system: any store, reached through the program that {@code --client} names. */
public final class CustomProvider
        implements ClientProgramProvider, Attachable, Binaries, SystemWorkloads, TestDefaults {
    private static final Parameter<String> PROGRAM = Parameter.text(SETTING, "", "the value of `--client`");
    private static final Parameter<String> CONSISTENCY =
            Parameter.text("consistency", "", "the model that `append` checks instead of strict serializability");
    private static final Duration HANG_GRACE = Duration.ofSeconds(10);

    /** Matches an option such as {@code --password X}, a variable such as {@code TOKEN=X}, and a password in a URL. */
    private static final Pattern CREDENTIAL = Pattern.compile(
            "(\\s-[\\w-]*%1$s\\s+[^\\s-])|(%1$s=\\S)|(://[^\\s/@]*:[^\\s/@]+@)"
                    .formatted("(password|passwd|(?<![a-z])pass|secret|token|(api|access|secret)[-_]?key)"),
            Pattern.CASE_INSENSITIVE);

    @Override
    public String name() {
        return CustomSystem.NAME;
    }

    @Override
    public List<Parameter<?>> parameters() {
        return List.of(PROGRAM, CONSISTENCY);
    }

    @Override
    public List<SessionWorkload> workloads() {
        String prefix = "schism-" + UUID.randomUUID().toString().substring(0, 8) + "-";
        return Stream.of("register", "set", "append")
                .map(name -> ClientWorkloads.operation(name, prefix))
                .toList();
    }

    /** Returns only {@code register}, because a program does not declare what it implements. */
    @Override
    public List<SessionWorkload> nightlyWorkloads() {
        return workloads().subList(0, 1);
    }

    @Override
    public CheckerOptions checkerOptions(Workload workload, Map<String, String> settings) {
        String model = Settings.of(parameters(), settings).get(CONSISTENCY);
        return model.isEmpty()
                ? CheckerOptions.ofDefaults()
                : CheckerOptions.ofDefaults().withConsistency(List.of(model));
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
        if (CREDENTIAL.matcher(text).find()) {
            throw new UsageException("--client must not contain credentials, because runs record their command"
                    + " line; let the program read them from an environment variable or a file");
        }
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
