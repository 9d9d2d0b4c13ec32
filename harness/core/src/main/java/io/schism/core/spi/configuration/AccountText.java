package io.schism.core.spi.configuration;

import io.schism.api.spi.system.KeyAccount;
import io.schism.api.spi.system.KeyAccount.Fate;
import io.schism.results.spi.result.Omission.Cause;
import io.schism.results.spi.result.ScopeItem;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Turns the account of a configuration into lines of progress, and into the scope of a run. */
final class AccountText {

    /** The number of keys from which a line states common prefixes only once. */
    private static final int MANY = 8;

    private AccountText() {}

    /** Returns a line for each fate and reason, such as {@code dropped MemoryMax (the run limits no resources)}. */
    static List<String> lines(KeyAccount account) {
        List<String> lines = new ArrayList<>();
        for (Fate fate : Fate.values()) {
            account.byReason(fate)
                    .forEach((reason, subjects) -> lines.add(verb(fate) + " "
                            + (fate == Fate.TAKEN || subjects.size() < MANY
                                    ? String.join(", ", subjects)
                                    : nested(subjects))
                            + (reason.isEmpty() ? "" : " (" + reason + ")")));
        }
        return lines;
    }

    private static String verb(Fate fate) {
        return switch (fate) {
            case TAKEN -> "took";
            case REPLACED -> "replaced";
            case DROPPED -> "dropped";
            case IGNORED -> "ignored";
        };
    }

    /** Writes {@code a.b, a.c, d} as {@code a.{b, c}, d}. */
    private static String nested(List<String> names) {
        Map<String, List<String>> byPrefix = names.stream()
                .collect(Collectors.groupingBy(
                        name -> name.matches("[\\w-]+\\.\\S+") ? name.substring(0, name.indexOf('.') + 1) : name,
                        LinkedHashMap::new,
                        Collectors.toList()));
        return byPrefix.entrySet().stream()
                .map(group -> {
                    List<String> rest = group.getValue().stream()
                            .map(name -> name.substring(group.getKey().length()))
                            .toList();
                    return rest.size() == 1 ? group.getValue().getFirst() : group.getKey() + "{" + nested(rest) + "}";
                })
                .collect(Collectors.joining(", "));
    }

    /** Returns an item for each key that the run lacks, with its full name. */
    static List<ScopeItem> scope(KeyAccount account) {
        return Stream.concat(items(account, Fate.DROPPED, Cause.TARGET), items(account, Fate.IGNORED, Cause.EXCUSED))
                .toList();
    }

    private static Stream<ScopeItem> items(KeyAccount account, Fate fate, Cause cause) {
        return account.byReason(fate).entrySet().stream()
                .flatMap(group -> group.getValue().stream()
                        .map(name -> ScopeItem.leftOut(ScopeItem.Kind.CONFIGURATION, name, cause, group.getKey())));
    }
}
