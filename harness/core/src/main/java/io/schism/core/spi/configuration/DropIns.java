package io.schism.core.spi.configuration;

import io.schism.checkers.UsageException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds the files that amend a systemd unit, as systemd.unit(5) describes it. */
final class DropIns {
    /** Where systemd looks for units and drop-ins. Of two files with the same name, it takes the first. */
    private static final List<String> SEARCH_PATH = List.of(
            "etc/systemd/system.control",
            "run/systemd/system.control",
            "run/systemd/transient",
            "run/systemd/generator.early",
            "etc/systemd/system",
            "etc/systemd/system.attached",
            "run/systemd/system",
            "run/systemd/system.attached",
            "run/systemd/generator",
            "usr/local/lib/systemd/system",
            "usr/lib/systemd/system",
            "lib/systemd/system",
            "run/systemd/generator.late");

    private static final Pattern NAME =
            Pattern.compile("(?<prefix>[^@]+)(?<instance>@.*)?\\.(?<type>service|container)");

    private DropIns() {}

    /** Returns whether a file lies where only drop-ins do. */
    static boolean isOne(Path file) {
        return file.toAbsolutePath().toString().matches(".*[./](?:service|container)\\.d/[^/]+\\.conf");
    }

    /** Returns the root of the file system, or of a copy of it, in whose systemd directories a unit lies. */
    static Optional<Path> root(Path unit) {
        Path directory = directoryOf(unit);
        return SEARCH_PATH.stream()
                .filter(directory::endsWith)
                .findFirst()
                .map(found -> directory.resolve(found.replaceAll("[^/]+", "..")).normalize());
    }

    private static Path directoryOf(Path unit) {
        Path directory = unit.toAbsolutePath().resolveSibling("").normalize();
        return directory.toString().matches(".*\\.(?:wants|requires)")
                ? directory.resolve("..").normalize()
                : directory;
    }

    /**
     * Returns the drop-ins of a unit in the order in which they apply.
     *
     * @param name the name under which it is installed
     * @throws UsageException if only systemd can tell which files apply
     */
    static List<Path> of(Path unit, String name) {
        Matcher parts = NAME.matcher(name);
        if (!parts.matches()) {
            return List.of();
        }
        if (directoryOf(unit).endsWith("systemd/user")) {
            throw askSystemd("may have drop-ins in other directories", "--user cat " + name);
        }
        List<Path> directories = root(unit)
                .map(root -> SEARCH_PATH.stream().map(root::resolve).toList())
                .orElse(List.of(directoryOf(unit)));
        requireInForce(unit, directories);
        String prefix = parts.group("prefix");
        String type = parts.group("type");
        if ("@".equals(parts.group("instance"))) {
            requireNoInstance(directories, Pattern.quote(prefix) + "@.+\\." + type + "\\.d", name);
        }
        List<String> names = new ArrayList<>(List.of(name));
        if (parts.group("instance") != null) {
            names.add(prefix + "@." + type);
        }
        for (int dash = prefix.lastIndexOf('-'); dash > 0; dash = prefix.lastIndexOf('-', dash - 1)) {
            names.add(prefix.substring(0, dash + 1) + "." + type);
        }
        Map<String, Path> byName = new TreeMap<>();
        Stream.concat(
                        directories.stream().flatMap(each -> names.stream().map(it -> each.resolve(it + ".d"))),
                        directories.stream().map(each -> each.resolve(type + ".d")))
                .flatMap(each -> list(each, "[^.].*\\.conf", name).stream())
                .forEach(file -> byName.putIfAbsent(String.valueOf(file.getFileName()), file));
        // A link to /dev/null masks a drop-in.
        return byName.values().stream().filter(Files::isRegularFile).toList();
    }

    private static void requireInForce(Path unit, List<Path> directories) {
        String name = String.valueOf(unit.getFileName());
        for (Path directory : directories) {
            Path first = directory.resolve(name);
            try {
                if (Files.exists(first) && Files.exists(unit) && !Files.isSameFile(first, unit)) {
                    throw askSystemd("is replaced by " + first, "cat " + name);
                }
            } catch (IOException e) {
                throw askSystemd("may be replaced by " + first, "cat " + name);
            }
            if (Files.exists(first)) {
                return;
            }
        }
    }

    private static void requireNoInstance(List<Path> directories, String pattern, String template) {
        for (Path directory : directories) {
            for (Path instance : list(directory, pattern, template)) {
                throw askSystemd(
                        "is a template whose instances have drop-ins of their own",
                        "cat " + String.valueOf(instance.getFileName()).replaceFirst("\\.d$", ""));
            }
        }
    }

    private static List<Path> list(Path directory, String pattern, String unit) {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file -> String.valueOf(file.getFileName()).matches(pattern))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw askSystemd("may have drop-ins in " + directory + ", which cannot be read", "cat " + unit);
        }
    }

    private static UsageException askSystemd(String reason, String arguments) {
        return new UsageException(reason + "; pass the output of systemctl " + arguments);
    }
}
