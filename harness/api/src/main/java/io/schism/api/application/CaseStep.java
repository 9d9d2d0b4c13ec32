package io.schism.api.application;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * One step of a test case without a cluster. Any sublist of a case is a case too: a request is generated again from its
 * seed and the state at that point, so shrinking never produces a request that its generator would not. Immutable.
 *
 * @param request the name of the command or query; empty for other kinds
 * @param choices what the generator drew when the step last ran
 */
record CaseStep(Kind kind, String request, long seed, List<String> choices) {
    private static final int FAVORED_WEIGHT = 6;

    enum Kind {
        COMMAND(24),
        /** A query that every replica serves. */
        QUERY(4),
        /** A query that only the leader serves, which reveals whether it modifies the state. */
        LEADER_QUERY(2),
        LIBRARY_ENTRY(3),
        NEW_TERM(2),
        /** Followers apply what has been committed since their last batch. */
        END_OF_BATCH(5),
        SNAPSHOT(2),
        RESTART(1),
        KILL(1),
        /** The lagging replica receives nothing until it installs a snapshot. */
        DISCONNECT(2),
        INSTALL(2);

        private final int weight;

        Kind(int weight) {
            this.weight = weight;
        }
    }

    /**
     * Draws a case. Each one favors a random subset of the commands, so that those interact (Groce et al., "Swarm
     * testing", ISSTA 2012), and ends with every kind of query.
     */
    static List<CaseStep> drawCase(Application<?> application, RandomGenerator random) {
        List<String> commands = new ArrayList<>();
        for (String command : application.commandNames()) {
            commands.addAll(Collections.nCopies(random.nextInt(3) == 0 ? FAVORED_WEIGHT : 1, command));
        }
        List<Kind> weighted = Arrays.stream(Kind.values())
                .flatMap(kind -> Collections.nCopies(kind.weight, kind).stream())
                .toList();
        List<Kind> kinds = new ArrayList<>();
        for (int left = random.nextInt(8, 60 + 4 * application.commandNames().size()); left > 0; left--) {
            kinds.add(pick(weighted, random));
        }
        insertInOrder(kinds, Kind.SNAPSHOT, Kind.RESTART, random);
        insertInOrder(kinds, Kind.DISCONNECT, Kind.INSTALL, random);

        List<String> queries = application.queryNames();
        List<CaseStep> steps = new ArrayList<>();
        for (Kind kind : kinds) {
            List<String> requests =
                    switch (kind) {
                        case COMMAND -> commands;
                        case QUERY, LEADER_QUERY -> queries;
                        default -> List.of("");
                    };
            if (!requests.isEmpty()) {
                steps.add(new CaseStep(kind, pick(requests, random), random.nextLong(), List.of()));
            }
        }
        queries.forEach(query -> steps.add(new CaseStep(Kind.QUERY, query, random.nextLong(), List.of())));
        return steps;
    }

    private static void insertInOrder(List<Kind> kinds, Kind first, Kind second, RandomGenerator random) {
        int at = random.nextInt(kinds.size());
        kinds.add(random.nextInt(at + 1, kinds.size() + 1), second);
        kinds.add(at, first);
    }

    private static <T> T pick(List<T> values, RandomGenerator random) {
        return values.get(random.nextInt(values.size()));
    }

    CaseStep withChoices(List<String> drawn) {
        return new CaseStep(kind, request, seed, drawn);
    }
}
