package io.schism.cli;

import io.schism.api.environment.EnvironmentException;
import io.schism.api.spi.client.AdapterException;
import io.schism.api.spi.file.CommandScope;
import io.schism.api.spi.system.ReportFormat;
import io.schism.base.InputException;
import io.schism.base.spi.input.Durations;
import io.schism.base.spi.linkage.Linkage;
import io.schism.base.spi.process.SearchPath;
import io.schism.base.spi.secret.Secrets;
import io.schism.base.spi.text.ConsoleText;
import io.schism.base.spi.thread.DaemonThread;
import io.schism.checkers.UsageException;
import io.schism.cli.spi.console.ExitCode;
import io.schism.cli.spi.console.SafeWriter;
import io.schism.cli.spi.console.Subcommand;
import io.schism.core.spi.doctor.Doctor;
import io.schism.core.spi.jvm.Heap;
import io.schism.core.spi.plugin.Plugins;
import io.schism.core.spi.run.LockStepService;
import io.schism.results.spi.store.RunStoreException;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.IVersionProvider;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/**
 * The entry point of {@code schism}. {@link Commands} finds the subcommands. Each returns the numeric value of an
 * {@link ExitCode}, and throws {@link UsageException} for usage errors that the parser cannot detect.
 */
@Command(
        name = "schism",
        mixinStandardHelpOptions = true,
        addMethodSubcommands = false,
        versionProvider = Main.Versions.class,
        description = "Split your cluster, then check its history.",
        commandListHeading = "",
        footer = {"", "Exit codes: 0 valid, 1 invalid, 2 unknown, 64 usage error, 70 harness error."})
public final class Main implements Runnable, Subcommand.Root {

    /** Environment variable that enables stack traces for unexpected errors. */
    private static final String TRACE = "SCHISM_TRACE";

    private static final Duration EXIT_GRACE = Duration.ofMillis(20);

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it
    private CommandSpec spec;

    private Optional<Plugins> userPlugins = Optional.empty();

    private Main() {}

    @Override
    public Plugins plugins() {
        return userPlugins.orElseGet(Plugins::installed);
    }

    @Option(
            names = "--plugin",
            paramLabel = "PATH",
            description = {
                "Load your own systems or faults from a jar, a class directory, or the target directory of a "
                        + "Maven project.",
                "A class MyStore becomes --system my-store."
            })
    void plugin(String path) {
        try {
            userPlugins = Optional.of(Plugins.withUsers(path));
        } catch (InputException e) {
            throw new ParameterException(spec.commandLine(), String.valueOf(e.getMessage()), e);
        }
    }

    public static void main(String[] arguments) {
        int exit = ExitCode.HARNESS.number();
        try {
            exit = execute(takeOverJvm(), arguments);
        } finally {
            exit(exit); // An uncaught error would make the JVM exit with 1, the exit code of an invalid verdict.
        }
    }

    /**
     * Ends the JVM, unless the return from {@code main} does so. {@link System#exit} first opens every jar in search of
     * a logger, so after a success it only ends a JVM that a thread keeps alive.
     */
    private static void exit(int code) {
        if (code != ExitCode.VALID.number()) {
            System.exit(code);
        }
        try {
            DaemonThread.start("schism-exit", () -> {
                LockSupport.parkNanos(EXIT_GRACE.toNanos());
                System.exit(code);
            });
        } catch (OutOfMemoryError noThread) {
            System.exit(code);
        }
    }

    /** Configures the libraries and the standard streams of this JVM, and returns the real standard output. */
    static PrintStream takeOverJvm() {
        Thread.setDefaultUncaughtExceptionHandler(Main::unhandled);
        // Otherwise picocli loads converters that no option needs, and searches every jar for Groovy and Jansi.
        System.setProperty("picocli.converters.excludes", "java\\.(sql|time)\\..*");
        System.setProperty("picocli.disable.closures", "true");
        System.setProperty("org.fusesource.jansi.Ansi.disable", "true");
        LibraryLogs.configure();
        // Programs parse the standard output, such as that of --json, so what a plug-in prints must go elsewhere.
        PrintStream standardOutput = System.out;
        System.setErr(MaskedStream.of(System.err));
        System.setOut(System.err);
        CommandScope.printWith(line -> System.err.println(SafeWriter.line(line)));
        return standardOutput;
    }

    /** Executes a command, and returns its exit code. */
    static int execute(PrintStream standardOutput, String... arguments) {
        PrintWriter out = utf8(standardOutput);
        try {
            int exit = commandLineFor(List.of(arguments))
                    .setOut(out)
                    .setErr(utf8(System.err))
                    .execute(arguments);
            out.flush();
            if (standardOutput.checkError() && outputIsFile()) {
                printError(utf8(System.err), "cannot write to standard output, so the output is incomplete");
                return exit == ExitCode.VALID.number() ? ExitCode.HARNESS.number() : exit;
            }
            return exit;
        } catch (RuntimeException | Error e) {
            reportCrash(e, utf8(System.err));
            return ExitCode.HARNESS.number();
        }
    }

    /** Tells a file from a pipe, whose reader may leave early on purpose, as {@code head} does. */
    private static boolean outputIsFile() {
        try {
            return new FileOutputStream(FileDescriptor.out).getChannel().position() >= 0;
        } catch (IOException noPosition) {
            return false;
        }
    }

    /** Without a locale, the JVM writes its standard streams in ASCII, which would corrupt keys and values. */
    private static PrintWriter utf8(OutputStream stream) {
        return new PrintWriter(new OutputStreamWriter(stream, StandardCharsets.UTF_8), true);
    }

    /** Returns the command-line parser with all subcommands. Tests replace its output writers. */
    public static CommandLine commandLine() {
        return commandLine(Commands.all(), name -> true);
    }

    /** Returns a parser that executes these arguments, and sets up only what they need. */
    public static CommandLine commandLineFor(List<String> arguments) {
        return commandLine(Commands.neededFor(arguments), arguments::contains);
    }

    /**
     * Returns a command line in which only the selected subcommands have options. Scanning for options dominates
     * startup time.
     */
    private static CommandLine commandLine(List<Class<? extends Subcommand>> commands, Predicate<String> selected) {
        CommandLine line = new Spellings(new Main());
        for (Class<?> type : commands) {
            Command command = type.getAnnotation(Command.class);
            line.addSubcommand(command.name(), selected.test(command.name()) ? type : CommandSpec.create());
        }
        line.getHelpSectionMap()
                .put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, help -> Commands.describe(commands, help));
        CommandLine test = line.getSubcommands().get("test");
        if (test != null && selected.test("test")) {
            TestHelp.showCommon(test);
        }
        CommandLine check = line.getSubcommands().get("check");
        if (check != null) {
            check.getHelpSectionMap().put(UsageMessageSpec.SECTION_KEY_DESCRIPTION, Main::describeWithReportFormats);
        }
        return withConventions(line);
    }

    private static String describeWithReportFormats(Help help) {
        return help.description()
                + Plugins.installed().services(ReportFormat.class).stream()
                        .map(format -> "PATH can also be " + format.description() + "." + System.lineSeparator())
                        .collect(Collectors.joining());
    }

    /** Gives a parser the duration syntax, one-line errors and exit codes of {@code schism}, and returns it. */
    public static CommandLine withConventions(CommandLine line) {
        line.registerConverter(Duration.class, new DurationConverter());
        line.setCaseInsensitiveEnumValuesAllowed(true);
        line.setParameterExceptionHandler(Main::handleUsageError);
        line.setExecutionExceptionHandler(Main::handleExecutionError);
        line.setExecutionStrategy(Main::runParsed);
        line.setExitCodeExceptionMapper(e -> ExitCode.HARNESS.number()); // picocli's default is 1
        return line;
    }

    /**
     * Runs the chosen command and reports any {@link Error}, because picocli passes only exceptions to
     * {@link #handleExecutionError}.
     */
    private static int runParsed(ParseResult parsed) {
        HelpRequests.requireAlone(parsed);
        IntendedArguments.rejectValueInPlaceOfFile(parsed);
        try {
            return new CommandLine.RunLast().execute(parsed);
        } catch (Error e) {
            reportCrash(e, parsed.commandSpec().commandLine().getErr());
            return ExitCode.HARNESS.number();
        }
    }

    /** Returns the command that launches Schism in a new JVM with the same class path and JVM options. */
    public List<String> relaunchCommand() {
        List<String> command = new ArrayList<>();
        command.add(SearchPath.JAVA);
        command.addAll(ManagementFactory.getRuntimeMXBean().getInputArguments());
        command.addAll(List.of("-cp", System.getProperty("java.class.path"), Main.class.getName()));
        plugins().path().ifPresent(path -> command.addAll(List.of("--plugin", path)));
        return command;
    }

    @Override
    public void run() {
        throw new ParameterException(
                spec.commandLine(),
                "no command given; use one of "
                        + String.join(", ", spec.commandLine().getSubcommands().keySet()));
    }

    /** Prints one line when a library thread dies, for example during cleanup after Docker has stopped. */
    private static void unhandled(Thread thread, Throwable e) {
        System.err.println(SafeWriter.line("schism: " + thread.getName() + " failed with " + Linkage.describe(e)));
        if (System.getenv(TRACE) != null) {
            e.printStackTrace();
        }
    }

    private static int handleUsageError(ParameterException e, String[] arguments) {
        String command = e.getCommandLine().getCommandSpec().qualifiedName(" ");
        String problem = problem(e, List.of(arguments));
        printError(
                e.getCommandLine().getErr(),
                problem + (problem.endsWith("?") ? " See " : "; see ") + command + " --help");
        return ExitCode.USAGE.number();
    }

    private static String problem(ParameterException e, List<String> typed) {
        if (!(e instanceof UnmatchedArgumentException unmatched)
                || unmatched.getUnmatched().isEmpty()) {
            return String.valueOf(e.getMessage())
                    .replaceFirst(" is not an? (int|long|double)$", " is not a valid number");
        }
        String argument = unmatched.getUnmatched().get(0);
        if (argument.matches("-V|--version(=.*)?")) {
            return HelpRequests.misplacedVersion(e.getCommandLine());
        }
        boolean command = !e.getCommandLine().getSubcommands().isEmpty();
        if (command && argument.equals("explore") && LockStepService.installed().isEmpty()) {
            return "there is no command explore, because " + LockStepService.MISSING;
        }
        if (!command && argument.matches("--plugin(=.*)?")) {
            return "--plugin goes before the command, as in schism --plugin PATH "
                    + e.getCommandLine().getCommandName();
        }
        String kind = argument.startsWith("-") ? "option" : command ? "command" : "argument";
        List<String> intended = IntendedArguments.of(argument, e.getCommandLine(), typed);
        List<String> suggestions = intended.isEmpty() ? unmatched.getSuggestions() : intended;
        return "there is no " + kind + " " + argument
                + (suggestions.isEmpty() ? "" : "; did you mean " + String.join(" or ", suggestions) + "?");
    }

    private static int handleExecutionError(Exception e, CommandLine line, ParseResult parsed) {
        if (e instanceof InputException) {
            printError(line.getErr(), String.valueOf(e.getMessage()));
            if (e instanceof AdapterException adapter) {
                printMessage(line.getErr(), adapter.adapterTrace().replace("\t", "  "));
            }
            return ExitCode.USAGE.number();
        }
        if (e instanceof EnvironmentException || e instanceof RunStoreException) {
            // The first line says what is wrong and how to fix it. The tail of a node's log may follow.
            printMessage(line.getErr(), "schism: " + e.getMessage());
            return ExitCode.HARNESS.number();
        }
        reportCrash(e, line.getErr());
        return ExitCode.HARNESS.number();
    }

    /** Reports an unexpected exception or error in one line. */
    private static void reportCrash(Throwable e, PrintWriter err) {
        boolean trace = System.getenv(TRACE) != null;
        printError(
                err,
                Heap.exhaustion(e)
                        .or(() -> Linkage.explain(e))
                        .orElseGet(() -> e + (trace ? "" : "; set " + TRACE + "=1 for a stack trace")));
        if (trace) {
            e.printStackTrace(err);
            err.flush();
        }
    }

    private static void printMessage(PrintWriter err, String text) {
        if (!text.isEmpty()) {
            ConsoleText.message(Secrets.maskOutput(text)).forEach(err::println);
            err.flush();
        }
    }

    private static void printError(PrintWriter err, String message) {
        err.println("schism: " + SafeWriter.line(message.replaceAll("\\s*\\R\\s*", " ")));
        err.flush();
    }

    /** Parses every duration option with {@link Durations}. */
    static final class DurationConverter implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String text) {
            Duration duration = Durations.parse(text)
                    .orElseThrow(() -> new TypeConversionException(
                            "'" + text + "' is not a duration; write it as " + Durations.EXAMPLES));
            if (duration.isNegative()) {
                throw new TypeConversionException("'" + text + "' must not be negative; use a duration such as 30s");
            }
            return duration;
        }
    }

    /** Provides the output of {@code --version}. */
    static final class Versions implements IVersionProvider {
        @Override
        public String[] getVersion() {
            return new String[] {"schism " + Doctor.version() + ", Java " + Runtime.version()};
        }
    }
}
