package io.schism.etcd.internal;

import io.schism.base.spi.input.Durations;
import io.schism.etcd.spi.settings.EtcdArgument;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Gives a member's flags, and the settings that it logs at its start, the same names and units. */
final class StartupSettings {
    static final String MESSAGE = "starting an etcd server";
    private static final String GATES = "feature-gates";
    private static final String RETENTION = "auto-compaction-retention";

    /** The logged fields whose flag has another name. */
    private static final Map<String, String> FLAGS = Map.of(
            "corrupt-check-time-interval", "corrupt-check-time",
            "compact-check-time-enabled", "compact-hash-check-enabled",
            "compact-check-time-interval", "compact-hash-check-time",
            "downgrade-check-interval", "downgrade-check-time");

    private StartupSettings() {}

    /** Returns the settings of a command line, without those whose value of zero leaves the choice to etcd. */
    static Map<String, String> ofFlags(List<String> flags) {
        Map<String, String> written = new LinkedHashMap<>();
        for (EtcdArgument flag : EtcdArgument.parse(flags)) {
            String[] sides = String.join("=", flag.words())
                    .replaceFirst("^--" + GATES + "=", "")
                    .split("=", 2);
            written.put(flag.name().replaceFirst("^experimental-", ""), sides.length == 2 ? sides[1] : "true");
        }
        written.keySet().removeIf(name -> name.matches("log(ger|-.*)"));
        boolean revisions = "revision".equals(written.get("auto-compaction-mode"));
        written.replaceAll((name, value) -> value + unit(name, value, revisions));
        written.values().removeIf(value -> value.matches("0[a-z]*|"));
        return written;
    }

    /** Returns the unit that etcd gives to a bare number. It keeps a number of revisions as a duration. */
    private static String unit(String flag, String value, boolean revisions) {
        if (!value.matches("\\d+")) {
            return "";
        }
        return switch (flag) {
            case "heartbeat-interval", "election-timeout" -> "ms";
            case RETENTION -> revisions ? "ns" : "h";
            default -> "";
        };
    }

    /** Returns the settings of the first start in a log; empty if it has none. */
    static Map<String, String> ofLog(List<String> log) {
        Map<String, String> logged = new LinkedHashMap<>();
        log.stream()
                .filter(line -> line.contains(MESSAGE))
                .findFirst()
                .map(EtcdLogs::fields)
                .orElse(Map.of())
                .forEach((name, value) -> logged.put(FLAGS.getOrDefault(name, name), String.valueOf(value)));
        Stream.of(logged.getOrDefault(GATES, "").split(",", -1))
                .map(gate -> gate.split("=", 2))
                .filter(sides -> sides.length == 2)
                .forEach(sides -> logged.put(sides[0], sides[1]));
        return logged;
    }

    /** Returns whether Go's flags read a value as what etcd has logged. */
    static boolean isSame(String written, String logged) {
        return switch (logged) {
            case "true" -> written.matches("(?i)1|t|true");
            case "false" -> written.matches("(?i)f|false");
            case String number when number.matches("-?\\d+") -> written.equals(number) || isInteger(written, number);
            case String list when list.startsWith("[") -> items(written).equals(items(list));
            default ->
                written.equals(logged)
                        || Durations.parse(written)
                                .filter(duration -> Durations.parse(logged).equals(Optional.of(duration)))
                                .isPresent();
        };
    }

    /** Go reads {@code 010} as octal and {@code 0x10} as hexadecimal, and allows underscores between digits. */
    private static boolean isInteger(String written, String decimal) {
        try {
            return Long.decode(written.replace("_", "")).toString().equals(decimal);
        } catch (NumberFormatException noInteger) {
            return false;
        }
    }

    /** etcd sorts a list, and removes its repetitions. */
    private static Set<String> items(String list) {
        return Stream.of(list.replaceFirst("^\\[(.*)]$", "$1").split(",", -1))
                .map(String::strip)
                .collect(Collectors.toSet());
    }
}
