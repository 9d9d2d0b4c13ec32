package io.schism.docker.internal;

import io.schism.api.spi.system.ComposeSettings.ServerOption;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import shaded.schism.tools.jackson.databind.node.ArrayNode;
import shaded.schism.tools.jackson.databind.node.ObjectNode;

/** Overrides the options with which a service of a Compose model starts its server. */
final class ServiceOptions {
    private ServiceOptions() {}

    /** Sets an option in one place only, because a server may refuse a flag and a variable with the same meaning. */
    static void override(ObjectNode service, ServerOption option) {
        boolean isFlag = false;
        for (String key : List.of("entrypoint", "command")) {
            isFlag |= service.path(key) instanceof ArrayNode words && replaceFlag(words, option);
        }
        if (!isFlag) {
            service.withObjectProperty("environment").put(option.variable(), option.value());
        }
    }

    /** Returns whether the flag occurs, as an argument or within a script. */
    private static boolean replaceFlag(ArrayNode words, ServerOption option) {
        String name = "(?<![\\w-])--?" + Pattern.quote(option.flag());
        Pattern withValue = Pattern.compile(name + "(?:[= ] *([\"']?)[\\w${}:.][\\w${}:.-]*\\1|(?![\\w=-]))");
        boolean found = false;
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i).asString("");
            Matcher flag = withValue.matcher(word);
            if (flag.find()) {
                found = true;
                words.set(i, flag.replaceAll(Matcher.quoteReplacement("--" + option.flag() + "=" + option.value())));
                if (word.matches(name) && !words.path(i + 1).asString("-").matches("(?s)(-.*)?")) {
                    words.remove(i + 1);
                }
            }
        }
        return found;
    }
}
