package io.schism.harness.environment.local.cgroup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.schism.harness.Await;
import io.schism.harness.environment.CpuLimits;
import io.schism.nemesis.target.CpuControl.Limited;
import io.schism.nemesis.target.FreezeControl;
import io.schism.nemesis.target.MemoryControl.Squeezed;
import io.schism.nemesis.target.Node;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the cgroups of a run against the real kernel, with v1 and v2 separately. */
@Timeout(60)
class KernelGroupsTest {
    private static final Node NODE = new Node("n1");
    private static final String GREEDY = "read -r go; y=.; while [ ${#y} -lt 65536 ]; do y=$y$y; done;"
            + " x=; while :; do x=$x$y; [ ${#x} -lt 60000000 ] || x=; done";

    private final Kernel kernel = new Kernel.OfThisMachine();
    private final List<Process> started = new ArrayList<>();
    private ControlGroups groups;

    @AfterEach
    void leavesNothing() {
        if (groups != null) {
            groups.close();
            assertThat(groups.places()).noneMatch(Files::exists);
        }
        started.forEach(Process::destroyForcibly);
    }

    private void needs(int version, Controller controller) {
        List<Hierarchy> hierarchies = Hierarchy.ofThisMachine(kernel).stream()
                .filter(hierarchy -> hierarchy.version() == version)
                .toList();
        String name = GroupName.of("kernel-test-v" + version, kernel).toString();
        groups = new ControlGroups(kernel, hierarchies, name);
        Optional<String> refusal = groups.refusal(controller);
        assumeTrue(
                refusal.isEmpty(),
                () -> "needs cgroup v" + version + " with " + controller.word() + ": " + refusal.orElseThrow());
        groups.make();
    }

    private Process admitted(String script) throws IOException {
        Process process = new ProcessBuilder("sh", "-c", script).start();
        started.add(process);
        groups.admit(NODE, process.pid());
        process.getOutputStream().write('\n');
        process.getOutputStream().close();
        return process;
    }

    private static Duration busy(Process process) {
        return process.info().totalCpuDuration().orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void freezes(int version) throws IOException {
        needs(version, Controller.FREEZER);
        Process process = admitted("while :; do :; done");
        Process other = new ProcessBuilder("sh", "-c", "while :; do :; done").start();
        started.add(other);
        FreezeControl freezer = groups.freezer((node, work) -> work.run());

        freezer.freeze(NODE);

        assertThat(freezer.frozen(NODE)).isTrue();
        Duration before = busy(process);
        Duration meanwhile = busy(other);
        Await.until(
                "the other process uses CPU", () -> busy(other).minus(meanwhile).toMillis() > 200);
        assertThat(busy(process)).isEqualTo(before);
        freezer.thaw(NODE);
        Await.until("the process uses CPU again", () -> busy(process).compareTo(before) > 0);
        freezer.freeze(NODE);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void killsForWantOfMemory(int version) throws IOException {
        needs(version, Controller.MEMORY);
        Process process = admitted(GREEDY);

        try (Squeezed squeezed = groups.memory().squeeze(NODE)) {
            Await.until("the process is dead", () -> !process.isAlive());
            Await.until("the kernel counts an OOM kill", () -> squeezed.kills() == 1);
        }
        assertThat(process.exitValue()).as("SIGKILL").isEqualTo(128 + 9);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void holdsBack(int version) throws IOException {
        needs(version, Controller.CPU);
        Process process = admitted("while :; do :; done");

        try (Limited limited = new CpuLimits(groups::quotas).limit(NODE, 0.05)) {
            Await.until("the process is throttled", () -> limited.throttled() > 3);
        }
        Duration free = busy(process);
        Await.until(
                "the process uses CPU again", () -> busy(process).minus(free).toMillis() > 200);
    }
}
