package io.schism.core.spi.configuration;

import io.schism.base.spi.text.InputLimit;
import io.schism.base.spi.text.TextFiles;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the files that a configuration refers to, such as a unit's {@code EnvironmentFile}. Not thread-safe. */
final class ReferencedFiles {
    private static final Pattern UNIT_FILE = Pattern.compile("(\\S+\\.(?:service|container))(?:\\.\\w+)?");
    private static final Pattern SERVICES = Pattern.compile("(?m)^services:");

    private final Path origin;
    private final Set<Path> opened = new LinkedHashSet<>();

    /** The variables that the servers' commands need from other files; empty until a server has been found. */
    private Optional<Set<String>> awaited = Optional.empty();

    /** Takes the configuration. */
    ReferencedFiles(Path origin) {
        this.origin = origin;
        opened.add(origin);
    }

    /** Returns the files of a text if it is a systemd unit that has been read from a file. */
    static Optional<ReferencedFiles> ofUnit(String path, String text) {
        try {
            return Optional.of(Path.of(path))
                    .filter(file -> (UnitText.isIn(text) || DropIns.isOne(file)) && Files.isRegularFile(file))
                    .map(ReferencedFiles::new);
        } catch (InvalidPathException noFile) {
            return Optional.empty();
        }
    }

    /** Returns the files of a text if it is a Compose file as it was written, and not what Compose made of it. */
    static Optional<ReferencedFiles> ofCompose(String path, String text) {
        try {
            return Optional.of(Path.of(path))
                    .filter(file -> SERVICES.matcher(text).find() && Files.isRegularFile(file))
                    .filter(file -> TextFiles.read(file).equals(text))
                    .map(ReferencedFiles::new);
        } catch (InvalidPathException noFile) {
            return Optional.empty();
        }
    }

    /** Returns the file that has the last word on the timeouts, unless that is the configuration itself. */
    Optional<String> overridingTimeouts() {
        return all().subList(1, opened.size()).reversed().stream()
                .filter(file -> setsTimeouts(TextFiles.read(file)))
                .findFirst()
                .map(Path::toString);
    }

    /** Returns whether a drop-in or a file of variables has a timeout, or replaces a command that may have one. */
    static boolean setsTimeouts(String text) {
        return text.lines()
                .map(String::strip)
                .filter(line -> !line.startsWith("#") && !line.startsWith(";"))
                .anyMatch(line -> line.startsWith("ExecStart=")
                        || ConfigurationParser.TIMEOUT.matcher(line).find());
    }

    /** Returns the configuration, and the files that have been read. */
    List<Path> all() {
        return List.copyOf(opened);
    }

    /** Notes that a server has been found, whose command expands these variables without setting them. */
    void await(List<String> variables) {
        awaited = awaited.or(() -> Optional.of(new HashSet<>()));
        awaited.orElseThrow().addAll(variables);
    }

    /** Returns whether a server's command may expand a variable of a file that it refers to. */
    boolean mayBeUsed(String variable) {
        return awaited.map(names -> names.contains(variable)).orElse(true);
    }

    /**
     * Returns the text of a systemd unit with its drop-ins, as {@code systemctl cat} prints it, and any other as it is.
     *
     * @param program names a unit whose file does not
     */
    String withDropIns(String text, String program) {
        if (DropIns.isOne(origin)) {
            return header(origin) + text;
        }
        Matcher named = UNIT_FILE.matcher(String.valueOf(origin.getFileName()));
        if (!UnitText.isIn(text) || !(named.matches() || text.lines().anyMatch("[Service]"::equals))) {
            return text;
        }
        String name = named.matches() ? named.group(1) : program + ".service";
        StringBuilder whole = new StringBuilder(named.matches() ? "# /" + name + "\n" : "").append(text);
        for (Path dropIn : DropIns.of(origin, name)) {
            String pasted = "(?m)^# /.*\\.d/" + Pattern.quote(String.valueOf(dropIn.getFileName())) + "\\s*\\[";
            if (!Pattern.compile(pasted).matcher(text).find()) {
                opened.add(dropIn);
                whole.append("\n\n").append(header(dropIn)).append(TextFiles.read(dropIn));
                ConfigurationParser.require(InputLimit.CONFIGURATION_LENGTH, whole.length());
            }
        }
        return whole.toString();
    }

    private static String header(Path dropIn) {
        return "# /service.d/" + dropIn.getFileName() + "\n";
    }

    /** Returns the names of the files that Compose merges with the configuration unasked, if they exist. */
    List<String> overridesOfCompose() {
        String name = String.valueOf(origin.getFileName());
        return name.matches("(?:docker-)?compose\\.ya?ml")
                ? Stream.of("yml", "yaml")
                        .map(type -> name.replaceFirst("ya?ml$", "override." + type))
                        .toList()
                : List.of();
    }

    /** Returns whether a file is known not to exist, which only the machine that runs the unit can show. */
    boolean isAbsent(String reference) {
        return reference.matches("/[\\w./@-]+")
                && DropIns.root(origin).filter(root -> root.getNameCount() == 0).isPresent()
                && Files.notExists(Path.of(reference));
    }

    /**
     * Returns the text of a file at its relative path, or else beside the configuration. An absolute path counts only
     * if the configuration is installed, or lies in a copy of the machine's directories: else it means another machine.
     */
    Optional<String> read(String reference) {
        try {
            Path path = Path.of(reference);
            Path self = origin.toAbsolutePath().normalize();
            boolean installed = Stream.of("/etc", "/lib", "/usr").anyMatch(self::startsWith);
            Optional<Path> exact = path.isAbsolute()
                    ? DropIns.root(self)
                            .map(root -> Path.of(root.toString(), reference))
                            .or(() -> Optional.of(path).filter(_ -> installed))
                    : Optional.of(path);
            return Stream.concat(exact.stream(), Stream.ofNullable(path.getFileName()))
                    .map(self::resolveSibling)
                    .filter(file -> Files.isRegularFile(file) && !file.equals(self))
                    .findFirst()
                    .map(file -> {
                        opened.add(file);
                        return TextFiles.read(file);
                    });
        } catch (InvalidPathException noFile) {
            return Optional.empty();
        }
    }
}
