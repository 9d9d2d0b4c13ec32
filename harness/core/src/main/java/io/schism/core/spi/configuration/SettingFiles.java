package io.schism.core.spi.configuration;

import io.schism.api.spi.system.ConfigurationImport.Assignment;
import io.schism.api.spi.system.ConfigurationImport.Syntax;
import io.schism.base.spi.secret.Secrets;
import io.schism.base.spi.text.TextFiles;
import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Finds the keys of a server in the user's files. It searches their text, because a key may have reached the server
 * through variables, anchors and includes. Immutable.
 */
public final class SettingFiles {
    private record Mention(Path file, MatchResult match) {}

    private final SequencedMap<Path, String> texts = new LinkedHashMap<>();

    /** Whether later files override the first, as the drop-ins and the variables of a systemd unit do. */
    private final boolean amended;

    /** Reads at least one file. A key that several have is attributed to the first with its value; for a unit, the last. */
    public SettingFiles(Collection<Path> files) {
        files.forEach(file -> texts.put(file, TextFiles.read(file).replaceAll("(?m)(^|[ \\t])#.*|^;.*", "")));
        amended = UnitText.isIn(texts.firstEntry().getValue());
    }

    /** Returns the origin of the setting that a key leads to. See {@link SettingOrigin} for the other parameters. */
    public SettingOrigin origin(Assignment key, String id, String part, String otherwise) {
        // A nested key has only its last name on its line.
        String last = key.syntax() == Syntax.KEY ? key.name().replaceFirst(".*\\.", "") : key.name();
        String name = "(?<![\\w-])(-{0,2})" + Pattern.quote(last) + "(?![\\w-])";
        Optional<Mention> assigned = key.value().isEmpty()
                ? Optional.empty()
                : find(name + "[\"']?[ \\t]*([=: ])[ \\t]*[\"']?" + Pattern.quote(key.value()) + "(?![\\w.-])");
        Optional<Mention> mention = assigned.or(() -> find(name));
        Optional<String> separator = assigned.map(it -> it.match.group(2));
        String spelling = switch (key.syntax()) {
            case VARIABLE, UNEXPORTED -> key.name() + "=" + key.value();
            case KEY -> key.name() + (separator.equals(Optional.of("=")) ? "=" : ": ") + key.value();
            case FLAG ->
                mention.map(it -> it.match.group(1)).orElse("--")
                        + key.name()
                        + (assigned.isEmpty() && key.value().matches("|true")
                                ? ""
                                : separator.orElse("=").replace(":", ": ") + key.value());
        };
        Path file = mention.map(Mention::file).orElse(texts.firstEntry().getKey());
        // The name of a drop-in alone would not tell where it is.
        Path shown =
                file.subpath(Math.max(0, file.getNameCount() - (DropIns.isOne(file) ? 2 : 1)), file.getNameCount());
        return new SettingOrigin(id, part, otherwise, Secrets.maskMessage(spelling), shown.toString());
    }

    private Optional<Mention> find(String regex) {
        Pattern pattern = Pattern.compile(regex);
        for (Map.Entry<Path, String> text : (amended ? texts.reversed() : texts).entrySet()) {
            Optional<MatchResult> match =
                    pattern.matcher(text.getValue()).results().findFirst();
            if (match.isPresent()) {
                return Optional.of(new Mention(text.getKey(), match.get()));
            }
        }
        return Optional.empty();
    }
}
