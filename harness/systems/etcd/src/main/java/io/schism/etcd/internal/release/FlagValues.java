package io.schism.etcd.internal.release;

import io.schism.etcd.spi.settings.EtcdSettings;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Derives values for a release's flags and feature gates from its help: from their defaults, names and descriptions. */
final class FlagValues {
    private static final Pattern SECTION = Pattern.compile("(?m)^(?=\\S)");
    private static final Pattern FLAG = Pattern.compile("(?m)^  --([a-z][a-z0-9-]*) *'?(.*?)'?\\n((?:    .*\\n?)*)");
    private static final Pattern GATE = Pattern.compile("(\\w+)=true\\|false \\(.*default=(true|false)\\)");

    /** Matches the headings and the flags that concern the outside of a member, its identity, or unsafe modes. */
    private static final Pattern LEFT_OUT = Pattern.compile("(?i)usage|security|logger|trac(e|ing)|pprof|unsafe"
            + "|proxy|discovery|tls|cert|addr|socket|host|peer|port\\b|grpc-keepalive|timeout|token$|^name$"
            + "|initial-(cluster|election)|gateway|cost|\\blog-(?!level)|v2|^All");

    private FlagValues() {}

    /** Returns the values to try, by the name of the flag or gate. Each is a word, a number or a duration, the mildest last. */
    static Map<String, List<String>> in(String help) {
        Map<String, List<String>> values = new TreeMap<>();
        // Forcing a start without the peers is unsafe only if there are any.
        SECTION.splitAsStream(help)
                .flatMap(section -> FLAG.matcher(section)
                        .results()
                        .filter(flag -> flag.group(1).startsWith("force-")
                                || !LEFT_OUT.matcher(section.split("\n", 2)[0]).find()))
                .forEach(flag -> values.put(flag.group(1), of(flag.group(1), flag.group(2), flag.group(3))));
        GATE.matcher(help).results().forEach(gate -> values.put(gate.group(1), of("", gate.group(2), "")));
        values.entrySet()
                .removeIf(flag -> flag.getValue().isEmpty()
                        || LEFT_OUT.matcher(flag.getKey()).find()
                        || EtcdSettings.leadsOutside(flag.getKey()));
        return values;
    }

    private static List<String> of(String name, String usual, String description) {
        if (usual.matches("true|false")) {
            return List.of(String.valueOf(usual.equals("false")));
        } else if (usual.matches("\\d+(ms|s|m|h)") || (usual.matches("0?") && name.matches(".*-(time|interval)"))) {
            return List.of("10ms", "1s", "5s");
        } else if (name.endsWith("-bytes")) {
            return List.of("2048", "40960", "65536", "131072");
        } else if (usual.matches("\\d+") || (usual.isEmpty() && name.matches(".*(bytes|entries)"))) {
            // Small limits are reached within an episode. Some numbers may have a unit.
            return description.contains("retention")
                    ? List.of("1", "5", "5s")
                    : description.contains("retain") ? List.of("1", "2") : List.of("1", "2", "5", "10");
        } else if (usual.isEmpty()) {
            return description.strip().startsWith("Enable") ? List.of("true") : List.of();
        }
        // The description of a choice quotes the alternatives, or names the alternatives next to the default.
        String separator = "'?(?:\\||, | and | or )'?";
        String word = Pattern.quote(usual);
        return Pattern.compile("([a-z]+)" + separator + word + "|" + word + separator + "([a-z]+)|'([a-z]+)'")
                .matcher(description)
                .results()
                .flatMap(match -> Stream.of(match.group(1), match.group(2), match.group(3)))
                .filter(value -> value != null && !value.equals(usual))
                .distinct()
                .toList();
    }
}
