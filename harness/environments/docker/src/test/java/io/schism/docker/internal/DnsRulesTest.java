package io.schism.docker.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** {@code ContainerNamesIT} tries the rules on a kernel. */
class DnsRulesTest {
    @Test
    void coversEveryStepOfASearch() {
        List<String> domains = HolderNames.searchDomains("""
                # search comment.test
                nameserver 127.0.0.11
                search Store.Svc. svc
                """);

        assertThat(DnsRules.searches(Set.of("a.store.svc"), domains))
                .containsExactlyInAnyOrder(
                        "a", "a.svc", "a.store", "a.store.store.svc", "a.store.svc.store.svc", "a.store.svc.svc");
        assertThat(DnsRules.searches(Set.of("a"), List.of())).isEmpty();
    }

    @Test
    void ignoresTheCaseOfLettersOnlyAndMatchesTheEndOfTheName() {
        assertThat(new DnsRules("dns1").add(List.of("a-1"), List.of()))
                .contains("udp dport 53 @th,160,40 & 0xffdfffffff == 0x03412d3100 goto");
    }

    @Test
    void leavesOutWhatNoQueryCanHave() {
        assertThat(List.of("", "a.", "a..b", "a b", "ä", "a".repeat(64))).noneMatch(DnsRules::isValid);
        assertThat(List.of("a", "project_a_1.project_default", "a".repeat(63))).allMatch(DnsRules::isValid);
    }
}
