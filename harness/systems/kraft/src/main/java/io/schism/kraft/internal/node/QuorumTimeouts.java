package io.schism.kraft.internal.node;

import java.time.Duration;
import java.util.List;
import java.util.Map;

/** The fetch timeout and the election timeout of a quorum, which {@code tune} changes together. */
public record QuorumTimeouts(Duration fetch, Duration election) {
    /** Their properties. */
    public static final List<String> NAMES =
            List.of(KraftSettings.FETCH_TIMEOUT.name(), KraftSettings.ELECTION_TIMEOUT.name());

    /**
     * A leader with nothing to send holds a fetch for up to 500 ms. A shorter timeout than twice that could pass under
     * the load of a measurement, and cause elections in an idle quorum.
     */
    private static final Duration SHORTEST_FETCH = Duration.ofSeconds(1);

    public static QuorumTimeouts of(KraftSettings settings) {
        return new QuorumTimeouts(
                settings.timeout(KraftSettings.FETCH_TIMEOUT), settings.timeout(KraftSettings.ELECTION_TIMEOUT));
    }

    /** Returns timeouts in the same ratio. A new fetch timeout is raised to the shortest that is safe. */
    public QuorumTimeouts withFetch(Duration wanted) {
        Duration other = wanted.equals(fetch) || wanted.compareTo(SHORTEST_FETCH) >= 0 ? wanted : SHORTEST_FETCH;
        long scaled = Math.round((double) election.toMillis() * other.toMillis() / fetch.toMillis());
        return new QuorumTimeouts(other, Duration.ofMillis(Math.max(1, scaled)));
    }

    /** Returns the values by their {@link #NAMES}. */
    public Map<String, String> properties() {
        return Map.of(
                KraftSettings.FETCH_TIMEOUT.name(), Long.toString(fetch.toMillis()),
                KraftSettings.ELECTION_TIMEOUT.name(), Long.toString(election.toMillis()));
    }
}
