package io.schism.results.spi.web;

import io.schism.results.spi.store.Json;
import io.schism.results.spi.store.RunStoreException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import shaded.schism.com.fasterxml.jackson.databind.JsonNode;
import shaded.schism.com.fasterxml.jackson.databind.node.JsonNodeFactory;
import shaded.schism.com.fasterxml.jackson.databind.node.MissingNode;

/** The JSON file in which a tool stored its result. A missing file has no keys. */
record ResultFile(JsonNode content) {
    static ResultFile read(Path file) {
        try {
            return new ResultFile(
                    Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS)
                            ? Json.readFile(file, JsonNode.class).orElse(MissingNode.getInstance())
                            : MissingNode.getInstance());
        } catch (RunStoreException e) {
            return damaged(file);
        }
    }

    /** Returns an unknown result whose reason names the file. */
    static ResultFile damaged(Path file) {
        return new ResultFile(JsonNodeFactory.instance
                .objectNode()
                .put("verdict", "unknown")
                .put("reason", file.getFileName() + " is damaged"));
    }

    Optional<String> text(String key) {
        return Optional.ofNullable(content.path(key).textValue());
    }

    /** Returns the id of the verdict, which is unknown unless the file states another. */
    String verdict() {
        return text("verdict").filter(Set.of("valid", "invalid")::contains).orElse("unknown");
    }
}
