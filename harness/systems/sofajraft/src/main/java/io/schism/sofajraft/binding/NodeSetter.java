package io.schism.sofajraft.binding;

import com.alipay.sofa.jraft.Node;
import java.io.Serializable;

/**
 * Gives a state machine its {@link Node}.
 *
 * @param <S> the class of the state machine
 */
@FunctionalInterface
public interface NodeSetter<S> extends Serializable {
    /** Stores the node, which has not started yet. Called once, before any method of the state machine. */
    void set(S stateMachine, Node node);
}
