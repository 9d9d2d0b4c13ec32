package io.schism.checkers.internal.model;

import io.schism.checkers.model.Action;
import java.util.List;

/** An action that inserts an element. It can be omitted if no other call observes that element. */
interface Insertion extends Action {
    Object element();

    @Override
    default boolean omissible() {
        return true;
    }

    @Override
    default List<Object> offers() {
        return List.of(element());
    }

    @Override
    default List<Object> needs() {
        return List.of();
    }

    @Override
    default Object group() {
        return element();
    }
}
