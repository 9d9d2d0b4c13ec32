package io.schism.linux.spi.network;

import static org.assertj.core.api.Assertions.assertThat;

import io.schism.nemesis.control.Link;
import io.schism.nemesis.control.LinkImpairment;
import io.schism.nemesis.control.NetworkControl.ActiveLinkImpairment;
import io.schism.nemesis.control.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;

/**
 * Tests netem impairments on a real kernel, and checks that healing removes them completely. All tests share one VM.
 */
@Timeout(120)
@EnabledIfEnvironmentVariable(
        named = "SCHISM_NETEM_VM",
        matches = ".+",
        disabledReason = "needs sch_netem in a virtual machine; run netem-in-a-vm.sh")
class NetemMachineIT {
    private static final List<Node> NODES =
            IntStream.rangeClosed(1, 3).mapToObj(i -> new Node("n" + i)).toList();
    private static final Node ONE = NODES.get(0);
    private static final Node TWO = NODES.get(1);
    private static final Node THREE = NODES.get(2);
    private static final Link LINK = new Link(ONE, TWO);
    private static final Pattern REPLY = Pattern.compile("icmp_seq=(\\d+) ttl=\\d+ time=([\\d.]+) ms( \\(DUP!\\))?");

    private static VirtualMachine machine;
    private static NetemLinks netem;
    private static List<String> initialState;

    @BeforeAll
    static void boot() throws IOException {
        machine = new VirtualMachine(vmDirectory(), "");
        netem = links(machine);
        assertThat(netem.unsupportedReason()).isEmpty();
        for (Node node : NODES) {
            for (Node other : NODES) {
                ping(node, other, "-c 1"); // fill the ARP caches
            }
        }
        initialState = NODES.stream().map(NetemMachineIT::state).toList();
    }

    private static Path vmDirectory() {
        return Path.of(System.getenv("SCHISM_NETEM_VM"));
    }

    private static NetemLinks links(VirtualMachine machine) {
        return new NetemLinks(new Machines(
                NODES, node -> "10.0.0." + node.name().substring(1), machine, "10.0.0.254", Runnable::run));
    }

    @AfterAll
    static void shutDown() {
        if (machine != null) {
            machine.close();
        }
    }

    @AfterEach
    void assertNetworkIsRestored() {
        assertThat(NODES.stream().map(NetemMachineIT::state).toList()).isEqualTo(initialState);
        assertThat(ping(ONE, TWO, "-c 20 -i 0.01").replies).hasSize(20);
    }

    @Test
    void delaysOneDirectionWithoutReordering() {
        try (ActiveLinkImpairment delay = impose(delay(60, 20), List.of(LINK))) {
            Pings impaired = ping(ONE, TWO, "-c 100 -i 0.004");
            Pings control = ping(ONE, THREE, "-c 20 -i 0.01");

            report("delay 60 ± 20 ms", impaired, control, delay);
            assertThat(impaired.minMillis()).isGreaterThan(40);
            assertThat(impaired.replies).hasSize(100);
            assertThat(impaired.reordered()).isZero();
            assertThat(control.minMillis()).isLessThan(40);
            assertThat(delay.affected()).isEqualTo(100);
        }
    }

    @Test
    void dropsPackets() {
        try (ActiveLinkImpairment loss = impose(new LinkImpairment.Loss(0.3), List.of(LINK))) {
            Pings impaired = ping(ONE, TWO, "-c 300 -i 0.005");
            Pings control = ping(ONE, THREE, "-c 50 -i 0.005");

            report("loss 30 %", impaired, control, loss);
            assertThat(loss.affected()).isEqualTo(300 - impaired.replies.size()).isBetween(50L, 140L);
            assertThat(control.replies).hasSize(50);
        }
    }

    @Test
    void duplicatesPackets() {
        try (ActiveLinkImpairment duplication = impose(new LinkImpairment.Duplicate(0.2), List.of(LINK))) {
            Pings impaired = ping(ONE, TWO, "-c 300 -i 0.005");
            Pings control = ping(ONE, THREE, "-c 50 -i 0.005");

            report("duplicate 20 %", impaired, control, duplication);
            assertThat(impaired.duplicates()).isEqualTo(duplication.affected()).isBetween(25L, 110L);
            assertThat(impaired.replies.size() - impaired.duplicates()).isEqualTo(300);
            assertThat(control.duplicates()).isZero();
        }
    }

    @Test
    void corruptsPackets() {
        try (ActiveLinkImpairment corrupt = impose(new LinkImpairment.Corrupt(0.3), List.of(LINK))) {
            Pings impaired = ping(ONE, TWO, "-c 300 -i 0.005");
            Pings control = ping(ONE, THREE, "-c 50 -i 0.005");

            report("corrupt 30 %", impaired, control, corrupt);
            // The flipped bit may be in the source MAC address, in which case the packet is still accepted.
            assertThat(300L - impaired.replies.size()).isBetween(30L, corrupt.affected());
            assertThat(corrupt.affected()).isBetween(50L, 140L);
            assertThat(control.replies).hasSize(50);
        }
    }

    @Test
    void reordersPackets() {
        try (ActiveLinkImpairment reorder =
                impose(new LinkImpairment.Reorder(0.2, Duration.ofMillis(40)), List.of(LINK))) {
            Pings impaired = ping(ONE, TWO, "-c 300 -i 0.005");
            Pings control = ping(ONE, THREE, "-c 50 -i 0.005");

            report("reorder 20 %", impaired, control, reorder);
            assertThat(impaired.replies).hasSize(300);
            assertThat(impaired.reordered()).isPositive();
            assertThat(reorder.affected()).isBetween(25L, 110L);
            assertThat(control.reordered()).isZero();
        }
    }

    @Test
    void limitsBandwidth() {
        try (ActiveLinkImpairment rate = impose(new LinkImpairment.Rate(10_000), List.of(LINK))) {
            Pings impaired = ping(ONE, TWO, "-c 10 -i 0.3 -s 1400");
            Pings control = ping(ONE, THREE, "-c 10 -i 0.01 -s 1400");

            report("rate 10,000 bytes/s, 1,442 bytes each", impaired, control, rate);
            assertThat(impaired.minMillis()).isGreaterThan(140);
            assertThat(control.minMillis()).isLessThan(140);
            assertThat(rate.affected()).isEqualTo(10);
        }
    }

    @Test
    void combinesImpairmentsOnOneLink() {
        try (ActiveLinkImpairment first = impose(delay(50, 0), List.of(LINK));
                ActiveLinkImpairment second =
                        impose(delay(100, 0), List.of(LINK, LINK.reversed(), new Link(ONE, THREE)));
                ActiveLinkImpairment loss = impose(new LinkImpairment.Loss(0.5), List.of(LINK));
                ActiveLinkImpairment duplication = impose(new LinkImpairment.Duplicate(0.5), List.of(LINK));
                ActiveLinkImpairment corrupt = impose(new LinkImpairment.Corrupt(0.1), List.of(LINK))) {
            Pings all = ping(ONE, TWO, "-c 100 -i 0.01");
            report("delay 50 and 100 (twice) ms, loss 50 %, duplicate 50 %, corrupt 10 %", all, all, second);
            assertThat(all.minMillis()).isGreaterThan(250);
            assertThat(all.duplicates()).isPositive();
            assertThat(List.of(first, loss, duplication, corrupt))
                    .allSatisfy(handle -> assertThat(handle.affected()).isPositive());

            first.close();
            loss.close();
            corrupt.close();
            duplication.close();
            Pings remaining = ping(ONE, TWO, "-c 20 -i 0.01");
            report("remaining: delay 100 ms both ways", remaining, ping(TWO, THREE, "-c 5 -i 0.01"), second);
            assertThat(remaining.replies).hasSize(20);
            assertThat(remaining.minMillis()).isBetween(200.0, 250.0);
            assertThat(ping(ONE, THREE, "-c 5 -i 0.01").minMillis()).isGreaterThan(100);
        }
    }

    @Test
    void dropsNoPacketsWhenHealing() throws Exception {
        ActiveLinkImpairment delay = impose(delay(150, 0), List.of(LINK));
        machine.run(ONE, "ping -n -c 200 -i 0.01 10.0.0.2 >/tmp/pings 2>&1 &");
        while (delay.affected() < 50) {
            assertThat(machine.run(ONE, "cat /tmp/pings")).doesNotContain("packets transmitted");
        }

        delay.close();

        String pings = "";
        while (!pings.contains("packets transmitted")) {
            pings = machine.run(ONE, "sleep 0.1; cat /tmp/pings");
        }
        assertThat(new Pings(pings).replies).hasSize(200);
    }

    @Test
    void reportsReasonWhenKernelLacksNetem() throws IOException {
        try (VirtualMachine without = new VirtualMachine(vmDirectory(), "sch_netem")) {
            NetemLinks links = links(without);

            assertThat(links.unsupportedReason())
                    .hasValueSatisfying(reason -> assertThat(reason).contains("qdisc kind is unknown"));
            assertThat(without.run(ONE, "ip -o link show")).doesNotContain("schism");
        }
    }

    private static ActiveLinkImpairment impose(LinkImpairment impairment, List<Link> links) {
        return netem.impose(PacketImpairment.of(impairment).netem().orElseThrow(), links);
    }

    private static LinkImpairment.Delay delay(int millis, int jitter) {
        return new LinkImpairment.Delay(Duration.ofMillis(millis), Duration.ofMillis(jitter), 0.25);
    }

    private static Pings ping(Node from, Node to, String options) {
        return new Pings(
                machine.run(from, "ping -n " + options + " 10.0.0." + to.name().substring(1) + " || true"));
    }

    /** Returns the node's qdiscs, interfaces and filters, without counters and timestamps. */
    private static String state(Node node) {
        return machine.run(
                node, "tc qdisc show; ip -o link show; tc filter show dev eth0; tc filter show dev eth0 egress 2>&1");
    }

    private static void report(String description, Pings impaired, Pings control, ActiveLinkImpairment handle) {
        System.out.println(description + ": impaired link: " + impaired + "; control link: " + control
                + "; netem counted " + handle.affected());
    }

    /** The replies that ping received, in order of arrival. */
    private static final class Pings {
        private final List<Integer> replies = new ArrayList<>();
        private final List<Double> times = new ArrayList<>();
        private long duplicates;

        Pings(String text) {
            Matcher matcher = REPLY.matcher(text);
            while (matcher.find()) {
                replies.add(Integer.parseInt(matcher.group(1)));
                times.add(Double.parseDouble(matcher.group(2)));
                duplicates += matcher.group(3) == null ? 0 : 1;
            }
        }

        double minMillis() {
            return times.stream().mapToDouble(time -> time).min().orElse(Double.NaN);
        }

        long duplicates() {
            return duplicates;
        }

        long reordered() {
            return IntStream.range(1, replies.size())
                    .filter(i -> replies.get(i) < replies.get(i - 1))
                    .count();
        }

        @Override
        public String toString() {
            List<Double> sorted = times.stream().sorted().toList();
            return replies.size() + " replies"
                    + (sorted.isEmpty()
                            ? ""
                            : " in " + sorted.get(0) + " to " + sorted.get(sorted.size() - 1) + " ms, median "
                                    + sorted.get(sorted.size() / 2))
                    + ", " + duplicates + " duplicated, " + reordered() + " reordered";
        }
    }
}
