package io.schism.checkers.catalog;

import io.schism.checkers.internal.model.BuiltInModels;
import io.schism.checkers.model.Model;
import io.schism.checkers.model.NotInModelException;
import java.util.List;

/** Finds the built-in models by name. Thread-safe. */
public final class Models {
    private Models() {}

    /**
     * Returns the model with the given name.
     *
     * @throws NotInModelException if the name is unknown; the message lists the valid names
     */
    public static Model named(String name) {
        return BuiltInModels.ALL.stream()
                .filter(model -> model.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new NotInModelException(
                        "--model (" + name + ") must be one of: " + String.join(", ", names())));
    }

    /** Returns the names that {@link #named} accepts. */
    public static List<String> names() {
        return BuiltInModels.ALL.stream().map(Model::name).toList();
    }
}
