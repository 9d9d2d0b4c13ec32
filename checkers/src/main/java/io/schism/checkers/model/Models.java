package io.schism.checkers.model;

import java.util.List;

/** The built-in models. Each model's class documents the operations that it supports. */
public final class Models {
    private static final List<Model> ALL = List.of(
            new Registers.Register(),
            new Registers.CasRegister(),
            new MultiRegister(),
            new VersionedRegister(),
            new Registers.KeyValueMap(),
            new Mutex(),
            new FencingLock(),
            new SetModel(),
            new Queues.FifoQueue(),
            new Queues.UnorderedQueue(),
            new Counter());

    private Models() {}

    /**
     * Returns the model with the given name.
     *
     * @throws NotInModelException if the name is unknown; the message lists the valid names
     */
    public static Model named(String name) {
        return ALL.stream()
                .filter(model -> model.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new NotInModelException(
                        "--model (" + name + ") must be one of: " + String.join(", ", names())));
    }

    /** Returns the names that {@link #named} accepts. */
    public static List<String> names() {
        return ALL.stream().map(Model::name).toList();
    }
}
