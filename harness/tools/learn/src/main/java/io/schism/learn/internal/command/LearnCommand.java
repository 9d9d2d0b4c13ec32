package io.schism.learn.internal.command;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.process.SearchPath;
import io.schism.checkers.UsageException;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.HelpPosition;
import io.schism.cli.spi.console.Interrupts;
import io.schism.cli.spi.console.Subcommand;
import io.schism.learn.internal.lessons.Lesson;
import io.schism.learn.internal.lessons.LessonCatalog;
import io.schism.learn.internal.lessons.LessonSite;
import io.schism.learn.internal.lessons.Phrases;
import io.schism.learn.internal.lessons.Playthrough;
import io.schism.learn.internal.lessons.Recordings;
import io.schism.learn.internal.lessons.Scores;
import io.schism.learn.internal.play.LiveServer;
import io.schism.results.spi.report.CommandLine;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code schism learn}: lessons on real clusters. */
@Command(
        name = "learn",
        description = {
            "Learn how replicated systems fail: predict what will happen, see it, and fix it.",
            "Without LESSON, lists the lessons."
        },
        footer = {
            "",
            "Exit codes: 0 lesson completed, 2 anomaly not reproduced, 64 usage error, 70 stopped or could not run."
        })
@HelpPosition(group = HelpPosition.Group.START, value = 40)
public final class LearnCommand extends Subcommand {
    static final int WIDTH = 96;

    @Parameters(paramLabel = "LESSON", arity = "0..1", description = "The number of a lesson.")
    private @Nullable Integer number;

    @Option(names = "--yes", description = "Skip the questions; no points are awarded.")
    private boolean yes;

    @Option(
            names = "--lang",
            paramLabel = "LANG",
            description = "en or zh (default: the machine's language if supported, otherwise en).")
    private @Nullable String language;

    @Option(names = "--web", description = "Take the lessons in your browser, with recordings of real runs.")
    private boolean web;

    @Option(names = "--port", paramLabel = "N", description = "With --web: port of the page (default: any free port).")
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

    @Option(names = "--reset", description = "Reset your score.")
    private boolean reset;

    @Option(names = "--runs", paramLabel = "DIR", description = "Directory for runs (default: ./runs).")
    private Path runs = Path.of("runs");

    @Override
    public Integer call() {
        PrintWriter out = out();
        Phrases phrases = Phrases.in(language());
        Scores scores = Scores.of(System.getenv(), SearchPath.home(System.getenv()));
        if (reset) {
            scores.reset();
            print(out, phrases.format("forgotten"));
            return ExitCode.VALID.number();
        }
        if (workloads) {
            listWorkloads(out);
            return ExitCode.VALID.number();
        }
        LessonCatalog catalog = new LessonCatalog(Optional.ofNullable(lessons));
        if (export != null) {
            if (web || number != null) {
                throw new UsageException("--export writes all lessons; remove " + (web ? "--web" : "the number"));
            }
            return export(catalog, phrases, export, out);
        }
        if (web) {
            return serve(catalog, phrases, out);
        }
        if (port != null) {
            throw new UsageException("--port has no effect without --web; add --web");
        }
        if (number == null) {
            out.print(list(catalog, phrases, scores));
            out.flush();
            return ExitCode.VALID.number();
        }
        Lesson lesson = lesson(catalog, number);
        recordings(catalog, phrases, out).prepare(lesson);
        return play(lesson, phrases, scores, out);
    }

    private void listWorkloads(PrintWriter out) {
        plugins().workloads().stream()
                .filter(workload -> workload.description().lesson())
                .distinct()
                .forEach(workload -> out.printf(
                        "%-22s Clients %s.%n",
                        workload.name(), workload.description().clients()));
        out.printf("%nRun one with schism test --workload NAME. It is invalid even on a correct system.%n");
        out.flush();
    }

    private int serve(LessonCatalog catalog, Phrases phrases, PrintWriter out) {
        if (yes) {
            throw new UsageException("--yes has no effect with --web, which always asks; remove one of them");
        }
        int chosenPort = port == null ? 0 : port;
        PlayCommand.checkPort(chosenPort);
        String first =
                number == null ? "" : LessonSite.file(lesson(catalog, number).number(), language());
        Map<String, Supplier<String>> files = site(catalog, phrases, out);
        CountDownLatch stop = new CountDownLatch(1);
        try (LiveServer server = new LiveServer(chosenPort);
                Interrupts interrupts = Interrupts.handledBy(stop::countDown)) {
            files.forEach(server::page);
            server.page("", Objects.requireNonNull(files.get(LessonSite.file("index", language()))));
            out.println(phrases.format("open", server.address() + first));
            out.flush();
            stop.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return ExitCode.VALID.number();
    }

    private int export(LessonCatalog catalog, Phrases phrases, Path directory, PrintWriter out) {
        try {
            Files.createDirectories(directory);
            for (Map.Entry<String, Supplier<String>> file :
                    site(catalog, phrases, out).entrySet()) {
                Files.writeString(
                        directory.resolve(file.getKey()), file.getValue().get());
            }
        } catch (IOException e) {
            throw new EnvironmentException("cannot write to " + directory + " (" + e + "); choose another --export", e);
        }
        out.println(phrases.format(
                "exported", catalog.all().size(), directory.resolve(LessonSite.file("index", language()))));
        out.flush();
        return ExitCode.VALID.number();
    }

    private Map<String, Supplier<String>> site(LessonCatalog catalog, Phrases phrases, PrintWriter out) {
        return new LessonSite(catalog, recordings(catalog, phrases, out)).files();
    }

    private Recordings recordings(LessonCatalog catalog, Phrases phrases, PrintWriter out) {
        return new Recordings(catalog, plugins(), new LessonRuns(runs, phrases, out));
    }

    private void requireSystems(Lesson lesson, Phrases phrases) {
        missingSystem(lesson).ifPresent(system -> {
            throw new EnvironmentException(phrases.format("missing", lesson.number(), system));
        });
    }

    private int play(Lesson lesson, Phrases phrases, Scores scores, PrintWriter out) {
        requireSystems(lesson, phrases);
        Phrases lessonPhrases = phrases.of(lesson);
        print(out, lessonPhrases.format("head", lesson.number(), lessonPhrases.format("title")));
        if (lesson.seconds() > 0) {
            print(out, lessonPhrases.format("duration", lesson.seconds()));
        }
        try {
            LessonRuns laboratory = new LessonRuns(runs, lessonPhrases, out);
            Random random = new Random();
            Playthrough.Result result = new Playthrough(
                            lesson,
                            phrases,
                            new Console(lessonPhrases, out),
                            laboratory,
                            order -> order.shuffled(random))
                    .play();
            result.points().ifPresent(points -> scores.add(lesson, points));
            return (result.reproduced() ? ExitCode.VALID : ExitCode.UNKNOWN).number();
        } catch (QuitException left) {
            print(out, lessonPhrases.format("left"));
            return ExitCode.VALID.number();
        }
    }

    /** Returns a system that the lesson runs but that is not installed. */
    private Optional<String> missingSystem(Lesson lesson) {
        return lesson.systems().stream()
                .filter(system -> plugins().findSystem(system).isEmpty())
                .findFirst();
    }

    static void print(PrintWriter out, String text) {
        out.println(Wrapping.wrapped(text, WIDTH));
        out.println();
        out.flush();
    }

    private String language() {
        return language(language);
    }

    /** Returns the language that a value of {@code --lang} selects, or else the machine's. */
    static String language(@Nullable String language) {
        if (language == null) {
            String systemLanguage = Locale.getDefault().getLanguage();
            return Phrases.LANGUAGES.contains(systemLanguage) ? systemLanguage : Phrases.LANGUAGES.get(0);
        }
        String chosen = language.toLowerCase(Locale.ROOT).replaceFirst("[-_.].*", "");
        if (!Phrases.LANGUAGES.contains(chosen)) {
            throw new UsageException(
                    "--lang (" + language + ") must be one of " + String.join(", ", Phrases.LANGUAGES));
        }
        return chosen;
    }

    private static Lesson lesson(LessonCatalog catalog, int number) {
        return catalog.byNumber(number);
    }

    private String list(LessonCatalog catalog, Phrases phrases, Scores scores) {
        StringBuilder text = new StringBuilder(phrases.format("list.head")).append("\n\n");
        List<Lesson> all = catalog.all();
        int widest = all.stream()
                .mapToInt(lesson -> Wrapping.columns(phrases.of(lesson).format("title")))
                .max()
                .orElse(0);
        Optional<Lesson> next = Optional.empty();
        for (List<Lesson> chapter : catalog.chapters(phrases).values()) {
            text.append(phrases.of(chapter.get(0)).format("chapter")).append('\n');
            for (Lesson lesson : chapter) {
                String title = phrases.of(lesson).format("title");
                OptionalInt points = scores.of(lesson);
                Optional<String> missing = missingSystem(lesson);
                next = next.isEmpty() && points.isEmpty() && missing.isEmpty() ? Optional.of(lesson) : next;
                text.append(String.format(Locale.ROOT, "%4d  ", lesson.number()))
                        .append(title)
                        .append(" ".repeat(widest - Wrapping.columns(title) + 2))
                        .append(
                                missing.isPresent()
                                        ? phrases.format("list.missing", missing.get())
                                        : lesson.seconds() == 0
                                                ? phrases.format("list.recorded")
                                                : phrases.format("list.takes", lesson.seconds()))
                        .append(
                                points.isEmpty()
                                        ? ""
                                        : "  " + phrases.format("list.done", points.getAsInt(), lesson.points()))
                        .append('\n');
            }
            text.append('\n');
        }
        return text.append(phrases.format(
                        "list.foot", next.orElse(all.get(0)).number(), CommandLine.of(List.of(CommandLine.launcher()))))
                .append('\n')
                .toString();
    }

    /** Thrown when the learner quits the lesson. */
    private static final class QuitException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** Prints the lesson to the terminal and reads the learner's choices. */
    private final class Console implements Playthrough.Learner {
        private final BufferedReader in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        private final Phrases phrases;
        private final PrintWriter out;

        Console(Phrases phrases, PrintWriter out) {
            this.phrases = phrases;
            this.out = out;
        }

        @Override
        public void display(String text) {
            print(out, text);
        }

        @Override
        public Optional<Character> choose(int choices) {
            if (yes) {
                return Optional.empty();
            }
            char last = (char) ('a' + choices - 1);
            out.print(phrases.format("prompt", 'a', last) + " ");
            while (true) {
                out.flush();
                String answer = line();
                out.println();
                if (answer.equals("q")) {
                    throw new QuitException();
                }
                if (answer.length() == 1 && answer.charAt(0) >= 'a' && answer.charAt(0) <= last) {
                    return Optional.of(answer.charAt(0));
                }
                out.print(phrases.format("prompt.again", 'a', last) + " ");
            }
        }

        private String line() {
            try {
                String line = in.readLine();
                if (line == null) {
                    throw new EnvironmentException(
                            "there is no terminal to answer the questions; use --yes to play without them");
                }
                return line.strip().toLowerCase(Locale.ROOT);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
