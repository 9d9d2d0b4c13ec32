package io.schism.nemesis.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nemesis.Proof;
import io.schism.nemesis.network.ImpairedLinks.Probing;
import io.schism.nemesis.target.Link;
import io.schism.nemesis.target.LinkImpairment;
import io.schism.nemesis.target.NetworkControl;
import io.schism.nemesis.target.NetworkControl.Imposed;
import io.schism.nemesis.target.Node;
import io.schism.nemesis.target.ProbeAnswers;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ImpairedLinksTest {
    private static final Link LINK = new Link(new Node("n2"), new Node("n1"));
    private static final Optional<Duration> ANSWER = Optional.of(Duration.ofMillis(4));

    @Test
    void isNotProvedWhenPacketsAreCountedAndAProbeGetsThroughAllTheSame() {
        Proof proof = impaired(Map.of("n1–n2", ANSWER), Probing.SILENCE).prove();

        assertThat(proof.happened()).isFalse();
        assertThat(proof.sentence())
                .isEqualTo("7 packets blocked on 1 link; 1 of 1 probe succeeded, median RTT 4.0 ms");
    }

    @Test
    void isProvedWhenNoProbeIsAnswered() {
        Proof proof =
                impaired(Map.of("n1–n2", Optional.empty()), Probing.SILENCE).prove();

        assertThat(proof.happened()).isTrue();
        assertThat(proof.sentence()).isEqualTo("7 packets blocked on 1 link; 0 of 1 probe succeeded");
        assertThat(proof.measures()).containsEntry("probes", Map.of("n1–n2", "silent"));
    }

    @Test
    void isProvedWhenALinkIsBadAndNotSilent() {
        assertThat(impaired(Map.of("n1–n2", ANSWER), Probing.ANSWERED_OR_NOT)
                        .prove()
                        .happened())
                .isTrue();
    }

    @Test
    void sendsNoProbeWhereTheProbeWouldBeWhatIsHit() {
        assertThat(impaired(Map.of("n1–n2", ANSWER), Probing.NONE).prove().sentence())
                .doesNotContain("prob");
    }

    @Test
    void remembersWhatProbesFoundBefore() {
        assertThat(ImpairedLinks.before(network(Map.of("n1–n2", ANSWER)), List.of(LINK)))
                .isEqualTo(Map.of("probes", Map.of("n1–n2", 4.0)));
        assertThat(ImpairedLinks.before(network(Map.of()), List.of(LINK))).isEmpty();
    }

    @Test
    void namesAPairOfNodesOneWay() {
        assertThat(ProbeAnswers.pair(LINK))
                .isEqualTo(ProbeAnswers.pair(LINK.reversed()))
                .isEqualTo("n1–n2");
    }

    private static ImpairedLinks impaired(Map<String, Optional<Duration>> answers, Probing probing) {
        NetworkControl network = network(answers);
        return new ImpairedLinks(
                network.impose(new LinkImpairment.Drop(), List.of(LINK)), "blocked", List.of(LINK), network, probing);
    }

    private static NetworkControl network(Map<String, Optional<Duration>> answers) {
        return new NetworkControl() {
            @Override
            public Optional<String> refusal(LinkImpairment impairment) {
                return Optional.empty();
            }

            @Override
            public Optional<ProbeAnswers> probe(Collection<Link> links) {
                return answers.isEmpty() ? Optional.empty() : Optional.of(new ProbeAnswers(answers));
            }

            @Override
            public Imposed impose(LinkImpairment impairment, Collection<Link> links) {
                return new Imposed() {
                    @Override
                    public long affected() {
                        return 7;
                    }

                    @Override
                    public String unit() {
                        return "packets";
                    }

                    @Override
                    public void close() {}
                };
            }
        };
    }
}
