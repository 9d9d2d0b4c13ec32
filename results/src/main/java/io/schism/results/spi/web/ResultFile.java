package io.schism.results.spi.web;

import io.schism.results.spi.format.FormatException;
import io.schism.results.spi.format.StoredFormat;
import io.schism.results.spi.store.RunStoreException;
import io.schism.results.spi.store.StoredJson;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The JSON file in which a tool stored its result. A missing file has no keys. */
record ResultFile(Map<?, ?> content) {
    static ResultFile read(Path file, StoredFormat<Object> format) {
        try {
            return new ResultFile(
                    Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                            ? (Map<?, ?>) StoredJson.readFile(file, format).orElse(Map.of())
                            : Map.of());
        } catch (RunStoreException e) {
            return unreadable(file, e);
        }
    }

    /** Returns an unknown result whose reason names the file. */
    static ResultFile unreadable(Path file, RunStoreException failure) {
        String problem =
                failure.getCause() instanceof FormatException refusal ? refusal.getOriginalMessage() : "is damaged";
        return new ResultFile(Map.of("verdict", "unknown", "reason", file.getFileName() + " " + problem));
    }

    Optional<String> text(String key) {
        return content.get(key) instanceof String text ? Optional.of(text) : Optional.empty();
    }

    /** Returns the id of the verdict, which is unknown unless the file states another. */
    String verdict() {
        return text("verdict").filter(Set.of("valid", "invalid")::contains).orElse("unknown");
    }
}
