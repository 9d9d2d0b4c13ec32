package io.schism.results.spi.format;

import java.util.Optional;

/** An item of the scope, in the details of the checker {@code scope} and in the output of {@code --json}. */
public record StoredScopeItem(
        String kind,
        String id,
        long needed,
        long checked,
        long excused,
        Optional<String> leftOut,
        Optional<String> reason) {}
