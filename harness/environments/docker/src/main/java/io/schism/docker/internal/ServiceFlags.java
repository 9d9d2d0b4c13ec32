package io.schism.docker.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import shaded.schism.tools.jackson.databind.JsonNode;
import shaded.schism.tools.jackson.databind.node.ArrayNode;

/** Finds and removes the flags with which a service of a Compose model starts its server, also within a script. */
final class ServiceFlags {
    /** A single dash counts only with a value, because {@code sh -c} and {@code java -jar} configure no server. */
    private static final Pattern FLAG =
            Pattern.compile("(?s)(?:--|-(?=[\\w.-]+=))(?<name>[a-zA-Z][\\w.-]*)(?:=(?<value>.*))?");

    /** A word of a shell, or what separates two commands. */
    private static final Pattern TOKEN =
            Pattern.compile("\\\\\\n|[;&|\\n]|(?:\"[^\"]*\"|'[^']*'|\\\\.|[^\\s;&|\"'\\\\])+");

    /** An element of {@code entrypoint} or {@code command}, or a word within one. */
    private record Word(ArrayNode list, int index, int start, int end, String text) {}

    /**
     * A flag.
     *
     * @param value empty if it has none
     */
    record Flag(String name, String value) {}

    private record Found(Flag flag, List<Word> words) {}

    private ServiceFlags() {}

    /** Returns the flags in order. A word that follows one, and is none, is taken for its value. */
    static List<Flag> of(JsonNode service) {
        return find(service).stream().map(Found::flag).toList();
    }

    /** Removes a flag with its value. */
    static void remove(JsonNode service, String name) {
        for (Found found : find(service).reversed()) {
            if (found.flag.name.equals(name)) {
                found.words.reversed().forEach(ServiceFlags::remove);
            }
        }
    }

    private static void remove(Word word) {
        String element = word.list.get(word.index).asString("");
        if (word.end - word.start == element.length()) {
            word.list.remove(word.index);
        } else {
            word.list.set(word.index, element.substring(0, word.start) + element.substring(word.end));
        }
    }

    private static List<Found> find(JsonNode service) {
        List<Word> words = words(service);
        List<Found> found = new ArrayList<>();
        for (int i = 0; i < words.size(); i++) {
            Matcher flag = FLAG.matcher(words.get(i).text);
            if (flag.matches()) {
                String attached = flag.group("value");
                boolean separate = attached == null
                        && i + 1 < words.size()
                        && !words.get(i + 1).text.matches("(?s)-\\D.*|\\d?[<>].*");
                String value = separate ? words.get(i + 1).text : attached == null ? "" : attached;
                found.add(new Found(new Flag(flag.group("name"), value), words.subList(i, i + (separate ? 2 : 1))));
            }
        }
        return found;
    }

    private static List<Word> words(JsonNode service) {
        List<Word> words = new ArrayList<>();
        String previous = "";
        for (String key : List.of("entrypoint", "command")) {
            if (service.path(key) instanceof ArrayNode list) {
                for (int i = 0; i < list.size(); i++) {
                    String element = list.get(i).asString("");
                    if (previous.matches("-[a-z]*c[a-z]?") && element.strip().matches("(?s).*\\s.*")) {
                        words.clear(); // those of the shell
                        words.addAll(serverCommand(list, i, element));
                    } else {
                        words.add(new Word(list, i, 0, element.length(), element));
                    }
                    previous = element;
                }
            }
        }
        return words;
    }

    /** Returns the words of a script's last {@code exec}, or else of its last command. */
    private static List<Word> serverCommand(ArrayNode list, int index, String script) {
        List<List<Word>> commands = new ArrayList<>(List.of(new ArrayList<>()));
        // A redirection such as 2>&1 ends no command.
        for (MatchResult token :
                TOKEN.matcher(script.replace(">&", ">>")).results().toList()) {
            if (token.group().matches("[;&|\\n]")) {
                commands.add(new ArrayList<>());
            } else if (!token.group().equals("\\\n")) {
                String text = token.group().replaceAll("[\"']", "");
                commands.getLast().add(new Word(list, index, token.start(), token.end(), text));
            }
        }
        commands.removeIf(
                command -> command.isEmpty() || command.getFirst().text.startsWith("#"));
        return commands.reversed().stream()
                .filter(command -> command.stream().anyMatch(word -> word.text.equals("exec")))
                .findFirst()
                .orElse(commands.isEmpty() ? List.of() : commands.getLast());
    }
}
