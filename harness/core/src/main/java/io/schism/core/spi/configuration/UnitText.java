package io.schism.core.spi.configuration;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A systemd unit with its drop-ins.
 *
 * @param name such as {@code etcd.service}
 * @param lines its assignments, in the order in which systemd applies them
 * @param whole false if it consists of drop-ins only
 */
record UnitText(String name, List<Line> lines, boolean whole) {
    private static final Pattern SERVICE = Pattern.compile("(?m)^[ \\t]*\\[(?:Service|Container)]\\s*$");

    /** The line that {@code systemctl cat} or {@code tail} prints above a file. */
    private static final Pattern HEADER = Pattern.compile(
            "(?:# /|==> )(?:\\S*/)?(?:(?<unit>[^/\\s]+\\.(?:service|container))|[^/\\s]*(?:service|container)\\.d/"
                    + "(?<dropIn>[^/]+\\.conf))(?: <==)?");

    /** @param section without brackets; empty above the first */
    record Line(String section, String key, String value) {
        boolean isOfService() {
            return section.matches("Service|Container");
        }
    }

    /** One file, or what may be one. It has a name if a header shows it. */
    private record Part(Optional<String> unit, Optional<String> dropIn, List<Line> lines) {
        /** Returns whether it has a command that does not replace another. */
        boolean startsSomething() {
            return lines.stream()
                    .filter(line -> line.isOfService() && line.key.matches("ExecStart|Exec|Image"))
                    .findFirst()
                    .filter(line -> !line.value.isEmpty())
                    .isPresent();
        }
    }

    /** Returns whether a text has a service, or begins as a drop-in. */
    static boolean isIn(String text) {
        Matcher header = HEADER.matcher(text.lines().findFirst().orElse(""));
        return SERVICE.matcher(text).find() || (header.matches() && header.group("dropIn") != null);
    }

    /**
     * Returns the units in one or more files that follow each other.
     *
     * @param unnamed the name of a unit without a header
     */
    static List<UnitText> split(String text, String unnamed) {
        List<List<Part>> units = new ArrayList<>(List.of(new ArrayList<>()));
        boolean started = false;
        for (Part part : parts(text)) {
            boolean begins = part.dropIn.isEmpty() && part.startsSomething();
            if (started && (begins || (part.unit.isPresent() && !part.lines.isEmpty()))) {
                units.add(new ArrayList<>());
                started = false;
            }
            started |= begins;
            units.getLast().add(part);
        }
        return units.stream().map(parts -> join(parts, unnamed)).toList();
    }

    private static UnitText join(List<Part> parts, String unnamed) {
        return new UnitText(
                parts.stream().flatMap(part -> part.unit.stream()).reduce(unnamed, (_, later) -> later),
                parts.stream()
                        .sorted(Comparator.comparing(part -> part.dropIn.orElse("")))
                        .flatMap(part -> part.lines.stream())
                        .toList(),
                parts.stream().anyMatch(part -> part.dropIn.isEmpty() && part.startsSomething()));
    }

    private static List<Part> parts(String text) {
        List<Part> parts = new ArrayList<>(List.of(new Part(Optional.empty(), Optional.empty(), new ArrayList<>())));
        String section = "";
        StringBuilder continued = new StringBuilder();
        boolean afterBlank = true;
        List<String> lines = (text + "\n\n").lines().map(String::strip).toList();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            Matcher header = HEADER.matcher(line);
            if (header.matches()
                    && continued.isEmpty()
                    && (afterBlank || lines.get(i + 1).startsWith("["))) {
                parts.add(new Part(
                        Optional.ofNullable(header.group("unit")),
                        Optional.ofNullable(header.group("dropIn")),
                        new ArrayList<>()));
                section = "";
                continue;
            }
            afterBlank = line.isEmpty();
            if (line.startsWith("#") || line.startsWith(";")) {
                continue;
            }
            if (line.replace("\\\\", "").endsWith("\\")) {
                continued.append(line, 0, line.length() - 1).append(' ');
                continue;
            }
            String whole = continued.append(line).toString().strip();
            continued.setLength(0);
            String[] sides = whole.split("=", 2);
            if (whole.matches("\\[[^=]*]")) {
                section = whole.substring(1, whole.length() - 1);
                Part last = parts.getLast();
                if (section.equals("Unit") && last.dropIn.isEmpty() && last.startsSomething()) {
                    parts.add(new Part(Optional.empty(), Optional.empty(), new ArrayList<>()));
                }
            } else if (sides.length == 2) {
                parts.getLast().lines.add(new Line(section, sides[0].strip(), sides[1].strip()));
            } else if (whole.matches("--?\\w.*")) {
                // A flag below a line that has lost its backslash.
                parts.getLast().lines.add(new Line(section, whole.replaceFirst("\\s.*", ""), "true"));
            }
        }
        return parts;
    }

    /** Replaces the specifiers that do not depend on the machine. */
    String withSpecifiers(String value) {
        String stem = name.replaceFirst("\\.\\w+$", "");
        String prefix = stem.replaceFirst("@.*", "");
        String instance = stem.substring(prefix.length()).replaceFirst("@", "");
        return Pattern.compile("%(.)")
                .matcher(value)
                .replaceAll(found -> Matcher.quoteReplacement(
                        switch (found.group(1)) {
                            case "%" -> "%";
                            case "n" -> name;
                            case "N" -> stem;
                            case "p" -> prefix;
                            case "P" -> prefix.replace('-', '/');
                            case "j", "J" -> prefix.replaceFirst(".*-", "");
                            case "i" -> stem.endsWith("@") ? found.group() : instance;
                            case "I" -> stem.endsWith("@") ? found.group() : instance.replace('-', '/');
                            case "C" -> "/var/cache";
                            case "E" -> "/etc";
                            case "L" -> "/var/log";
                            case "S" -> "/var/lib";
                            case "t" -> "/run";
                            case "T" -> "/tmp";
                            case "V" -> "/var/tmp";
                            default -> found.group();
                        }));
    }
}
