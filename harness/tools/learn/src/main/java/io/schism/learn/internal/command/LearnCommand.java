package io.schism.learn.internal.command;

import io.schism.api.environment.EnvironmentException;
import io.schism.checkers.UsageException;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.HelpPosition;
import io.schism.cli.spi.console.Interrupts;
import io.schism.cli.spi.console.Subcommand;
import io.schism.learn.internal.lessons.Lesson;
import io.schism.learn.internal.lessons.LessonCatalog;
import io.schism.learn.internal.lessons.LessonSite;
import io.schism.learn.internal.lessons.Recordings;
import io.schism.learn.internal.play.LiveServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code schism learn}: lessons on real clusters, in the browser. */
@Command(
        name = "learn",
        description = {
            "Learn how Raft works and how replicated systems fail, from recordings of real servers.",
            "Opens the lessons in your browser, and prints their URL on 127.0.0.1."
        },
        footer = {"", "Exit codes: 0 done, 64 usage error, 70 could not record, serve or write the lessons."})
@HelpPosition(group = HelpPosition.Group.START, value = 40)
public final class LearnCommand extends Subcommand {
    /** A browser keeps the learner's progress per port, so each start prefers the same one. */
    private static final int DEFAULT_PORT = 7238;

    @Parameters(paramLabel = "LESSON", arity = "0..1", description = "The number of the lesson to open.")
    private @Nullable Integer number;

    @Option(
            names = "--lang",
            paramLabel = "LANG",
            description = "en or zh (default: the machine's language if supported, otherwise en).")
    private @Nullable String language;

    @Option(
            names = "--port",
            paramLabel = "N",
            description = "Port of the page (default: " + DEFAULT_PORT + ", or any if that is in use).")
    private @Nullable Integer port;

    @Option(
            names = "--export",
            paramLabel = "DIR",
            description = "Write the lessons as static pages, which need no Java.")
    private @Nullable Path export;

    @Option(
            names = "--lessons",
            paramLabel = "DIR",
            description = "Add the lessons in this directory, and record their experiments there.")
    private @Nullable Path lessons;

    @Option(names = "--workloads", description = "List the lessons' workloads whose clients have a deliberate bug.")
    private boolean workloads;

    @Override
    public Integer call() {
        if (workloads) {
            listWorkloads(out());
        } else if (export == null) {
            serve(language(language));
        } else {
            export(export, language(language));
        }
        out().flush();
        return ExitCode.VALID.number();
    }

    private void listWorkloads(PrintWriter out) {
        plugins().workloads().stream()
                .filter(workload -> workload.description().lesson())
                .distinct()
                .forEach(workload -> out.printf(
                        "%-22s Clients %s.%n",
                        workload.name(), workload.description().clients()));
        out.printf("%nRun one with schism test --workload NAME. It is invalid even on a correct system.%n");
    }

    private void serve(String language) {
        PlayCommand.checkPort(Objects.requireNonNullElse(port, DEFAULT_PORT));
        LessonCatalog catalog = new LessonCatalog(Optional.ofNullable(lessons));
        String first =
                number == null ? "" : LessonSite.file(catalog.byNumber(number).number(), language);
        Map<String, Supplier<String>> files = site(catalog);
        CountDownLatch stop = new CountDownLatch(1);
        try (LiveServer server = listen();
                Interrupts interrupts = Interrupts.handledBy(stop::countDown)) {
            files.forEach(server::page);
            server.refuseWith(LessonSite.restartPage(language));
            server.page("", Objects.requireNonNull(files.get(LessonSite.file("index", language))));
            out().println("Open " + server.address() + first + " (Ctrl-C to quit)");
            out().flush();
            openBrowser(server.address() + first);
            stop.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private LiveServer listen() {
        if (port != null) {
            return new LiveServer(port);
        }
        try {
            return new LiveServer(DEFAULT_PORT);
        } catch (EnvironmentException inUse) {
            err().println("port " + DEFAULT_PORT + " is in use; on another, the browser has none of your progress");
            err().flush();
            return new LiveServer(0);
        }
    }

    /** Does nothing without a desktop, where {@code xdg-open} would start a text browser, which runs no scripts. */
    private static void openBrowser(String url) {
        boolean mac = System.getProperty("os.name").startsWith("Mac");
        if (mac || Stream.of("DISPLAY", "WAYLAND_DISPLAY").anyMatch(System.getenv()::containsKey)) {
            try {
                new ProcessBuilder(mac ? "open" : "xdg-open", url)
                        .redirectOutput(Redirect.DISCARD)
                        .redirectError(Redirect.DISCARD)
                        .start();
            } catch (IOException notInstalled) {
                // The user can open the printed URL.
            }
        }
    }

    private void export(Path directory, String language) {
        if (number != null || port != null) {
            throw new UsageException("--export writes all lessons; remove " + (port == null ? "the number" : "--port"));
        }
        LessonCatalog catalog = new LessonCatalog(Optional.ofNullable(lessons));
        Map<String, Supplier<String>> files = site(catalog);
        try {
            for (String name : files.keySet()) {
                if (LessonSite.isForeignPage(directory.resolve(name))) {
                    throw new UsageException("--export would overwrite " + directory.resolve(name)
                            + ", which is not a lesson; choose another directory");
                }
            }
            Files.createDirectories(directory);
            for (Map.Entry<String, Supplier<String>> file : files.entrySet()) {
                Files.writeString(
                        directory.resolve(file.getKey()), file.getValue().get());
            }
        } catch (IOException e) {
            throw new EnvironmentException("cannot write to " + directory + " (" + e + "); choose another --export", e);
        }
        Path index = directory.resolve(LessonSite.file("index", language));
        out().println("Wrote " + catalog.all().size() + " lessons. Open " + index);
    }

    private Map<String, Supplier<String>> site(LessonCatalog catalog) {
        return new LessonSite(catalog, new Recordings(catalog, plugins())).files();
    }

    /** Returns the language that a value of {@code --lang} selects, or else the machine's. */
    static String language(@Nullable String language) {
        if (language == null) {
            String systemLanguage = Locale.getDefault().getLanguage();
            return Lesson.LANGUAGES.contains(systemLanguage) ? systemLanguage : Lesson.LANGUAGES.get(0);
        }
        String chosen = language.toLowerCase(Locale.ROOT).replaceFirst("[-_.].*", "");
        if (!Lesson.LANGUAGES.contains(chosen)) {
            throw new UsageException("--lang (" + language + ") must be one of " + String.join(", ", Lesson.LANGUAGES));
        }
        return chosen;
    }
}
