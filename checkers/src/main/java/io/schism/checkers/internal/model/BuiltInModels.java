package io.schism.checkers.internal.model;

import io.schism.checkers.model.Model;
import java.util.List;

/** Lists the built-in models. Each model's class documents the operations that it supports. */
public final class BuiltInModels {
    public static final List<Model> ALL = List.of(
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

    private BuiltInModels() {}
}
