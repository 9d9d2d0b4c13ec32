package io.schism.distribution;

import static java.util.stream.Collectors.toMap;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The declarations that later builds must keep.
 *
 * @param types the {@link Signatures} of each type, by its canonical name
 */
record ApiPromise(SortedMap<String, SortedSet<String>> types) {
    private static final Pattern NAME = Pattern.compile("\\b([A-Z]\\w*(?:\\.[A-Z]\\w*)*)");
    private static final String ABSTRACT = "abstract ";

    /**
     * A change that stops a user's code from compiling or linking.
     *
     * @param name what the upgrade step must mention, such as {@code io.schism.checkers.Checker.check}
     */
    record Break(String name, String description) {}

    /** Selects what the docs name, the methods that their implementations need, and the types in those signatures. */
    static ApiPromise of(Collection<Class<?>> api, UserDocs docs) {
        Map<String, Class<?>> byName =
                api.stream().collect(toMap(type -> shortName(type.getCanonicalName()), type -> type));
        Deque<String> needed = new ArrayDeque<>(
                byName.keySet().stream().filter(name -> isNamed(name, docs)).toList());
        SortedMap<String, SortedSet<String>> types = new TreeMap<>();
        while (!needed.isEmpty()) {
            String name = needed.remove();
            Class<?> type = byName.get(name);
            if (type != null && !types.containsKey(type.getCanonicalName())) {
                SortedSet<String> lines = new TreeSet<>(Signatures.of(type));
                lines.removeIf(line -> !isAbstract(line)
                        && Signatures.memberName(line)
                                .filter(member -> member.equals("new")
                                        ? !isNamed(name, docs)
                                        : !docs.members().contains(member))
                                .isPresent());
                types.put(type.getCanonicalName(), lines);
                lines.stream().flatMap(line -> UserDocs.matches(NAME, line)).forEach(needed::add);
            }
        }
        return new ApiPromise(types);
    }

    /** Reads the result of {@link #lines}. */
    static ApiPromise parse(List<String> lines) {
        SortedMap<String, SortedSet<String>> types = new TreeMap<>();
        SortedSet<String> current = new TreeSet<>();
        for (String line : lines) {
            if (line.startsWith(" ")) {
                current.add(line.strip());
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                current = types.computeIfAbsent(line, unused -> new TreeSet<>());
            }
        }
        return new ApiPromise(types);
    }

    /** Returns each type's name, followed by its indented signatures. */
    List<String> lines() {
        return types.entrySet().stream()
                .flatMap(type -> Stream.concat(
                        Stream.of("", type.getKey()), type.getValue().stream().map(line -> "  " + line)))
                .toList();
    }

    /** Returns how an API breaks this promise. */
    List<Break> brokenBy(Collection<Class<?>> api) {
        Map<String, List<String>> current = signatures(api);
        List<Break> breaks = new ArrayList<>();
        types.forEach((type, promised) -> {
            List<String> lines = current.get(type);
            if (lines == null) {
                breaks.add(new Break(type, type + " is gone"));
                return;
            }
            promised.stream()
                    .filter(line -> !lines.contains(line) && !lines.contains(line.replace(ABSTRACT, "")))
                    .forEach(line -> breaks.add(broken(type, line, " has lost ")));
            if (promised.stream().noneMatch(line -> line.startsWith("(sealed "))) {
                lines.stream()
                        .filter(line -> isAbstract(line) && !hasDefault(line) && !promised.contains(line))
                        .forEach(line -> breaks.add(broken(type, line, " has gained ")));
            }
        });
        return breaks;
    }

    /** Adds what an earlier promise has and the API still keeps. Rewriting a guide thus withdraws nothing. */
    ApiPromise keeping(ApiPromise earlier, Collection<Class<?>> api) {
        SortedMap<String, SortedSet<String>> all = new TreeMap<>();
        signatures(api)
                .forEach((type, lines) -> Stream.of(this, earlier)
                        .filter(promise -> promise.types.containsKey(type))
                        .forEach(promise -> lines.stream()
                                .filter(line -> promise.keeps(type, line))
                                .forEach(all.computeIfAbsent(type, unused -> new TreeSet<>())::add)));
        return new ApiPromise(all);
    }

    private boolean keeps(String type, String line) {
        return isAbstract(line)
                || types.getOrDefault(type, new TreeSet<>()).stream()
                        .anyMatch(promised -> promised.replace(ABSTRACT, "").equals(line) || promised.equals(line));
    }

    private static Map<String, List<String>> signatures(Collection<Class<?>> api) {
        return api.stream().collect(toMap(Class::getCanonicalName, Signatures::of));
    }

    private static Break broken(String type, String line, String verb) {
        String member = Signatures.memberName(line)
                .filter(name -> !name.equals("new"))
                .map(name -> "." + name)
                .orElse("");
        return new Break(type + member, type + verb + line);
    }

    private static boolean isAbstract(String line) {
        return line.contains(ABSTRACT) && Signatures.memberName(line).isPresent();
    }

    /** Returns whether a line is that of an annotation's element which its users may omit. */
    private static boolean hasDefault(String line) {
        return line.contains(" default ");
    }

    private static boolean isNamed(String shortName, UserDocs docs) {
        List<String> parts = List.of(shortName.split("\\."));
        return docs.types().contains(parts.get(0)) && docs.members().containsAll(parts.subList(1, parts.size()));
    }

    private static String shortName(String canonicalName) {
        return canonicalName.replaceFirst("^([a-z]\\w*\\.)+", "");
    }
}
