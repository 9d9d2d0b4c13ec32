package io.schism.api.application;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The names that {@link Application#ignore} takes. A <em>chain</em> is the nested fields that lead from the root of a
 * state to a value, each as {@code Class.field}.
 */
final class FieldChains {
    private FieldChains() {}

    /** Returns whether any of the names denotes the last field of a chain. */
    static boolean anyMatches(Collection<String> names, List<String> chain) {
        String last = field(chain.getLast());
        return names.stream().anyMatch(name -> name.endsWith(last) && matches(name, last, chain));
    }

    private static boolean matches(String name, String last, List<String> chain) {
        int fields = (int) name.chars().filter(character -> character == '.').count();
        return name.equals(last)
                || name.equals(path(chain))
                || (fields > 0 && fields <= chain.size() && name.equals(suffix(chain, fields)));
    }

    /**
     * Returns the name that ignores the last field of a chain and little else. That is its path, since its class may
     * hold replicated state elsewhere, unless the path is one of many in a recursive structure.
     */
    static String narrowest(List<String> chain) {
        boolean recursive = chain.stream().distinct().count() < chain.size();
        return recursive || chain.size() == 1 ? suffix(chain, 1) : path(chain);
    }

    /** Returns the narrowest name that matches several chains with the same last field. */
    static String common(List<List<String>> chains) {
        List<String> first = chains.get(0);
        int length = 1;
        while (endAlike(chains, length + 1)) {
            length++;
        }
        return suffix(first, length);
    }

    private static boolean endAlike(List<List<String>> chains, int length) {
        return chains.stream().allMatch(chain -> chain.size() >= length)
                && chains.stream()
                                .map(chain -> suffix(chain, length))
                                .distinct()
                                .count()
                        == 1;
    }

    /** Returns a chain without its classes, such as {@code accounts.lastRead}. */
    static String path(List<String> chain) {
        return chain.stream().map(FieldChains::field).collect(Collectors.joining("."));
    }

    /** Returns the end of a chain with its first class, such as {@code Account.statistics.reads}. */
    private static String suffix(List<String> chain, int length) {
        int start = chain.size() - length;
        return chain.get(start) + (length == 1 ? "" : "." + path(chain.subList(start + 1, chain.size())));
    }

    static String field(String declaration) {
        return declaration.substring(declaration.indexOf('.') + 1);
    }
}
