package io.schism.results.spi.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.checkers.spi.format.StoredEffects;
import io.schism.checkers.spi.history.FaultPeriod;
import io.schism.nemesis.control.Link;
import io.schism.results.RoleChange;
import io.schism.results.RoleChange.Role;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FaultStepTest {
    private static final long SECOND = 1_000_000_000;

    /** n1 leads until the fault's injection, which takes from 4 s to 5 s, deposes it. The role of n4 is unknown. */
    private static final List<RoleChange> ROLES = List.of(
            new RoleChange("n1", 0, 0, Role.LEADER, 1),
            new RoleChange("n2", 0, 0, Role.FOLLOWER, 1),
            new RoleChange("n3", 0, 0, Role.FOLLOWER, 1),
            new RoleChange("n1", 9 * SECOND / 2, 9 * SECOND / 2, Role.FOLLOWER, 2));

    @ParameterizedTest
    @CsvSource(delimiter = ':', textBlock = """
            partition : name           : n2    : 21 23 24 12 32 42       : isolate follower n2
            partition : name           : n1,n4 : 12 13 42 43 21 31 24 34 : partition leader n1 and n4 from follower n2 and follower n3
            partition : name           : n2    : 12 21                   : cut the link between leader n1 and follower n2
            partition : name           : n1    : 21 31                   : drop the traffic from follower n2 and follower n3 to leader n1
            partition : ring           : n1,n2 : 12 23                   : ring
            kill      : kill n1        : n1    : ''                      : kill leader n1
            packet    : loss around n3 : n3    : ''                      : 'loss around n3 (follower n3); measured: 5 %'
            """)
    void namesTheActionTheNodesAndTheirRoles(String family, String name, String targets, String cut, String step) {
        List<Link> links = Stream.of(cut.split(" "))
                .filter(pair -> !pair.isEmpty())
                .map(pair -> new Link("n" + pair.charAt(0), "n" + pair.charAt(1)))
                .toList();
        FaultPeriod fault = new FaultPeriod(
                1,
                family,
                "",
                StoredEffects.byName(family, ""),
                name,
                new FaultPeriod.Reach(
                        List.of(targets.split(",")),
                        List.of(),
                        links.stream().map(Link::ends).toList()),
                new FaultPeriod.Timing(null, 5 * SECOND, null, 1000.0, 0),
                new FaultPeriod.MeasuredEffect(true, "5 %", Map.of()),
                "");

        assertThat(FaultStep.describe(fault, List.of("n1", "n2", "n3", "n4"), ROLES))
                .isEqualTo(step);
    }
}
