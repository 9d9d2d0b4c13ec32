package io.schism.explore.internal.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.explore.internal.policy.ChangedSites.Relation;
import io.schism.lockstep.spi.change.SourceFunction;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ChangedSitesTest {
    @ParameterizedTest
    @CsvSource({
        "Server.vote:synchronized#2, INSIDE",
        "Server$Ballot.vote:term, INSIDE",
        "Server.lambda$vote:complete, INSIDE",
        "Election.run:vote#3, CALL",
        "Server.append:synchronized, NONE",
        "ProxyServer.vote:term, NONE"
    })
    void recognizesTheSitesInAChangedMethodAndItsCalls(String site, Relation expected) {
        assertThat(new ChangedSites(Set.of(new SourceFunction("raft/Server", "vote"))).relationOf(site))
                .isEqualTo(expected);
    }
}
