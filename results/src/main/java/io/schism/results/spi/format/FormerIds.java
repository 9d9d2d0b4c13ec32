package io.schism.results.spi.format;

import io.schism.base.spi.secret.Secrets;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Finds the ids in the baselines of early builds, which named a target with its secrets and its program's arguments in
 * clear. An id is a hash of that name, so it is found only while this process has the same secrets and arguments.
 */
public final class FormerIds {
    private FormerIds() {}

    /** Returns whether the failures on a target have former ids. */
    public static boolean existOn(String target) {
        return !Secrets.originals(target).isEmpty();
    }

    /** Returns the former ids of a failure on a target, given what its id is under any name of the target. */
    public static List<String> of(String target, UnaryOperator<String> id) {
        return Secrets.originals(target).stream().map(id).toList();
    }
}
