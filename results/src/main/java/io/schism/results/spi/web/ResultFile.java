package io.schism.results.spi.web;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.schism.results.spi.store.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/** The JSON file in which a tool stored its result. A file that is missing or damaged has no keys. */
record ResultFile(JsonNode content) {
    static ResultFile read(Path file) {
        try {
            return new ResultFile(
                    Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                            ? Json.read(Files.readString(file), JsonNode.class).orElse(MissingNode.getInstance())
                            : MissingNode.getInstance());
        } catch (IOException unreadable) {
            return new ResultFile(MissingNode.getInstance());
        }
    }

    Optional<String> text(String key) {
        return Optional.ofNullable(content.path(key).textValue());
    }

    /** Returns the id of the verdict, which is unknown unless the file states another. */
    String verdict() {
        return text("verdict").filter(Set.of("valid", "invalid")::contains).orElse("unknown");
    }
}
