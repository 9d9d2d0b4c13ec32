package io.schism.kraft.internal.configuration;

import java.math.BigInteger;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the properties that a controller logs at its start, with their defaults and as Kafka has parsed them. */
public final class LoggedProperties {
    private static final String HEADING = "KafkaConfig values:";
    private static final Pattern PROPERTY = Pattern.compile("\\s+([\\w.-]+) = ?(.*)");
    private static final String PASSWORD = "[hidden]";

    private LoggedProperties() {}

    /** Returns the properties of the first start in a log, without passwords; empty if it has none. */
    public static Map<String, String> of(List<String> log) {
        Map<String, String> logged = new LinkedHashMap<>();
        log.stream()
                .dropWhile(line -> !line.contains(HEADING))
                .skip(1)
                .map(PROPERTY::matcher)
                .takeWhile(Matcher::matches)
                .filter(line -> !line.group(2).equals(PASSWORD))
                .forEach(line -> logged.put(line.group(1), line.group(2)));
        return logged;
    }

    /** Returns whether Kafka parses a value into what it has logged. */
    public static boolean isSame(String written, String logged) {
        String value = written.strip();
        try {
            if (logged.matches("-?\\d+")) {
                return new BigInteger(value).equals(new BigInteger(logged));
            }
            if (logged.matches("-?\\d+\\.\\d+(?:E-?\\d+)?") && !value.equals(logged)) {
                return Double.parseDouble(value) == Double.parseDouble(logged);
            }
        } catch (NumberFormatException noNumber) {
            return false;
        }
        return logged.matches("true|false")
                ? value.equalsIgnoreCase(logged)
                : items(value).equals(items(logged.replaceFirst("^class ", "")));
    }

    private static List<String> items(String value) {
        return Stream.of(value.replaceAll("^\\[|]$", "").split(",", -1))
                .map(String::strip)
                .filter(item -> !item.isEmpty())
                .distinct()
                .toList();
    }
}
