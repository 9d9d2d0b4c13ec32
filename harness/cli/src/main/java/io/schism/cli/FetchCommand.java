package io.schism.cli;

import io.schism.api.spi.system.ReleaseFetcher;
import io.schism.checkers.UsageException;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.HelpPosition;
import io.schism.cli.spi.console.Subcommand;
import io.schism.results.spi.report.CommandLine;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code schism fetch}: installs releases of a system under test. */
@HelpPosition(group = HelpPosition.Group.SET_UP, value = 150)
@Command(name = "fetch", description = "Download and verify releases of a system, for use with --binary VERSION.")
final class FetchCommand extends Subcommand {
    @Parameters(index = "0", paramLabel = "SYSTEM", description = "The system, as for --system, or a client library.")
    private String system = "";

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "VERSION",
            description = "A version such as 3.7.4, or 3.7 for its latest patch release.")
    private List<String> versions = List.of();

    @Option(
            names = "--mirror",
            paramLabel = "URL",
            description = "Download from this copy of the project's releases, which must include their checksums.")
    private @Nullable URI mirror;

    @Override
    public Integer call() {
        ReleaseFetcher fetcher = fetcher();
        if (mirror != null && !ReleaseFetcher.isSecure(mirror)) {
            throw new UsageException(
                    "--mirror (" + mirror + ") must be an https URL; http is allowed only on the loopback interface");
        }
        for (String version : versions) {
            ReleaseFetcher.Installed release = fetch(fetcher, version);
            out().println(system + " " + release.version() + " is in " + release.directory());
            List<String> test = new ArrayList<>(List.of("test"));
            test.addAll(fetcher.testOptions(release.version()));
            out().println("To test it: " + CommandLine.schism(test));
        }
        return ExitCode.VALID.number();
    }

    private ReleaseFetcher.Installed fetch(ReleaseFetcher fetcher, String version) {
        return fetcher.fetch(version, Optional.ofNullable(mirror), err()::println);
    }

    private ReleaseFetcher fetcher() {
        Map<String, ReleaseFetcher> fetchers = new TreeMap<>();
        ServiceLoader.load(ReleaseFetcher.class).forEach(fetcher -> fetchers.put(fetcher.system(), fetcher));
        ReleaseFetcher fetcher = fetchers.get(system);
        if (fetcher == null) {
            throw new UsageException("releases of " + system + " cannot be fetched; "
                    + (fetchers.isEmpty()
                            ? "no installed system supports this"
                            : "use " + String.join(" or ", fetchers.keySet())));
        }
        return fetcher;
    }
}
